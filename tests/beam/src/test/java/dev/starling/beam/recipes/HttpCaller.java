package dev.starling.beam.recipes;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Does the work of the recipes over HTTP, each time through any node. */
final class HttpCaller extends Caller {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<Integer> ports;

  private record Answer(boolean holds, JsonNode body) {}

  /** A lock, which the caller is sure to hold until {@code validUntil}. */
  private record Session(int port, String name, String lease, long validUntil) {}

  HttpCaller(Ledger ledger, Collection<Integer> ports) {
    super(ledger);
    this.ports = List.copyOf(ports);
  }

  void startWithReads() {
    start();
    repeat(
        false, 400, () -> readSettings(() -> list(anyPort(), "settings", "&prefix=db/").values()));
  }

  /** Lists a map, with all that was confirmed before. */
  Map<String, String> list(int port, String map, String query) {
    Map<String, String> entries = new TreeMap<>();
    send(port, "GET", "maps/" + map + "?latest=true" + query, "")
        .body()
        .forEachEntry((key, value) -> entries.put(key, value.asString()));
    return entries;
  }

  @Override
  boolean transfer(String id, String from, String to, long cents) {
    int port = anyPort();
    var keys = List.of(key("transfers", id), key("accounts", from), key("accounts", to));
    JsonNode read;
    try {
      read = transact(port, "", Map.of("get", keys)).body().get("get");
    } catch (Failure failure) {
      throw new Failure(false, failure.getMessage());
    }
    while (!read.get(0).has("value")) {
      long balance = read.get(1).get("value").asLong();
      boolean covered = cents <= balance;
      List<Object> puts = new ArrayList<>(List.of(key("transfers", id, "value", covered)));
      if (covered) {
        puts.add(key("accounts", from, "value", balance - cents));
        puts.add(key("accounts", to, "value", read.get(2).get("value").asLong() + cents));
      }
      var unchanged =
          List.of(
              key("transfers", id, "absent", true),
              key("accounts", from, "etag", read.get(1).get("etag")),
              key("accounts", to, "etag", read.get(2).get("etag")));
      Answer answer = transact(port, "", Map.of("if", unchanged, "put", puts));
      if (answer.holds()) {
        return covered;
      }
      read = answer.body().get("if");
    }
    return read.get(0).get("value").asBoolean();
  }

  @Override
  Collection<?> balances() {
    return list(anyPort(), "accounts", "").values();
  }

  @Override
  void submit(String job) {
    var isNew = List.of(key("jobs", job, "absent", true), key("results", job, "absent", true));
    transact(anyPort(), "", Map.of("if", isNew, "put", List.of(key("jobs", job, "value", job))));
  }

  @Override
  void work() {
    int port = anyPort();
    Set<String> jobs = list(port, "jobs", "").keySet();
    if (jobs.isEmpty()) {
      return;
    }
    Session session = acquire(port);
    try {
      jobs.forEach(job -> workOn(job, session));
    } finally {
      release(session);
    }
  }

  private void workOn(String job, Session session) {
    int port = session.port();
    JsonNode input =
        transact(port, "", Map.of("get", List.of(key("jobs", job)))).body().at("/get/0");
    if (!input.has("value")) {
      return;
    }
    var isFree =
        List.of(key("jobs", job, "etag", input.get("etag")), key("claims", job, "absent", true));
    var put = List.of(key("claims", job, "value", session.name()));
    Answer claim = transact(port, "?ownedBy=" + session.lease(), Map.of("if", isFree, "put", put));
    if (claim.holds()) {
      String result = runJob(job);
      var finish =
          Map.of(
              "if", List.of(key("claims", job, "etag", claim.body().at("/put/0/etag"))),
              "put", List.of(key("results", job, "value", result)),
              "remove", List.of(key("claims", job), key("jobs", job)));
      ledger.write("finished", transact(anyPort(), "", finish).holds() ? 1 : 0, result);
    }
  }

  @Override
  void useSlot() throws InterruptedException {
    Session session = acquire(anyPort());
    try {
      for (int slot = 0; slot < SLOTS; slot++) {
        var take =
            Map.of(
                "if", List.of(key("slots", "acme/" + slot, "absent", true)),
                "put", List.of(key("slots", "acme/" + slot, "value", session.name())));
        if (transact(session.port(), "?ownedBy=" + session.lease(), take).holds()) {
          long from = Ledger.now();
          Thread.sleep(SLOT_TIME);
          ledger.write("slot", from, Math.min(Ledger.now(), session.validUntil()));
          return;
        }
      }
      ledger.write("full", "-");
    } finally {
      release(session);
    }
  }

  @Override
  void configure(Map<String, String> values) {
    var puts = SETTINGS.stream().map(it -> key("settings", it, "value", values.get(it))).toList();
    transact(anyPort(), "", Map.of("put", puts));
  }

  private Session acquire(int port) {
    String name = newId();
    long sent = Ledger.now();
    JsonNode lock = send(port, "POST", "locks/" + name + "?data=none&ttlMs=4000", "").body();
    long validUntil = sent + 1000 * lock.get("validMs").asLong();
    return new Session(port, name, lock.get("lease").asString(), validUntil);
  }

  private void release(Session session) {
    send(session.port(), "DELETE", "locks/" + session.name() + "/" + session.lease(), "");
  }

  private static Map<String, Object> key(String map, String key) {
    return Map.of("map", map, "key", key);
  }

  private static Map<String, Object> key(String map, String key, String field, Object value) {
    return Map.of("map", map, "key", key, field, value);
  }

  private int anyPort() {
    return ports.get(ThreadLocalRandom.current().nextInt(ports.size()));
  }

  private Answer transact(int port, String query, Map<String, ?> request) {
    return send(port, "POST", "transactions" + query, JSON.writeValueAsString(request));
  }

  private Answer send(int port, String method, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/" + path))
            .method(method, BodyPublishers.ofString(body))
            .timeout(TIMEOUT)
            .build();
    try {
      var response = client.send(request, BodyHandlers.ofString());
      int status = response.statusCode();
      String text = method + " " + path + " " + status + " " + response.body();
      return switch (status) {
        case 200, 201, 204, 412 -> new Answer(status != 412, JSON.readTree(response.body()));
        case 404, 409, 503, 504 -> throw new Failure(status == 504, text);
        default -> throw new IllegalStateException(text);
      };
    } catch (IOException e) {
      throw new Failure(!(e instanceof ConnectException), e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new Failure(true, e.toString());
    }
  }

  @Override
  public void close() {
    super.close();
    client.shutdownNow();
  }
}

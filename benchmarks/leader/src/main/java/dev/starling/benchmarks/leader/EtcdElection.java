package dev.starling.benchmarks.leader;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The election service of three etcd servers, called through their JSON gateway. */
final class EtcdElection implements Election {
  private static final int SERVERS = 3;
  private static final int START_ATTEMPTS = 300;
  private static final JsonMapper JSON = new JsonMapper();
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final List<String> clientUrls = new ArrayList<>();
  private int started;

  EtcdElection() throws IOException, InterruptedException {
    // Half of the defaults, with which etcd grants no lease below 2 s.
    this(List.of("--heartbeat-interval=50", "--election-timeout=500"));
  }

  static EtcdElection withDefaults() throws IOException, InterruptedException {
    return new EtcdElection(List.of());
  }

  private EtcdElection(List<String> options) throws IOException, InterruptedException {
    List<String> peerUrls = new ArrayList<>();
    List<String> members = new ArrayList<>();
    for (int i = 0; i < SERVERS; i++) {
      clientUrls.add(freeUrl());
      peerUrls.add(freeUrl());
      members.add("etcd-" + i + "=" + peerUrls.get(i));
    }
    for (int i = 0; i < SERVERS; i++) {
      Stream<String> command =
          Stream.of(
              "etcd",
              "--name=etcd-" + i,
              "--listen-client-urls=" + clientUrls.get(i),
              "--advertise-client-urls=" + clientUrls.get(i),
              "--listen-peer-urls=" + peerUrls.get(i),
              "--initial-advertise-peer-urls=" + peerUrls.get(i),
              "--initial-cluster=" + String.join(",", members));
      Processes.start("etcd-" + i, Stream.concat(command, options.stream()).toList());
    }
    for (String url : clientUrls) {
      awaitServer(url);
    }
  }

  /** Returns the URL of the server that leads. */
  String leaderUrl() {
    return clientUrls.get(leader());
  }

  /** Returns the URL of the server with the next number. */
  String urlAfter(int server) {
    return clientUrls.get((server + 1) % SERVERS);
  }

  /** Returns the number of the server that leads. */
  int leader() {
    for (int i = 0; i < SERVERS; i++) {
      JsonNode status = call(clientUrls.get(i), "maintenance/status", Map.of()).join();
      if (status.path("leader").equals(status.path("header").path("member_id"))) {
        return i;
      }
    }
    throw new IllegalStateException("etcd has no leader");
  }

  private static String freeUrl() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "http://127.0.0.1:" + socket.getLocalPort();
    }
  }

  private static void awaitServer(String url) throws InterruptedException {
    for (int i = 0; i < START_ATTEMPTS; i++) {
      if (call(url, "kv/range", Map.of("key", base64("any")))
          .handle((answer, failure) -> failure == null)
          .join()) {
        return;
      }
      Thread.sleep(100);
    }
    throw new IllegalStateException("etcd did not start; see etcd-*.log");
  }

  @Override
  public String name() {
    return "etcd";
  }

  @Override
  public Process startCandidate(String id, List<String> others) throws IOException {
    return Processes.java(id, EtcdElection.class, List.of(id, clientUrls.get(started++ % SERVERS)));
  }

  /** Runs a candidate. The arguments are its name and the URL of a server. */
  public static void main(String[] arguments) throws InterruptedException {
    String url = arguments[1];
    // Loads the classes of a call before the lease begins.
    awaitServer(url);
    JsonNode granted = call(url, "lease/grant", Map.of("TTL", LEASE.toSeconds())).join();
    if (granted.path("TTL").asLong() != LEASE.toSeconds()) {
      throw new IllegalStateException("etcd granted " + granted);
    }
    String lease = granted.path("ID").asString();
    Map<String, String> campaign =
        Map.of("name", base64("leader"), "lease", lease, "value", base64(arguments[0]));
    CompletableFuture<Void> won =
        call(url, "election/campaign", campaign).thenRun(Report.LEADS::print);
    Report.READY.print();
    while (!won.isCompletedExceptionally()) {
      JsonNode renewed = call(url, "lease/keepalive", Map.of("ID", lease)).join();
      if (!renewed.path("result").has("TTL")) {
        throw new IllegalStateException("the lease has expired: " + renewed);
      }
      // The interval of etcd's own client.
      Thread.sleep(LEASE.toMillis() / 3);
    }
    won.join();
  }

  static CompletableFuture<JsonNode> call(String url, String path, Map<String, ?> body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + "/v3/" + path))
            .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
            .build();
    return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .thenApply(response -> {
          if (response.statusCode() != 200) {
            throw new IllegalStateException(path + ": " + response.body());
          }
          return JSON.readTree(response.body());
        });
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}

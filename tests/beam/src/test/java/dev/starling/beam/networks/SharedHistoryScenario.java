package dev.starling.beam.networks;

import dev.starling.beam.networks.SharedHistory.Kind;
import dev.starling.beam.networks.SharedHistory.Operation;
import dev.starling.beam.support.Await;
import dev.starling.beam.support.Lan;
import dev.starling.beam.support.Results;
import dev.starling.beam.support.StarlingProcess;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Clients read and write a map, a set and a counter on three hosts over HTTP, while hosts are cut
 * off and processes are killed. Afterwards all nodes must be equal, and the history of all requests
 * must explain their content. Arguments: the number of seconds, and the random seed.
 */
final class SharedHistoryScenario implements AutoCloseable {
  private static final Duration BOUND = Duration.ofSeconds(150);
  private static final int NODES = 3;
  private static final int CLIENTS = 4;

  /** Keys are used only for a while, so that the check of each has few operations. */
  private static final long KEYS_CHANGE_NANOS = TimeUnit.SECONDS.toNanos(4);

  private static final int KEYS = 3;

  /** Instead of a status: the request may have had an effect. */
  private static final int NO_ANSWER = 0;

  /** Instead of a status: the node was not running. */
  private static final int NOT_SENT = -1;

  private final SplittableRandom random;
  private final Lan lan = new Lan();
  private final Path directory = Files.createTempDirectory("starling-history");
  private final List<Lan.Host> hosts = new ArrayList<>();
  private final AtomicReferenceArray<StarlingProcess> nodes = new AtomicReferenceArray<>(NODES);

  /** The number of the process of each node. A process that is being killed has its own. */
  private final AtomicIntegerArray processes = new AtomicIntegerArray(NODES);

  private final SharedHistory map = new SharedHistory();
  private final SharedHistory set = new SharedHistory();
  private final SharedHistory counter = new SharedHistory();
  private final AtomicLong values = new AtomicLong();
  private final HttpClient http = HttpClient.newHttpClient();
  private final long beginNanos = System.nanoTime();
  private volatile boolean ended;

  private SharedHistoryScenario(long seed) throws IOException {
    random = new SplittableRandom(seed);
  }

  public static void main(String[] arguments) throws Exception {
    long seconds = Long.parseLong(arguments[0]);
    try (SharedHistoryScenario scenario = new SharedHistoryScenario(Long.parseLong(arguments[1]))) {
      scenario.run(TimeUnit.SECONDS.toNanos(seconds));
    }
  }

  private void run(long nanos) throws Exception {
    for (int i = 0; i < NODES; i++) {
      hosts.add(lan.addHost());
    }
    IntStream.range(0, NODES).parallel().forEach(this::start);
    awaitMesh();
    List<CompletableFuture<Void>> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      SplittableRandom own = random.split();
      clients.add(
          CompletableFuture.runAsync(() -> beClient(own), task -> new Thread(task).start()));
    }
    long endNanos = System.nanoTime() + nanos;
    int faults = 0;
    while (System.nanoTime() < endNanos) {
      cutAndKill();
      faults++;
    }
    ended = true;
    clients.forEach(CompletableFuture::join);
    long healedNanos = System.nanoTime();
    awaitMesh();
    Await.until("all nodes are equal", BOUND, this::areEqual);
    double seconds = (System.nanoTime() - healedNanos) / 1e9;
    check();
    Results.record(
        "maps, sets and counters on three hosts, with " + faults + " partitions and `kill -9`",
        "the history of %,d requests explains the content of all nodes, which were equal after %.1f s"
            .formatted(map.size() + set.size() + counter.size(), seconds));
  }

  private void start(int node) {
    Lan.Host host = hosts.get(node);
    String name = "node@" + host.address();
    String all = String.join(",", hosts.stream().map(each -> "node@" + each.address()).toList());
    try {
      nodes.set(
          node,
          StarlingProcess.start(
              host,
              name,
              "history",
              "--preset=lan",
              "--strategy=epmd",
              "--hosts=" + all,
              "--poll-interval=1s",
              "--data-dir=" + directory.resolve(Integer.toString(node))));
    } catch (IOException e) {
      throw new AssertionError(name, e);
    }
  }

  /** Cuts one host off, kills any node meanwhile, and restores both. */
  private void cutAndKill() {
    Lan.Host alone = hosts.get(random.nextInt(NODES));
    List<Lan.Host> others = hosts.stream().filter(host -> host != alone).toList();
    others.forEach(host -> lan.cut(alone, host));
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextLong(500, 2_500)));
    int killed = random.nextInt(NODES);
    processes.incrementAndGet(killed);
    nodes.get(killed).close();
    processes.incrementAndGet(killed);
    start(killed);
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextLong(500, 1_500)));
    others.forEach(host -> lan.heal(alone, host));
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextLong(2_000)));
  }

  private void awaitMesh() {
    for (StarlingProcess node : all()) {
      for (StarlingProcess other : all()) {
        if (node != other) {
          node.awaitStatus(other.name(), "healthy", BOUND);
        }
      }
    }
  }

  private List<StarlingProcess> all() {
    return IntStream.range(0, NODES).mapToObj(nodes::get).toList();
  }

  private boolean areEqual() {
    return all().stream().allMatch(node -> node.metric("starling_overlay_unsettled_members") == 0)
        && Stream.of("maps/m", "sets/s", "counters/c")
            .allMatch(
                path -> all().stream().map(node -> node.get(path(path))).distinct().count() == 1);
  }

  private static String path(String of) {
    return "/api/v1/" + of;
  }

  private void check() {
    StarlingProcess node = nodes.get(0);
    counter.checkCounter(node.get(path("counters/c")).asLong());
    JsonNode entries = node.get(path("maps/m"));
    for (String key : map.keys()) {
      map.checkFinal(key, entries.has(key) ? entries.get(key).asLong() : null);
    }
    List<String> elements = new ArrayList<>();
    node.get(path("sets/s")).forEach(element -> elements.add(element.asString()));
    for (String key : set.keys()) {
      set.checkFinal(key, elements.contains(key) ? SharedHistory.PRESENT : null);
    }
    map.checkReads();
  }

  private void beClient(SplittableRandom own) {
    while (!ended) {
      int node = own.nextInt(NODES);
      String key = (System.nanoTime() - beginNanos) / KEYS_CHANGE_NANOS + "-" + own.nextInt(KEYS);
      switch (own.nextInt(8)) {
        case 0, 1 -> write(map, "maps/m/" + key, key, node, Kind.PUT);
        case 2 -> write(map, "maps/m/" + key, key, node, Kind.REMOVE);
        case 3, 4 -> read(key, node);
        case 5 -> write(set, "sets/s/" + key, key, node, Kind.PUT);
        case 6 -> write(set, "sets/s/" + key, key, node, Kind.REMOVE);
        default -> count(node, own.nextLong(-100, 100));
      }
    }
  }

  private void write(SharedHistory history, String path, String key, int node, Kind kind) {
    Long value = kind == Kind.PUT ? values.incrementAndGet() : null;
    String body = value == null || history == set ? "" : value.toString();
    long startNanos = System.nanoTime();
    int status = send(node, path, value == null ? "DELETE" : "PUT", body).status();
    long endNanos = status == NO_ANSWER ? SharedHistory.UNKNOWN : System.nanoTime();
    if (status == 204 || status == NO_ANSWER) {
      history.add(key, new Operation(kind, value, node, processes.get(node), startNanos, endNanos));
    }
  }

  private void read(String key, int node) {
    int process = processes.get(node);
    long startNanos = System.nanoTime();
    Answer answer = send(node, "maps/m/" + key, "GET", "");
    long endNanos = System.nanoTime();
    boolean answered = answer.status() == 200 || answer.status() == 404;
    if (answered && process == processes.get(node)) {
      Long value = answer.status() == 404 ? null : Long.valueOf(answer.body());
      map.add(key, new Operation(Kind.READ, value, node, process, startNanos, endNanos));
    }
  }

  private void count(int node, long amount) {
    int status = send(node, "counters/c", "POST", "{\"add\":" + amount + "}").status();
    if (status == 200 || status == NO_ANSWER) {
      counter.count(amount, status == 200);
    }
  }

  private record Answer(int status, String body) {}

  private Answer send(int node, String path, String method, String body) {
    HttpRequest request =
        Objects.requireNonNull(nodes.get(node))
            .request(path(path))
            .header("Content-Type", "application/json")
            .timeout(Duration.ofSeconds(10))
            .method(
                method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
            .build();
    try {
      HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
      int status = response.statusCode();
      if (status >= 400 && status < 500 && status != 404) {
        throw new AssertionError(method + " " + path + ": " + status + " " + response.body());
      }
      return new Answer(status >= 500 ? NO_ANSWER : status, response.body());
    } catch (ConnectException e) {
      return new Answer(NOT_SENT, "");
    } catch (IOException e) {
      return new Answer(NO_ANSWER, "");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() throws IOException {
    ended = true;
    for (int i = 0; i < NODES; i++) {
      if (nodes.get(i) != null) {
        nodes.get(i).close();
      }
    }
    lan.close();
    try (Stream<Path> files = Files.walk(directory)) {
      files.sorted((a, b) -> b.compareTo(a)).forEach(file -> file.toFile().delete());
    }
  }
}

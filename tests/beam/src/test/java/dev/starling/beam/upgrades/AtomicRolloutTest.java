package dev.starling.beam.upgrades;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.core.api.Commander;
import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.Quorum;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three voters go from the jars of the last release to the present ones and back, while all make
 * atomic calls. The leader is killed at each step. Only the callers' own record is judged.
 */
@Tag("upgrade")
@EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
class AtomicRolloutTest {
  private static final List<String> ALL = List.of("a", "b", "c");
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Map<String, Process> processes = new TreeMap<>();
  private final Set<String> earlier = new HashSet<>(ALL);
  private final List<Path> records = new ArrayList<>();
  private final Map<String, Path> recordOf = new HashMap<>();
  private int epmdPort;
  @TempDir private Path folder;

  /** Prints {@code try KIND KEY} before each call, and its outcome afterwards. */
  static final class Program {
    private static volatile boolean stops;

    public static void main(String[] args) throws Exception {
      try (Swarm swarm =
          Swarm.builder()
              .name(args[0] + "@127.0.0.1")
              .cookie("atomic-rollout-test")
              .epmdPort(Integer.parseInt(args[1]))
              .dataDirectory(Path.of(args[2]))
              .discovery("epmd", Map.of("hosts", "a@127.0.0.1,b@127.0.0.1,c@127.0.0.1"))
              .quorum(Quorum.majorityOf(3))
              .lease(Duration.ofSeconds(2))
              .start()) {
        swarm.awaitReady(PATIENCE);
        SharedMap<String, String> map = swarm.map("calls", String.class, String.class);
        List<Thread> threads =
            Stream.<Runnable>of(() -> count(swarm, map), () -> claim(map), () -> pass(map))
                .map(work -> new Thread(() -> repeat(work)))
                .toList();
        threads.forEach(Thread::start);
        boolean reports = System.in.read() >= 0;
        stops = true;
        for (Thread thread : threads) {
          thread.join();
        }
        if (reports) {
          map.getLatest("n");
          map.entries().forEach((key, value) -> System.out.println("left - " + key + " " + value));
        }
      }
    }

    private static void repeat(Runnable work) {
      while (!stops) {
        work.run();
        LockSupport.parkNanos(10_000_000);
      }
    }

    private static void call(String kind, String key, Supplier<Optional<String>> call) {
      System.out.println("try " + kind + " " + key + " -");
      try {
        System.out.println(
            call.get().map(it -> "won %s %s " + it).orElse("lost %s %s -").formatted(kind, key));
      } catch (LockException refused) {
        System.out.println("lost " + kind + " " + key + " -");
      } catch (OutcomeUnknownException unknown) {
        // It may count.
      }
    }

    private static void count(Swarm swarm, SharedMap<String, String> map) {
      call(
          "update",
          "n",
          () -> Optional.of(map.update("n", old -> "" + (Integer.parseInt(old.orElse("0")) + 1))));
      String leader = swarm.topology().commander().map(Commander::node).orElse("-");
      System.out.println("leader - - " + leader.charAt(0));
    }

    /** All nodes claim the same keys at about the same time. */
    private static void claim(SharedMap<String, String> map) {
      String key = "claim" + System.currentTimeMillis() / 50;
      String me = UUID.randomUUID().toString();
      call("claim", key, () -> Optional.of(me).filter(it -> map.putIfAbsent(key, it).isEmpty()));
    }

    private static void pass(SharedMap<String, String> map) {
      String token = "token" + UUID.randomUUID();
      call("put", token, () -> Optional.of("x").filter(it -> map.putIfAbsent(token, it).isEmpty()));
      map.entries().keySet().stream()
          .filter(key -> key.startsWith("token"))
          .limit(2)
          .forEach(key -> call("take", key, () -> map.take(key)));
    }
  }

  private record Line(String outcome, String kind, String key, String value) {}

  @AfterEach
  void killAll() throws InterruptedException {
    for (Process process : processes.values()) {
      assertTrue(process.destroyForcibly().waitFor(1, TimeUnit.MINUTES));
    }
  }

  /** The leader dies at once after a node has returned, or when that node makes its first call. */
  @ParameterizedTest
  @ValueSource(strings = {"a b c", "c b a"})
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void noConfirmedCallIsLostOrCountsTwice(String order) throws Exception {
    epmdPort = Ports.free();
    for (String name : ALL) {
      start(name);
    }
    ALL.forEach(this::awaitCalls);
    boolean atOnce = order.startsWith("a");
    for (boolean back : List.of(false, true)) {
      for (String name : order.split(" ", -1)) {
        stop(name);
        var _ = back ? earlier.add(name) : earlier.remove(name);
        String witness = name.equals("a") ? "b" : "a";
        awaitCalls(witness);
        start(name);
        atOnce = !atOnce;
        if (!atOnce) {
          awaitCalls(name);
        }
        String leader = awaitCalls(witness);
        assertTrue(processes.get(leader).destroyForcibly().waitFor(1, TimeUnit.MINUTES));
        start(leader);
        ALL.forEach(this::awaitCalls);
      }
    }
    stop("b");
    stop("c");
    processes.get("a").getOutputStream().write('r');
    stop("a");
    judge(records.stream().flatMap(AtomicRolloutTest::linesOf).toList());
  }

  private void stop(String name) throws IOException, InterruptedException {
    processes.get(name).getOutputStream().close();
    assertTrue(processes.get(name).waitFor(1, TimeUnit.MINUTES));
  }

  private static void judge(List<Line> lines) {
    Map<String, String> left = new HashMap<>();
    Map<String, Integer> open = new HashMap<>();
    Map<String, List<String>> won = new TreeMap<>();
    for (Line line : lines) {
      String call = line.kind() + " " + line.key();
      switch (line.outcome()) {
        case "left" -> left.put(line.key(), line.value());
        case "try" -> open.merge(call, 1, Integer::sum);
        case "won", "lost" -> open.merge(call, -1, Integer::sum);
        default -> {}
      }
      if (line.outcome().equals("won")) {
        won.computeIfAbsent(call, it -> new ArrayList<>()).add(line.value());
      }
    }
    List<String> numbers = won.remove("update n");
    int last = Integer.parseInt(left.get("n"));
    assertEquals(numbers.size(), Set.copyOf(numbers).size(), "a number was drawn twice");
    assertTrue(last >= numbers.size(), "an update is lost");
    assertTrue(last <= numbers.size() + open.get("update n"), "an update has counted twice");
    won.forEach((call, values) -> {
      String key = call.substring(call.indexOf(' ') + 1);
      assertEquals(1, values.size(), call + " has several winners");
      if (call.startsWith("claim")) {
        assertEquals(values.getFirst(), left.get(key), call + " is lost");
      } else if (call.startsWith("take")) {
        assertTrue(!left.containsKey(key), key + " has returned");
      } else if (!left.containsKey(key) && !won.containsKey("take " + key)) {
        assertTrue(open.getOrDefault("take " + key, 0) > 0, key + " is lost");
      }
    });
    int unknown = open.values().stream().mapToInt(it -> it).sum();
    System.out.printf(
        "rollout: %d updates, %d other wins, %d open%n", numbers.size(), won.size(), unknown);
  }

  /** Waits for further confirmed updates of a node, and returns the leader that it then knows. */
  private String awaitCalls(String name) {
    Path record = recordOf.get(name);
    long before = linesOf(record).count();
    List<Line> news = new ArrayList<>();
    Await.until(
        name + " makes calls",
        PATIENCE,
        () -> {
          news.clear();
          linesOf(record).skip(before).forEach(news::add);
          return news.stream()
                  .filter(it -> it.outcome().equals("won") && it.key().equals("n"))
                  .count()
              >= 5;
        });
    return news.reversed().stream()
        .filter(it -> it.outcome().equals("leader") && ALL.contains(it.value()))
        .findFirst()
        .orElseThrow()
        .value();
  }

  /** Leaves out a last line that is not complete. */
  private static Stream<Line> linesOf(Path record) {
    try {
      String text = Files.readString(record);
      return text.substring(0, text.lastIndexOf('\n') + 1)
          .lines()
          .map(line -> line.split(" ", -1))
          .map(words -> new Line(words[0], words[1], words[2], words[3]));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void start(String name) throws IOException {
    Path record = Files.createTempFile(folder, name, ".txt");
    records.add(record);
    recordOf.put(name, record);
    processes.put(
        name,
        Releases.java(
                earlier.contains(name),
                Program.class,
                name,
                "" + epmdPort,
                folder.resolve(name).toString())
            .redirectOutput(record.toFile())
            .start());
  }
}

package dev.starling.beam.upgrades;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Role;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs with the jars of the last release update a key beside present ones. */
@Tag("upgrade")
@EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
class UpdateUpgradeTest {
  private static final int THREADS = 8;
  private static final int NUMBERS_OF_A_THREAD = 15;
  private static final List<String> ALL = List.of("a", "b", "c");

  /** Stands for a call with an unknown outcome. */
  private static final int UNKNOWN = 0;

  private final Map<String, Process> processes = new TreeMap<>();
  private final List<Integer> drawn = new ArrayList<>();
  private int epmdPort;
  private String rights = "*@127.0.0.1 all";
  @TempDir private Path folder;

  /** A voter that takes orders of one letter, and answers each in one line. */
  static final class Program {
    public static void main(String[] args) throws Exception {
      try (Swarm swarm =
          Swarm.builder()
              .name(args[0] + "@127.0.0.1")
              .cookie("update-upgrade-test")
              .epmdPort(Integer.parseInt(args[1]))
              .dataDirectory(Path.of(args[2]))
              .discovery("epmd", Map.of("hosts", "a@127.0.0.1,b@127.0.0.1,c@127.0.0.1"))
              .quorum(Quorum.majorityOf(3))
              .rights(Rights.parse(args[3]))
              .start()) {
        swarm.awaitReady(Duration.ofMinutes(1));
        Await.until(
            "a leader is known",
            Duration.ofMinutes(1),
            () -> swarm.topology().commander().isPresent());
        System.out.println("ready");
        SharedMap<String, Integer> map = swarm.map("numbers", String.class, Integer.class);
        for (int order = System.in.read(); order >= 0; order = System.in.read()) {
          switch (order) {
            case 'd' -> draw(map);
            case 't' -> take(map);
            default -> {
              swarm
                  .topology()
                  .promote(args[0] + "@127.0.0.1", Role.COMMANDER)
                  .toCompletableFuture()
                  .join();
              System.out.println("leads");
            }
          }
        }
      }
    }

    /** Several threads draw numbers with short waits. */
    private static void draw(SharedMap<String, Integer> map) throws InterruptedException {
      var drawn = new ConcurrentLinkedQueue<String>();
      Runnable draw =
          () -> {
            for (int count = 0; count < NUMBERS_OF_A_THREAD; ) {
              try {
                drawn.add("" + map.update("n", Duration.ofMillis(250), old -> old.orElse(0) + 1));
                count++;
              } catch (LockException busy) {
                // Nothing was written.
              } catch (OutcomeUnknownException unknown) {
                drawn.add("" + UNKNOWN);
              }
            }
          };
      List<Thread> threads = Stream.generate(() -> new Thread(draw)).limit(THREADS).toList();
      threads.forEach(Thread::start);
      for (Thread thread : threads) {
        thread.join();
      }
      System.out.println(String.join(" ", drawn));
    }

    private static void take(SharedMap<String, Integer> map) {
      try {
        map.putIfAbsent("token", 1);
        System.out.println(map.take("token").isPresent() ? "taken" : "absent");
      } catch (LockException refused) {
        System.out.println(refused.reason() + ": " + refused.getMessage());
      }
    }
  }

  @BeforeEach
  void choosePort() throws IOException {
    epmdPort = Ports.free();
  }

  @AfterEach
  void killAll() throws InterruptedException {
    for (Process process : processes.values()) {
      assertTrue(process.destroyForcibly().waitFor(1, TimeUnit.MINUTES));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachNumberIsDrawnOnce(boolean leaderIsEarlier) throws Exception {
    start("a", leaderIsEarlier);
    start("b", true);
    start("c", false);
    expect("ready", ALL);
    order('p', List.of("a"));
    expect("leads", List.of("a"));

    order('d', ALL);
    collect(ALL);
    for (String name : ALL) {
      assertEquals("taken", take(name));
    }

    assertEquals(
        IntStream.rangeClosed(1, 3 * THREADS * NUMBERS_OF_A_THREAD).boxed().toList(),
        drawn.stream().sorted().toList());
  }

  @Test
  void aNodeThatMayNotWriteLeadsOlderOnesOnlyIfPromotedAndThenRefuses() throws Exception {
    startWithoutWriteForA(false);
    assertEquals("taken", take("b"));

    assertRefusedUnderA("b");
  }

  @Test
  void anOlderLeaderThatMayNotWriteRefuses() throws Exception {
    startWithoutWriteForA(true);

    assertRefusedUnderA("b");
  }

  /** The others have the other release. */
  private void startWithoutWriteForA(boolean earlier) throws IOException {
    rights = "a@127.0.0.1 lead\nb@127.0.0.1 all\nc@127.0.0.1 all";
    for (String name : ALL) {
      start(name, name.equals("a") == earlier);
    }
    expect("ready", ALL);
  }

  private void assertRefusedUnderA(String caller) throws Exception {
    order('p', List.of("a"));
    expect("leads", List.of("a"));
    Await.until(
        "the call is refused",
        Duration.ofMinutes(1),
        () -> take(caller).matches("NOT_ALLOWED: .*leader a@127.0.0.1 lacks the right \"write.*"));
  }

  private String take(String name) {
    try {
      order('t', List.of(name));
      return processes.get(name).inputReader().readLine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void order(char letter, Collection<String> names) throws IOException {
    for (String name : names) {
      processes.get(name).getOutputStream().write(letter);
      processes.get(name).getOutputStream().flush();
    }
  }

  private void expect(String line, Collection<String> names) throws IOException {
    for (String name : names) {
      assertEquals(line, processes.get(name).inputReader().readLine(), name);
    }
  }

  private void collect(Collection<String> names) throws IOException {
    for (String name : names) {
      String[] words = processes.get(name).inputReader().readLine().split(" ", -1);
      List<Integer> numbers = Stream.of(words).map(Integer::valueOf).toList();
      assertEquals(
          THREADS * NUMBERS_OF_A_THREAD, numbers.stream().filter(it -> it != UNKNOWN).count());
      drawn.addAll(numbers);
    }
  }

  private void start(String name, boolean earlier) throws IOException {
    String directory = folder.resolve(name).toString();
    processes.put(
        name,
        Releases.java(earlier, Program.class, name, "" + epmdPort, directory, rights).start());
  }
}

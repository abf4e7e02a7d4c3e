package dev.starling.beam.upgrades;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs with the jars of the ninth release or a later one update a key beside present ones. */
@Tag("upgrade")
@EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
class UpdateUpgradeTest {
  private static final int THREADS = 8;
  private static final int NUMBERS_OF_A_THREAD = 15;

  private final List<Process> processes = new ArrayList<>();

  /** A voter whose threads draw numbers with short waits. It prints them in one line. */
  static final class Program {
    public static void main(String[] args) throws Exception {
      Swarm swarm =
          Swarm.builder()
              .name(args[0] + "@127.0.0.1")
              .cookie("update-upgrade-test")
              .epmdPort(Integer.parseInt(args[1]))
              .discovery("epmd", Map.of("hosts", "a@127.0.0.1,b@127.0.0.1,c@127.0.0.1"))
              .quorum(Quorum.majorityOf(3))
              .start();
      swarm.awaitReady(Duration.ofMinutes(1));
      if (args[0].equals("a")) {
        Await.until(
            "a leader is known",
            Duration.ofMinutes(1),
            () -> swarm.topology().commander().isPresent());
        swarm.topology().promote("a@127.0.0.1", Role.COMMANDER).toCompletableFuture().join();
      }
      System.out.println("ready");
      System.in.read();
      SharedMap<String, Integer> map = swarm.map("numbers", String.class, Integer.class);
      var drawn = new ConcurrentLinkedQueue<String>();
      Runnable draw =
          () -> {
            for (int count = 0; count < NUMBERS_OF_A_THREAD; ) {
              try {
                drawn.add("" + map.update("n", Duration.ofMillis(250), old -> old.orElse(0) + 1));
                count++;
              } catch (LockException busy) {
                // Nothing was written.
              }
            }
          };
      List<Thread> threads = Stream.generate(() -> new Thread(draw)).limit(THREADS).toList();
      threads.forEach(Thread::start);
      for (Thread thread : threads) {
        thread.join();
      }
      System.out.println(String.join(" ", drawn));
      System.in.read();
    }
  }

  @AfterEach
  void killAll() throws InterruptedException {
    for (Process process : processes) {
      assertTrue(process.destroyForcibly().waitFor(1, TimeUnit.MINUTES));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachNumberIsDrawnOnce(boolean leaderIsEarlier) throws Exception {
    int epmdPort = Ports.free();
    start("a", leaderIsEarlier, epmdPort);
    start("b", true, epmdPort);
    start("c", false, epmdPort);
    for (Process process : processes) {
      assertEquals("ready", process.inputReader().readLine());
    }
    for (Process process : processes) {
      process.getOutputStream().write('\n');
      process.getOutputStream().flush();
    }
    List<Integer> drawn = new ArrayList<>();
    for (Process process : processes) {
      Stream.of(process.inputReader().readLine().split(" "))
          .map(Integer::valueOf)
          .forEach(drawn::add);
    }
    assertEquals(
        IntStream.rangeClosed(1, 3 * THREADS * NUMBERS_OF_A_THREAD).boxed().toList(),
        drawn.stream().sorted().toList());
  }

  private void start(String name, boolean earlier, int epmdPort) throws IOException {
    Path libraries = Path.of(System.getProperty("starling.previous")).resolveSibling("lib");
    String classPath =
        earlier
            ? libraries + "/*" + File.pathSeparator + Path.of("target", "test-classes")
            : System.getProperty("java.class.path");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    processes.add(
        new ProcessBuilder(
                java,
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "-cp",
                classPath,
                Program.class.getName(),
                name,
                "" + epmdPort)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start());
  }
}

package dev.starling.beam.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.DocumentedProgram;
import dev.starling.beam.support.ProcessOutput;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the Java code of the README, and the first program of the tutorial. */
class ReadmeTest {
  private static final Pattern JAVA = Pattern.compile("```java\n(import .*?)```", Pattern.DOTALL);
  private static final Pattern LEADER = Pattern.compile("(?m)^Leader: (.+)$");
  private static final Duration SOON = Duration.ofSeconds(60);

  /** Runs the calls beside a base that commands, and prints what they return and cause. */
  private static final String SIX_PARTS =
      """
      import dev.starling.core.api.*;
      import dev.starling.crdt.*;
      import dev.starling.discovery.gossip.Gossip;
      import dev.starling.swarm.*;
      import java.util.Map;
      import java.util.function.BooleanSupplier;

      public class SixParts {
        public static void main(String[] args) throws InterruptedException {
          Swarm base = Swarm.builder().name("base@hq").discovery(Gossip.defaults()).start();
          base.comms().onMessage(it -> System.out.println("message: " + it.body().as(String.class)));
          await(() -> base.topology().role() == Role.COMMANDER);
          %s
          System.out.println("health: " + health);
          System.out.println("merged: " + value + " " + elements);
          System.out.println("quality: " + quality);
          await(() -> base.topology().role() == Role.WINGMATE && swarm.topology().role() == Role.COMMANDER);
          System.out.println("promoted");
          await(() -> base.overlay().snapshot().entities().containsKey("unit_1"));
          await(() -> base.overlay().snapshot().waypoints().containsKey("wp_alpha"));
          System.out.println("shared");
        }

        static void await(BooleanSupplier condition) throws InterruptedException {
          while (!condition.getAsBoolean()) {
            Thread.sleep(10);
          }
        }
      }
      """;

  private static final String STOCK =
      """
      import dev.starling.core.api.Quorum;
      import dev.starling.discovery.gossip.Gossip;
      import dev.starling.swarm.*;
      import java.time.Duration;

      public class Stock {
        public static void main(String[] args) {
          %s
        }
      }
      """;

  @TempDir Path folder;

  @Test
  void theSixPartsDoWhatTheirCommentsSay() throws Exception {
    String source = SIX_PARTS.formatted(javaOfTheReadme(0)).replaceAll("@(hq|field)", "@127.0.0.1");
    DocumentedProgram parts = DocumentedProgram.compile("SixParts", source, folder);

    try (Program program = new Program(parts, "the six parts", Ports.free())) {
      List.of(
              "^health: HEALTHY$",
              "Commander.*scout@",
              "^merged: new \\[a]$",
              "^quality: (EXCELLENT|GOOD|DEGRADED|POOR)$",
              "^promoted$",
              "^shared$",
              "^message: landing$")
          .forEach(program::awaitLine);
      assertFalse(program.output.text().contains("Optional"), program.output.text());
    }
  }

  @Test
  void oneOfThreeInstancesRunsTheJobAndSeesAllAdditions() throws Exception {
    DocumentedProgram stock =
        DocumentedProgram.compile("Stock", STOCK.formatted(javaOfTheReadme(1)), folder);

    int epmdPort = Ports.free();
    try (Program a = new Program(stock, "a@127.0.0.1", epmdPort);
        Program b = new Program(stock, "b@127.0.0.1", epmdPort);
        Program c = new Program(stock, "c@127.0.0.1", epmdPort)) {
      List<ProcessOutput> outputs = List.of(a.output, b.output, c.output);
      Await.until(
          "the job sees three bolts",
          SOON,
          () -> outputs.stream().anyMatch(it -> it.text().contains("Bolts: 3")));
      assertEquals(1, outputs.stream().filter(it -> it.text().contains("Bolts:")).count());
    }
  }

  @Test
  void firstProgramFormsASwarmOfTwo() throws Exception {
    Matcher program =
        JAVA.matcher(Files.readString(Path.of("..", "..", "docs", "guides", "tutorial.md")));
    assertTrue(program.find(), "the tutorial has a program");
    DocumentedProgram hello = DocumentedProgram.compile("Hello", program.group(1), folder);

    int epmdPort = Ports.free();
    try (Program a = new Program(hello, "a@127.0.0.1", epmdPort);
        Program b = new Program(hello, "b@127.0.0.1", epmdPort)) {
      a.awaitLine("^Member: b@127.0.0.1|NodeUp\\[.*node=b@127.0.0.1, kind=STARLING\\]");
      b.awaitLine("^Member: a@127.0.0.1|NodeUp\\[.*node=a@127.0.0.1, kind=STARLING\\]");

      Await.until(
          "both report the same leader",
          SOON,
          () -> a.leader().isPresent() && a.leader().equals(b.leader()));
      b.awaitLine("^Type a text");
      a.type("hello");
      b.awaitLine("^Notes: hello");
      b.type("again");
      a.awaitLine("^Notes: hello again");

      assertEquals(0, b.pressEnter());
      a.awaitLine("NodeDown\\[.*node=b@127.0.0.1, reason=LEFT\\]");
      assertEquals(0, a.pressEnter());
    }
  }

  private static String javaOfTheReadme(int block) throws IOException {
    String readme = Files.readString(Path.of("..", "..", "README.md"));
    return readme.split("```java\n", -1)[block + 1].split("```", 2)[0];
  }

  /** The program in one of several terminals. */
  private static final class Program implements AutoCloseable {
    private final String name;
    private final Process process;
    private final ProcessOutput output;

    Program(DocumentedProgram program, String name, int epmdPort) throws IOException {
      this.name = name;
      this.process = program.start(epmdPort, name);
      this.output = ProcessOutput.of(process);
    }

    void awaitLine(String regex) {
      Pattern pattern = Pattern.compile(regex);
      try {
        Await.until(
            name + " prints " + regex,
            SOON,
            () -> output.text().lines().anyMatch(line -> pattern.matcher(line).find()));
      } catch (AssertionError e) {
        throw new AssertionError(e.getMessage() + "; it printed:\n" + output.text(), e);
      }
    }

    /** Returns the leader according to the last line about it. */
    Optional<String> leader() {
      return LEADER
          .matcher(output.text())
          .results()
          .map(event -> event.group(1))
          .reduce((earlier, later) -> later);
    }

    void type(String text) throws IOException {
      process.getOutputStream().write((text + "\n").getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
    }

    int pressEnter() throws IOException, InterruptedException {
      type("");
      assertTrue(process.waitFor(20, TimeUnit.SECONDS), name + " ends");
      assertFalse(output.text().contains("SEVERE"), output.text());
      assertFalse(output.text().contains("voters"), output.text());
      return process.exitValue();
    }

    @Override
    public void close() {
      process.destroyForcibly();
      process.onExit().join();
    }
  }
}

package dev.starling.beam.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.DocumentedProgram;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.ProcessOutput;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the program of {@code docs/guides/leadership.md} in three processes, as a user would. */
@Tag("full")
class LeadershipPageTest {
  private static final Pattern JAVA = Pattern.compile("```java\n(import .*?)```", Pattern.DOTALL);
  private static final int MAX_LINES = 25;
  private static final Duration SOON = Duration.ofSeconds(90);
  private static final List<String> NAMES = List.of("a@127.0.0.1", "b@127.0.0.1", "c@127.0.0.1");

  private final Map<String, Process> processes = new HashMap<>();
  private final Map<String, ProcessOutput> outputs = new HashMap<>();
  @TempDir Path folder;
  private int epmdPort;

  @BeforeEach
  void choosePort() throws IOException {
    epmdPort = Ports.free();
  }

  @AfterEach
  void end() {
    processes.values().forEach(Process::destroyForcibly);
    processes.values().forEach(process -> process.onExit().join());
  }

  @Test
  void onlyTheCommanderRunsTheJobAlsoAfterASuspensionAndAKill() throws Exception {
    Matcher program =
        JAVA.matcher(Files.readString(Path.of("..", "..", "docs", "guides", "leadership.md")));
    assertTrue(program.find(), "the page has a program");
    assertTrue(program.group(1).lines().count() <= MAX_LINES, "the program is short");
    Path report = Files.createFile(folder.resolve("report.txt"));
    // A separate EPMD keeps running when the node that would otherwise serve it is suspended.
    try (Epmd epmd = Epmd.start(epmdPort)) {
      assertTrue(epmd.process().isAlive());
      start("Report", program.group(1));
      String first = awaitOtherThan("", report);
      Await.until(
          "all nodes vote",
          SOON,
          () -> count(report, first) >= DocumentedProgram.LINES_UNTIL_ALL_VOTE);
      assertEquals(1, Files.readAllLines(report).stream().distinct().count());

      suspendWithoutFileLock(first);
      String second = awaitOtherThan(first, report);
      long linesOfFirst = count(report, first);
      signal(first, "-CONT");
      long lines = Files.readAllLines(report).size();
      Await.until(
          "the second process continues",
          SOON,
          () -> Files.readAllLines(report).size() >= lines + 3);
      assertEquals(linesOfFirst, count(report, first), outputs.get(first).text());

      processes.get(second).destroyForcibly().onExit().join();
      String third = awaitOtherThan(second, report);
      assertNotEquals(second, third);
    }
  }

  /** Each process creates a file when the job starts there. The swarm has no voters. */
  @Test
  void threeInstancesThatStartTogetherRunTheJobOnce() throws Exception {
    start(
        "Start",
        """
        import dev.starling.core.api.Quorum;
        import dev.starling.discovery.gossip.Gossip;
        import dev.starling.swarm.*;
        import java.nio.file.*;

        public class Start {
          public static void main(String[] args) {
            Swarm swarm =
                Swarm.builder().name(args[0]).cookie("x").discovery(Gossip.defaults())
                    .quorum(Quorum.ONE).start();
            swarm.topology().watchCommander(commander -> System.out.println(commander));
            swarm.topology().whileCommander(term ->
                Files.writeString(Path.of(args[0]), "started\\n", StandardOpenOption.CREATE));
          }
        }
        """);
    Await.until("all processes have the same commander", SOON, this::haveAllTheSameCommander);
    Await.until("the job has started", SOON, () -> countStarts() > 0);
    assertEquals(1, countStarts());
  }

  private long countStarts() {
    return NAMES.stream().filter(name -> Files.exists(folder.resolve(name))).count();
  }

  /** Returns whether the last line of all processes is the same commander. */
  private boolean haveAllTheSameCommander() {
    List<String> last =
        outputs.values().stream()
            .map(output -> output.text().lines().reduce("", (before, line) -> line))
            .toList();
    return last.get(0).startsWith("Optional[") && last.stream().distinct().count() == 1;
  }

  private void start(String name, String source) throws IOException {
    DocumentedProgram program = DocumentedProgram.compile(name, source, folder);
    for (String node : NAMES) {
      Process process = program.start(epmdPort, node);
      processes.put(node, process);
      outputs.put(node, ProcessOutput.of(process));
    }
  }

  /** Waits until another process than {@code before} has written the last line. */
  private static String awaitOtherThan(String before, Path report) throws IOException {
    Await.until(
        "another process than " + before + " writes",
        SOON,
        () -> !last(report).matches("|" + before));
    return last(report);
  }

  private static String last(Path report) throws IOException {
    List<String> lines = Files.readAllLines(report);
    return lines.isEmpty() ? "" : lines.get(lines.size() - 1).replace("by ", "");
  }

  private static long count(Path report, String name) throws IOException {
    return Files.readAllLines(report).stream().filter(line -> line.endsWith(name)).count();
  }

  /**
   * Suspends the process while it is not writing. Otherwise it would keep its file lock, and no
   * other process could continue.
   */
  private void suspendWithoutFileLock(String name) throws Exception {
    try (FileChannel fence =
        FileChannel.open(folder.resolve("report.fence"), StandardOpenOption.WRITE)) {
      while (true) {
        signal(name, "-STOP");
        try (FileLock lock = fence.tryLock()) {
          if (lock != null) {
            return;
          }
        }
        signal(name, "-CONT");
      }
    }
  }

  private void signal(String name, String signal) throws IOException, InterruptedException {
    String pid = Long.toString(processes.get(name).pid());
    assertEquals(0, new ProcessBuilder("kill", signal, pid).start().waitFor());
  }
}

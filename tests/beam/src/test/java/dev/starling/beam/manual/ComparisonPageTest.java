package dev.starling.beam.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.DocumentedCode;
import dev.starling.beam.support.DocumentedProgram;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.ProcessOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Starling programs of {@code docs/guides/comparison.md}, each in several processes. */
@Tag("full")
class ComparisonPageTest {
  private static final int MAX_LINES = 25;
  private static final Duration SOON = Duration.ofSeconds(90);
  private static final List<String> TWO = List.of("a@127.0.0.1", "b@127.0.0.1");
  private static final List<String> THREE = List.of("a@127.0.0.1", "b@127.0.0.1", "c@127.0.0.1");

  private final Map<String, Process> processes = new HashMap<>();
  private final Map<String, ProcessOutput> outputs = new HashMap<>();
  @TempDir Path folder;
  private Epmd epmd;

  @BeforeEach
  void startEpmd() throws Exception {
    epmd = Epmd.start();
  }

  @AfterEach
  void end() {
    processes.values().forEach(Process::destroyForcibly);
    processes.values().forEach(process -> process.onExit().join());
    epmd.close();
  }

  @Test
  void theJobRunsOnOneInstanceAndContinuesOnAnother() throws Exception {
    start("Job", THREE);
    String first = awaitWorker(Set.of());
    Await.until(
        "all nodes vote",
        SOON,
        () -> outputs.get(first).text().lines().count() >= DocumentedProgram.LINES_UNTIL_ALL_VOTE);
    assertEquals(Set.of(first), workers());
    processes.get(first).destroyForcibly().onExit().join();
    String second = awaitWorker(Set.of(first));
    assertEquals(Set.of(first, second), workers());
  }

  @Test
  void bothInstancesSeeBothPrices() throws Exception {
    start("Prices", TWO);
    awaitLineOnAll("{a@127.0.0.1=100, b@127.0.0.1=100}");
  }

  @Test
  void eachInstanceReceivesTheMessagesOfTheOther() throws Exception {
    start("News", TWO);
    awaitLine("b@127.0.0.1", "hello from a@127.0.0.1");
    awaitLine("a@127.0.0.1", "hello from b@127.0.0.1");
  }

  @Test
  void allProgramsAreShort() throws IOException {
    List<String> programs = new ArrayList<>();
    for (DocumentedCode block : DocumentedCode.of("guides/comparison.md")) {
      if (block.language().equals("java")) {
        programs.add(block.code());
      }
    }
    assertEquals(12, programs.size());
    assertTrue(programs.stream().allMatch(code -> code.lines().count() <= MAX_LINES));
  }

  private void start(String name, List<String> nodes) throws IOException {
    String source =
        DocumentedCode.of("guides/comparison.md").stream()
            .map(DocumentedCode::code)
            .filter(code -> code.contains("public class " + name + " "))
            .findFirst()
            .orElseThrow();
    DocumentedProgram program = DocumentedProgram.compile(name, source, folder);
    for (String node : nodes) {
      Process process = program.start(epmd.port(), node);
      processes.put(node, process);
      outputs.put(node, ProcessOutput.of(process));
    }
  }

  /** Returns the instances that have done some work. */
  private Set<String> workers() {
    return outputs.keySet().stream()
        .filter(node -> outputs.get(node).text().contains(node + " works"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private String awaitWorker(Set<String> earlier) {
    Await.until("another instance than " + earlier + " works", SOON, () -> !isSubset(earlier));
    return workers().stream().filter(node -> !earlier.contains(node)).findFirst().orElseThrow();
  }

  private boolean isSubset(Set<String> earlier) {
    return earlier.containsAll(workers());
  }

  private void awaitLineOnAll(String line) {
    outputs.keySet().forEach(node -> awaitLine(node, line));
  }

  private void awaitLine(String node, String line) {
    Await.until(
        node + " prints " + line,
        SOON,
        () -> outputs.get(node).text().lines().anyMatch(line::equals));
  }
}

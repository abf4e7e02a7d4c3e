package dev.starling.beam.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.JavaCommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the demo as a process, without Erlang. */
@Tag("full")
class DemoTest {
  private static final Set<String> NAMES =
      Set.of("jvm1@127.0.0.1", "jvm2@127.0.0.1", "jvm3@127.0.0.1");

  @TempDir private Path noTools;
  @TempDir private Path logs;

  /** The JVM warns of native code that was not allowed. */
  @AfterEach
  void noJvmHasWarned() throws IOException {
    String errors = Files.readString(logs.resolve("err"));
    System.err.print(errors);
    assertFalse(errors.contains("WARNING: "), errors);
    assertFalse(errors.contains("the program has"), errors);
  }

  @Test
  void threeProcessesFindEachOther() throws Exception {
    Process demo = start("--for", "6s", "--json");
    List<JsonNode> lines = new ArrayList<>();
    try (BufferedReader out = reader(demo)) {
      for (String line = out.readLine(); line != null; line = out.readLine()) {
        lines.add(JsonMapper.shared().readTree(line));
      }
    }
    assertTrue(demo.waitFor(30, TimeUnit.SECONDS));

    assertEquals(0, demo.exitValue(), lines.toString());
    JsonNode summary = lines.remove(lines.size() - 1);
    assertEquals("summary", summary.path("type").asString());
    assertTrue(summary.path("ok").asBoolean(), summary.toString());
    assertTrue(summary.path("agree").asBoolean(), summary.toString());
    assertEquals(3, summary.path("nodes").size());
    Set<String> met = new TreeSet<>();
    for (JsonNode line : lines) {
      assertTrue(line.path("at").isNumber(), line.toString());
      assertTrue(NAMES.contains(line.path("node").asString()), line.toString());
      if (line.path("type").asString().equals("node_up")) {
        met.add(line.path("node").asString() + " " + line.path("peer").asString());
      }
    }
    assertEquals(6, met.size(), met.toString());
    for (JsonNode node : summary.path("nodes")) {
      assertEquals(2, node.path("saw").size(), summary.toString());
      assertEquals(9, node.path("entities").asInt(), summary.toString());
      assertEquals(3, node.path("waypoints").asInt(), summary.toString());
    }
  }

  /** In the second case, the time is over before the nodes have found each other. */
  @ParameterizedTest
  @CsvSource({"8s, 2s", "1ms, 1ms"})
  @Tag("long")
  void electsAnotherCommanderAfterAFailure(String length, String killAfter) throws Exception {
    Process demo = start("--for", length, "--kill-commander-after", killAfter, "--json");
    String last = "";
    try (BufferedReader out = reader(demo)) {
      for (String line = out.readLine(); line != null; line = out.readLine()) {
        last = line;
      }
    }
    assertTrue(demo.waitFor(30, TimeUnit.SECONDS));

    assertEquals(0, demo.exitValue(), last);
    JsonNode summary = JsonMapper.shared().readTree(last);
    assertTrue(summary.path("failoverMs").isNumber(), last);
    Set<String> alive = new TreeSet<>();
    for (JsonNode node : summary.path("nodes")) {
      if (node.path("entities").isNumber()) {
        alive.add(node.path("node").asString());
      }
    }
    assertEquals(2, alive.size(), last);
    assertTrue(alive.contains(summary.path("commander").asString()), last);
  }

  @Test
  void goesOnWhenItsCommanderIsKilledAsItAdvises() throws Exception {
    Process demo = start();
    try (BufferedReader out = reader(demo)) {
      Pattern advice = Pattern.compile("kill the commander (\\w+) .*: kill -9 (\\d+)");
      Matcher first = next(out, advice);
      ProcessHandle.of(Long.parseLong(first.group(2))).orElseThrow().destroyForcibly();
      assertNotEquals(first.group(1), next(out, advice).group(1));
      demo.toHandle().destroy();
      next(out, Pattern.compile("All JVM nodes follow"));
      assertEquals(0, demo.waitFor());
    } finally {
      demo.destroyForcibly();
    }
  }

  private static Matcher next(BufferedReader out, Pattern pattern) {
    return out.lines().map(pattern::matcher).filter(Matcher::find).findFirst().orElseThrow();
  }

  @Test
  void sendsMessagesAndEndsItsProcessesWhenItIsKilled() throws Exception {
    Process demo = start("--json");
    List<ProcessHandle> children;
    try (BufferedReader out = reader(demo)) {
      // On a busy machine, links may be too slow for lower priorities.
      Set<String> awaited = new TreeSet<>(Set.of("critical", "high"));
      while (!awaited.isEmpty()) {
        String text = out.readLine();
        assertTrue(text != null, "the demo has ended without messages of " + awaited);
        JsonNode line = JsonMapper.shared().readTree(text);
        if (line.path("type").asString().equals("message_received")) {
          awaited.remove(line.path("priority").asString());
        }
      }
      children = demo.descendants().toList();
      assertEquals(3, children.size());
      demo.destroyForcibly().waitFor();
    }
    Await.until(
        "all processes have ended",
        Duration.ofSeconds(30),
        () -> children.stream().noneMatch(ProcessHandle::isAlive));
  }

  private Process start(String... options) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(JavaCommand.demo(options)).redirectError(logs.resolve("err").toFile());
    builder.environment().putAll(Map.of("PATH", noTools.toString(), "STARLING_STRATEGY", "none"));
    return builder.start();
  }

  private static BufferedReader reader(Process process) {
    return new BufferedReader(
        new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
  }
}

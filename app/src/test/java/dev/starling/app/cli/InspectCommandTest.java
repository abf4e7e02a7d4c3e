package dev.starling.app.cli;

import static dev.starling.app.cli.ServedSwarm.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** "starling inspect", for a node and for a file. */
@Tag("slow")
class InspectCommandTest {
  private static final String NO_NODE = "--url=http://127.0.0.1:1";

  @TempDir private Path folder;

  private static void fill(ServedSwarm node) {
    node.fill("seen", 300);
    // This takes more bytes in the file, but less memory.
    done(node.swarm.map("pictures", String.class, String.class).put("a", "x".repeat(40_000)));
    done(node.swarm.set("seen", String.class).add("y".repeat(180), Duration.ofDays(1)));
    done(node.swarm.overlay().updateEntity("e", Value.map(Map.of())));
    for (int i = 0; i < 5; i++) {
      done(node.swarm.counter("hits" + i).add(1));
    }
  }

  private static JsonNode json(Run run) {
    assertEquals(0, run.exitCode(), run.err());
    return JsonMapper.shared().readTree(run.out());
  }

  private static List<String> rows(JsonNode found) {
    return found
        .path("collections")
        .valueStream()
        .map(it -> it.path("kind").asString() + " " + it.get("name") + " " + it.get("entries"))
        .toList();
  }

  @Test
  void listsWhatFillsANodeAndItsBackupTheLargestFirst() throws Exception {
    String file = folder.resolve("saved").toString();
    JsonNode ofNode;
    try (ServedSwarm node = new ServedSwarm()) {
      assertEquals("total on shop@127.0.0.1: 0 entries in 0 bytes\n", node.run("inspect").out());
      fill(node);
      ofNode = json(node.run("inspect", "--json"));
      assertEquals(
          List.of(
              "map \"seen\" 300",
              "map \"pictures\" 1",
              "counter null 5",
              "set \"seen\" 1",
              "entity null 1"),
          rows(ofNode));
      assertEquals(
          node.swarm.overlay().snapshot().store().heapBytes(), ofNode.path("bytes").asLong());
      assertEquals(308, ofNode.path("entries").asLong());
      assertEquals(0, node.run("backup", file).exitCode());
    }

    JsonNode ofFile = json(Run.of("inspect", file, "--json", NO_NODE));
    assertEquals(ofNode.path("collections"), ofFile.path("collections"));
    assertTrue(ofFile.path("checksum").asBoolean());
    Instant at = Instant.ofEpochMilli(ofFile.path("at").asLong());
    assertTrue(Files.readString(Path.of(file)).contains("\"at\":" + at.toEpochMilli()));
    List<String> lines = Run.of("inspect", file, NO_NODE).out().lines().toList();
    assertEquals(
        "backup of shop@127.0.0.1, made at " + at.truncatedTo(ChronoUnit.SECONDS), lines.get(0));
    assertEquals("the file is complete, and its checksum is correct", lines.get(1));
    assertTrue(lines.get(3).matches("map +seen +300 +[\\d.]+ KiB"), lines::toString);
  }

  @Test
  void aDamagedFileFailsAndOneThatWasOnlySavedAgainPasses() throws Exception {
    Path file = folder.resolve("saved");
    try (ServedSwarm node = new ServedSwarm()) {
      node.fill("prices", 20);
      node.run("backup", file.toString());
    }
    String whole = Files.readString(file);
    Run expected = Run.of("inspect", file.toString());
    Files.writeString(file, whole.replace("\n", "\r\n"), StandardCharsets.UTF_16);
    assertEquals(expected, Run.of("inspect", file.toString()));

    for (Map.Entry<String, String> damage :
        List.of(
            Map.entry(whole.substring(0, whole.length() / 2), "is incomplete"),
            Map.entry(whole.substring(0, whole.indexOf("{\"entries\"")), "is incomplete"),
            Map.entry(whole.replace("\"value\":11", "\"value\":12"), "its checksum is wrong"),
            Map.entry(whole + whole, "something follows"),
            Map.entry("", "is no backup"),
            Map.entry("{\"backup\":4}\n", "in format 4"))) {
      Files.writeString(file, damage.getKey());
      Run run = Run.of("inspect", file.toString());
      assertEquals("1 ", run.exitCode() + " " + run.out());
      assertTrue(run.err().startsWith("starling inspect: " + file), run.err());
      assertTrue(run.err().contains(damage.getValue()), run.err());
    }
    assertTrue(Run.of("inspect", folder.toString()).err().contains("is a directory"));
    assertTrue(Run.of("inspect", file + "2").err().contains("does not exist"));
    assertEquals(2, Run.of("inspect", "").exitCode(), "an unset variable does not mean the node");
  }

  @Test
  void saysThatFormatOneHasNoChecksumAndPrintsNamesAsText() throws Exception {
    String file =
        Files.writeString(
                folder.resolve("saved"),
                """
                {"backup":1,"node":"a\\u001b[2J"}
                {"kind":"map","name":"@|red m|@\\n%s\\u202e","key":"k","value":1}
                {"kind":"counter","name":"hits","value":3}
                {"entries":2}
                """)
            .toString();

    String text = Run.of("inspect", file).out();
    assertTrue(text.startsWith("backup of a\\u001b[2J, made at an unknown time\n"), text);
    assertTrue(text.contains("format 1 has no checksum"), text);
    assertTrue(text.contains("@|red m|@\\u000a%s\\u202e"), text);
    Run asJson = Run.of("inspect", file, "--json");
    assertFalse(asJson.out().contains("\u202e") || asJson.out().contains("\u001b"));
    JsonNode found = json(asJson);
    assertEquals("@|red m|@\n%s\u202e", found.at("/collections/0/name").asString());
    assertEquals("counter null 1", rows(found).get(1));
    assertTrue(found.path("at").isNull() && !found.path("checksum").asBoolean());
  }

  @Test
  void listsTheDataOfARestrictedLeafWhichMakesNoBackup() throws Exception {
    Rights rights = Rights.parse("base@* all\nshop@* restricted read:maps/*/* read:entities/*");
    int port = Ports.free();
    try (Swarm base =
            Swarm.builder()
                .name("base@127.0.0.1")
                .cookie("data")
                .epmdPort(port)
                .rights(rights)
                .start();
        ServedSwarm leaf =
            new ServedSwarm(
                it -> it.leaf(true).epmd(EpmdMode.AUTO).epmdPort(port).rights(rights),
                http -> http)) {
      done(base.map("small", String.class, Integer.class).put("a", 1));
      done(
          base.map("large", String.class, Value.class)
              .put("a", Value.list(Value.of("x".repeat(5_000)))));
      done(base.overlay().updateEntity("e", Value.map(Map.of())));
      done(leaf.swarm.connect("base@127.0.0.1"));
      Await.until(
          "all have arrived",
          () -> json(leaf.run("inspect", "--json")).path("entries").asInt() == 3);

      assertTrue(leaf.run("backup", folder + "/saved").err().contains("restricted leaf"));
      assertEquals(
          List.of("map \"large\" 1", "map \"small\" 1", "entity null 1"),
          rows(json(leaf.run("inspect", "--json"))));
    }
  }

  @Test
  void needsTheTokenForReading() throws Exception {
    try (ServedSwarm node =
        new ServedSwarm(it -> it, http -> http.token("for-writers").readToken("for-readers"))) {
      Run refused = node.run("inspect", "--token=wrong");
      assertEquals("1 ", refused.exitCode() + " " + refused.out());
      assertTrue(refused.err().contains("token"), refused.err());
      assertEquals(0, node.run("inspect", "--token=for-readers").exitCode());
    }
    assertEquals(3, Run.of("inspect", NO_NODE).exitCode());
  }
}

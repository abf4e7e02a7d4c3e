package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses data directories written by real nodes. */
@Tag("slow")
class RecoverCommandTest {
  private ServedSwarm api;
  private int epmdPort;
  @TempDir private Path directory;

  @BeforeEach
  void start() throws Exception {
    api = new ServedSwarm();
    epmdPort = Ports.free();
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private Swarm node() {
    return Swarm.builder()
        .name("a@127.0.0.1")
        .cookie("secret")
        .epmdPort(epmdPort)
        .dataDirectory(directory)
        .start();
  }

  private static Value.Dictionary value(String text) {
    return Value.map(Map.of("text", Value.of(text)));
  }

  private void write(String... ids) throws Exception {
    try (Swarm a = node()) {
      for (String id : ids) {
        a.overlay()
            .updateEntity(id, value("of " + id))
            .toCompletableFuture()
            .get(20, TimeUnit.SECONDS);
      }
      a.overlay()
          .addWaypoint(Value.map(Map.of("id", Value.of("w"))))
          .toCompletableFuture()
          .get(20, TimeUnit.SECONDS);
    }
  }

  private List<Path> files(String start) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.getFileName().toString().startsWith(start)).toList();
    }
  }

  private Run recover(String... arguments) {
    String[] first = {"recover", "--data-dir", directory.toString()};
    return Run.of(Stream.of(first, arguments).flatMap(Arrays::stream).toArray(String[]::new));
  }

  private SwarmBuilder member(String node, String swarm) {
    return Swarm.builder()
        .name(node + "@127.0.0.1")
        .cookie("secret")
        .epmdPort(epmdPort)
        .swarmName(swarm);
  }

  private Swarm leafOf(Swarm base, String swarm) throws Exception {
    Swarm leaf = member("truck", swarm).leaf(true).dataDirectory(directory).start();
    base.overlay().updateEntity(swarm, value("of " + swarm)).toCompletableFuture().join();
    leaf.connect(swarm + "@127.0.0.1").toCompletableFuture().get(60, TimeUnit.SECONDS);
    leaf.awaitReady(Duration.ofSeconds(60));
    return leaf;
  }

  @Test
  void showsWhatALeafHasLeftBehindAndRestoresOnlyTheValues() throws Exception {
    String body = "x".repeat(200_000);
    try (Swarm base = member("bench", "bench").start();
        Swarm leaf = leafOf(base, "bench")) {
      leaf.outbox()
          .send("hq@127.0.0.1", Value.of(body), Duration.ofDays(1))
          .toCompletableFuture()
          .join();
    }
    try (Swarm base = member("hq", "hq").start();
        Swarm leaf = leafOf(base, "hq")) {
      assertEquals(List.of(), leaf.outbox().pending());
    }

    String shown = recover().out();
    assertTrue(shown.contains("of bench") && shown.contains(": 1 message, complete"), shown);
    assertTrue(recover("--json").out().contains("\"hq@127.0.0.1\",\"value\":\"" + body + "\""));
    Run restored = recover("--restore", "--url", api.server.url().toString());
    assertEquals("restored 1 values; 0 were there already\n", restored.out());
    assertTrue(restored.err().contains("messages are not sent again"), restored.err());
  }

  @Test
  @Tag("full")
  void listsTheOrdersThatABadSectorHasTaken() throws Exception {
    List<String> ids = new ArrayList<>();
    try (Swarm a = node()) {
      for (int i = 0; i < 20; i++) {
        var id = a.outbox().send("b@127.0.0.1", Value.of("order " + i), Duration.ofDays(1));
        ids.add(id.toCompletableFuture().join());
      }
    }
    Path log = directory.resolve("outbox/log-1");
    byte[] content = Files.readAllBytes(log);
    Arrays.fill(content, 1_024, 1_536, (byte) 0);
    Files.write(log, content);

    try (Swarm a = node()) {
      String shown = recover().out();
      String json = recover("--json", "outbox/bodies-1").out();
      assertTrue(shown.contains("outbox/log-1.damaged-1: has lost at least "), shown);
      for (int i = 0; i < ids.size(); i++) {
        boolean isLost = a.outbox().outcome(ids.get(i)).isEmpty();
        assertEquals(isLost, shown.contains("\"order " + i + "\""), shown);
        assertEquals(isLost, json.contains("\"order " + i + "\""), json);
      }

      Await.until("it is told", () -> a.problems().toString().contains("outbox"));
      try (var kept = Files.newDirectoryStream(log.getParent(), "*.damaged*")) {
        for (Path file : kept) {
          Files.delete(file);
        }
      }
      Await.until("the problem ends", () -> !a.problems().toString().contains("outbox"));
    }
  }

  @Test
  void listsAndRestoresStaleFiles() throws Exception {
    assertEquals(new Run(0, "nothing was set aside in " + directory + "\n", ""), recover());
    write("x", "y");
    for (String start : List.of("snapshot-", "log-")) {
      for (Path file : files(start)) {
        Files.move(file, Path.of(file + ".stale-1"));
      }
    }

    Run shown = recover();

    assertTrue(shown.out().contains("entity    x   {\"text\":\"of x\"}"), shown.out());
    assertTrue(shown.out().contains(": 3 values, complete"), shown.out());
    assertTrue(recover("--json").out().contains("\"id\":\"y\",\"value\":{\"text\":\"of y\"}}"));
    ServedSwarm.done(api.swarm.overlay().updateEntity("x", value("newer")));
    String url = api.server.url().toString();
    Run restored = recover("--restore", "--url", url);
    assertEquals(new Run(0, "restored 2 values; 1 were there already\n", restored.err()), restored);
    assertTrue(restored.err().contains("entity x has another value"), restored.err());
    assertEquals(value("newer"), api.swarm.overlay().snapshot().entity("x"));
    assertEquals(value("of y"), api.swarm.overlay().snapshot().entity("y"));
    assertEquals(1, api.swarm.overlay().snapshot().waypoints().size());
    recover("--restore", "--overwrite", "--url", url);
    assertEquals(value("of x"), api.swarm.overlay().snapshot().entity("x"));
  }

  @Test
  void aRestoreDoesNotEndTheProblemOfAMissingLog() throws Exception {
    write("x");
    Files.delete(files("log-").get(0));
    node().close();

    for (int round = 0; round < 2; round++) {
      Run restored = recover("--restore", "--url", api.server.url().toString());

      assertTrue(restored.err().contains("stands for a missing file"), restored.err());
      assertEquals(List.of(), files("log-1.damaged-1.restored"));
    }
  }

  @Test
  void restoresMapsAndSetsButNoCounters() throws Exception {
    try (Swarm a = node()) {
      a.map("prices", String.class, Integer.class).put("ACME", 5);
      a.map("prices", String.class, Integer.class).put("BOOM", 6, Duration.ofHours(1));
      a.counter("hits").add(7);
      a.set("tags", String.class).add("x").toCompletableFuture().get(20, TimeUnit.SECONDS);
    }
    for (Path file : files("log-")) {
      Files.move(file, Path.of(file + ".superseded-1"));
    }
    api.put("prices", "ACME", 1);

    assertTrue(recover().out().contains("prices, ACME"), recover().out());
    Run restored = recover("--restore", "--url", api.server.url().toString());

    assertEquals("restored 2 values; 1 were there already\n", restored.out());
    assertTrue(restored.err().contains("counters are not restored"), restored.err());
    assertTrue(restored.err().contains("prices, ACME has another value"), restored.err());
    assertTrue(restored.err().contains("add --overwrite before you delete"), restored.err());
    assertEquals(
        Map.of("ACME", 1, "BOOM", 6),
        api.swarm.map("prices", String.class, Integer.class).entries());
    assertEquals(Set.of("x"), api.swarm.set("tags", String.class).elements());
    assertEquals(0, api.swarm.counter("hits").value());
  }

  @Test
  void aNodeReportsWhatWasSetAsideUntilItIsRestored() throws Exception {
    Path parent = directory;
    directory = parent.resolve("Ann's $data");
    write("x");
    Path file = files("log-").get(0);
    Files.copy(file, Path.of(file + ".superseded-1"));
    try (Swarm a = node()) {
      Await.until("the problem is shown", () -> !a.problems().isEmpty());
      String text = a.problems().get(0).text();
      assertTrue(text.contains(file.getFileName() + ".superseded-1"), text);
      assertTrue(
          text.contains("./starling recover --data-dir '" + parent + "/Ann'\\''s $data'"), text);

      assertTrue(text.contains("If none is missing") && text.contains("removed since"), text);
      assertTrue(recover().err().matches(".* only if .* removed .*\\R"), recover().err());

      String warned = recover("--restore", "--url", api.server.url().toString()).err();
      assertTrue(warned.matches(".* removed .* have returned.*\\R"), warned);
      assertEquals("", recover("--restore", "--url", api.server.url().toString()).err());

      Await.until("the command ends", () -> a.problems().isEmpty());
    }
  }

  @Test
  void listsRecordsAfterADamagedOne() throws Exception {
    write("first", "second", "third");
    Path log = files("log-").get(0);
    byte[] bytes = Files.readAllBytes(log);
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    int place = text.indexOf("of second");
    Arrays.fill(bytes, place, place + 6, (byte) 0);
    Files.write(log, bytes);
    node().close();

    Run shown = recover();

    assertTrue(shown.out().contains("third"), shown.out());
    assertTrue(shown.out().contains(": 3 values, damaged"), shown.out());
  }

  @Test
  void restoresTheOtherValuesIfTheNodeRefusesOne() throws Exception {
    try (Swarm a = node()) {
      // JSON has only one type for lists and tuples, so these keys become equal.
      Value.Dictionary notInJson =
          Value.map(
              List.of(new Value.Tuple(List.of()), new Value.Sequence(List.of())),
              List.of(Value.TRUE, Value.FALSE));
      a.overlay().updateEntity("a", notInJson).toCompletableFuture().get(20, TimeUnit.SECONDS);
      a.overlay().updateEntity("b", value("of b")).toCompletableFuture().get(20, TimeUnit.SECONDS);
    }
    Path log = files("log-").get(0);
    Files.copy(log, Path.of(log + ".superseded-1"));

    Run restored = recover("--restore", "--url", api.server.url().toString());

    assertEquals(value("of b"), api.swarm.overlay().snapshot().entity("b"));
    assertEquals(1, restored.exitCode(), restored.toString());
    assertTrue(restored.err().contains("cannot restore entity a: "), restored.err());
    assertEquals("restored 1 values; 0 were there already\n", restored.out());
  }

  @Test
  void reportsErrors() throws Exception {
    Run unknown = recover("log-7.stale-1");
    assertEquals(1, unknown.exitCode());
    assertTrue(unknown.err().contains("nothing was set aside as log-7.stale-1"), unknown.err());
    Run missing = Run.of("recover", "--data-dir", directory.resolve("nowhere").toString());
    assertEquals(1, missing.exitCode());
    assertTrue(missing.err().contains("nowhere"), missing.err());
  }
}

package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.FakeNode;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.journal.DirectoryStorage;
import dev.starling.journal.SetAsideFile;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.host.SetAside;
import dev.starling.testkit.support.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores the writes that a restricted leaf has set aside, because its base forbids them. */
@Tag("full")
class RecoverRestrictedTest {
  private static final String BASE = "base@127.0.0.1";

  private final FakeNode api = FakeNode.started();
  private final int epmdPort = Ports.free();
  @TempDir private Path directory;

  @AfterEach
  void stop() {
    api.close();
  }

  private SwarmBuilder node(String name, String grants) {
    return Swarm.builder()
        .name(name)
        .cookie("secret")
        .epmdPort(epmdPort)
        .rights(Rights.parse("base@* all\ntruck@* restricted " + grants));
  }

  private Swarm truck() {
    return node("truck@127.0.0.1", "").leaf(true).dataDirectory(directory).start();
  }

  /** Writes out of range, and then meets a base that allows only the key {@code next}. */
  private void setAside(Consumer<Swarm> writes, String next) throws Exception {
    int before = SetAside.in(directory).size();
    try (Swarm base = node(BASE, "write:maps/fuel/" + next).start();
        Swarm truck = truck()) {
      writes.accept(truck);
      put(truck, "tank" + before, 40);
      truck.connect(base.self().name()).toCompletableFuture().join();
      Await.until("they are set aside", () -> SetAside.in(directory).size() > before);
    }
  }

  private static void put(Swarm node, String key, int value) {
    node.map("fuel", String.class, Integer.class).put(key, value).toCompletableFuture().join();
  }

  private Map<String, Integer> fuel() {
    return api.swarm.map("fuel", String.class, Integer.class).entries();
  }

  private Run restore(URI url, String... more) {
    Stream<String> first =
        Stream.of("recover", "--restore", "--data-dir=" + directory, "--url=" + url);
    return Run.of(Stream.concat(first, Stream.of(more)).toArray(String[]::new));
  }

  private List<String> reported() throws IOException {
    return SetAsideFile.notRestored(DirectoryStorage.at(directory));
  }

  private static void writeEachKind(Swarm node) {
    Value.Dictionary value = Value.map(Map.of("id", Value.of("w"), "km", Value.of(1.5e10)));
    node.overlay().updateEntity("e", value).toCompletableFuture().join();
    node.overlay().addWaypoint(value).toCompletableFuture().join();
    node.set("seen", String.class).add("x").toCompletableFuture().join();
    put(node, "same", 1);
  }

  @Test
  void aKeyWithAnotherValueIsNamedAndItsFileStaysReported() throws Exception {
    setAside(RecoverRestrictedTest::writeEachKind, "none");
    writeEachKind(api.swarm);
    put(api.swarm, "tank0", 90);
    for (int i = 0; i < 2; i++) {
      Run kept = restore(api.url());
      assertEquals("restored 0 values; 4 were there already\n", kept.out());
      assertTrue(
          kept.err().contains("map fuel, tank0") && kept.err().contains("--overwrite"), kept.err());
      assertEquals(1, kept.exitCode());
      assertEquals(1, reported().size());
    }
    Run replaced = restore(api.url(), "--overwrite");
    assertEquals(new Run(0, "restored 1 values; 4 were there already\n", replaced.err()), replaced);
    assertTrue(replaced.err().matches(".* removed .* have returned.*\\R"), replaced.err());
    assertEquals(Map.of("same", 1, "tank0", 40), fuel());
    assertEquals(List.of(), reported());
  }

  @Test
  void aRestoredFileIsTakenAgainOnlyByItsName() throws Exception {
    setAside(truck -> {}, "tank1");
    String first = reported().get(0);
    restore(api.url());
    api.swarm.map("fuel", String.class, Integer.class).remove("tank0").toCompletableFuture().join();
    setAside(truck -> {}, "none");

    Run second = restore(api.url(), "--overwrite");
    assertEquals(Map.of("tank1", 40), fuel());
    assertTrue(second.err().contains(first), second.err());
    restore(api.url(), first);
    assertEquals(Map.of("tank0", 40, "tank1", 40), fuel());
  }

  @Test
  void aValueThatTheLeafMayNotWriteLeadsToABase() throws Exception {
    setAside(truck -> {}, "none");
    try (Swarm truck = truck();
        SwarmServer server = SwarmServer.builder(truck).http("127.0.0.1:0").start()) {
      Run refused = restore(server.url());
      assertTrue(refused.err().contains("--url of a base"), refused.err());
      assertEquals(1, reported().size());
    }
  }
}

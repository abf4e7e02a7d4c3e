package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.Vote;
import dev.starling.core.port.StateJournal.Changes;
import dev.starling.core.port.StateJournal.Entry;
import dev.starling.core.port.StateJournal.IncarnationChanged;
import dev.starling.core.port.StateJournal.Voted;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import dev.starling.erldist.support.Ports;
import dev.starling.journal.DirectoryStorage;
import dev.starling.journal.Journal;
import dev.starling.journal.Options;
import dev.starling.journal.SyncPolicy;
import dev.starling.swarm.internal.disk.JournalRecords;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that store their state in a data directory. */
class DataDirectoryTest {
  private int epmdPort;
  @TempDir private Path directory;

  @BeforeEach
  void choosePort() throws IOException {
    epmdPort = Ports.free();
  }

  private Swarm start(String name, Path data) {
    return Swarm.builder()
        .name(name + "@127.0.0.1")
        .cookie("secret")
        .epmdPort(epmdPort)
        .dataDirectory(data)
        .start();
  }

  private Swarm start(String name) {
    return Swarm.builder().name(name + "@127.0.0.1").cookie("secret").epmdPort(epmdPort).start();
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  private static Value.Dictionary value(String text) {
    return Value.map(Map.of("label", Value.of(text)));
  }

  /** A short program: it joins, writes without waiting for the result, and ends. */
  @Test
  void theLastWriteBeforeTheEndIsStoredAndSent() throws Exception {
    try (Swarm other = start("other", directory.resolve("other"))) {
      Map<String, String> expected = new TreeMap<>();
      for (String round : List.of("1", "2", "3", "4", "5", "6")) {
        Swarm a = round.compareTo("3") > 0 ? start("b") : start("a", directory.resolve("a"));
        await(a.connect("other@127.0.0.1"));
        CompletionStage<Void> written = a.map("runs", String.class, String.class).put(round, "ok");
        Thread.currentThread().interrupt(); // as ExecutorService.shutdownNow does
        a.close();
        assertTrue(Thread.interrupted());
        await(written);
        expected.put(round, "ok");
        assertEquals(expected, other.map("runs", String.class, String.class).entries());
      }
    }
  }

  @Test
  void writersThatNeverStopDoNotDelayTheEnd() throws Exception {
    Swarm a = start("a", directory.resolve("a"));
    SharedCounter hits = a.counter("hits");
    await(hits.add(1));
    CompletableFuture<Integer> acknowledged =
        CompletableFuture.supplyAsync(() -> {
          int count = 1;
          CompletionStage<Void> next = hits.add(1);
          while (hasSucceeded(next)) {
            count++;
            next = hits.add(1);
          }
          return count;
        });
    a.close();
    int expected = acknowledged.get(20, TimeUnit.SECONDS);
    try (Swarm again = start("a", directory.resolve("a"))) {
      assertEquals(expected, again.counter("hits").value());
    }
  }

  private static boolean hasSucceeded(CompletionStage<Void> write) {
    return write.toCompletableFuture().handle((done, failure) -> failure == null).join();
  }

  @Test
  void restoresAllStateAfterRestart() throws Exception {
    Path data = directory.resolve("made").resolve("when absent");
    long incarnation;
    Value.Dictionary odd =
        Value.map(
            Map.of("bytes", new Value.Bytes(new byte[] {-1, 0}), "pair", Value.tuple(Value.TRUE)));
    try (Swarm a = start("a", data)) {
      incarnation = a.self().incarnation();
      await(a.overlay().updateEntity("unit 1", odd));
      await(a.overlay().updateEntity("unit 2", value("first")));
      await(a.overlay().updateEntity("unit 2", value("second")));
      await(a.overlay().addAnnotation("gone", value("v")));
      assertTrue(await(a.overlay().removeAnnotation("gone")));
      await(a.overlay().addWaypoint(Value.map(Map.of("id", Value.of("w")))));
    }
    for (int life = 0; life < 3; life++) {
      try (Swarm a = start("a", data)) {
        assertTrue(a.self().incarnation() > incarnation);
        incarnation = a.self().incarnation();
        assertEquals(odd, a.overlay().snapshot().entity("unit 1"));
        assertEquals(value("second"), a.overlay().snapshot().entity("unit 2"));
        assertNull(a.overlay().snapshot().annotation("gone"));
        assertEquals(1, a.overlay().snapshot().waypoints().size());
      }
    }
  }

  @Test
  @Tag("slow")
  void hidesAnEntryThatExpiredWhileTheNodeWasStopped() throws Exception {
    Path data = directory.resolve("sessions");
    Duration life = Duration.ofSeconds(2);
    long writtenMillis;
    try (Swarm a = start("a", data)) {
      SharedMap<String, String> sessions = a.map("sessions", String.class, String.class);
      await(sessions.put("kept", "x", Duration.ofHours(1)));
      await(sessions.put("ended", "x", life));
      await(sessions.put("renewed", "x", life));
      writtenMillis = System.currentTimeMillis();
    }
    CompletableFuture<Void> over = new CompletableFuture<>();
    long leftMillis = writtenMillis + life.toMillis() - System.currentTimeMillis();
    await(over.completeOnTimeout(null, leftMillis + 10, TimeUnit.MILLISECONDS));

    try (Swarm a = start("a", data)) {
      SharedMap<String, String> sessions = a.map("sessions", String.class, String.class);
      await(sessions.put("renewed", "x"));
      assertEquals(Set.of("kept", "renewed"), sessions.asMap().keySet());
    }
  }

  /** Earlier releases accepted such data from peers and could not read it at the next start. */
  @Test
  void repairsInvalidDataOfEarlierReleases() throws Exception {
    Replica impossible = Replica.of("\uFFFD".repeat(200), 7);
    OverlayKey key = new OverlayKey(OverlayKind.ENTITY, "unit 1");
    OverlayKey large = new OverlayKey(OverlayKind.ENTITY, "unit 2");
    CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();
    Delta<OverlayKey, Value.Dictionary> first =
        Delta.of(store.put(impossible, 1, key, value("kept")));
    Delta<OverlayKey, Value.Dictionary> second =
        Delta.of(store.apply(first).put(impossible, 1, large, value("v".repeat(1 << 17))));
    JournalRecords records = new JournalRecords();
    try (Journal files =
        Journal.open(DirectoryStorage.at(directory), new Options(SyncPolicy.OS)).journal()) {
      for (Entry entry :
          List.of(
              new Changes(List.of(first)),
              new Changes(List.of(second)),
              new Voted(new Vote(1L << 62, "", 0)),
              new IncarnationChanged(Long.MAX_VALUE - 1))) {
        for (byte[] record : records.encode(entry)) {
          files.append(record);
        }
      }
    }
    for (int life = 0; life < 2; life++) {
      try (Swarm a = start("a", directory)) {
        assertEquals(value("kept"), a.overlay().snapshot().entity("unit 1"));
        assertNull(a.overlay().snapshot().entity("unit 2"));
        assertTrue(a.self().incarnation() < System.currentTimeMillis() * 1_000 + 10_000_000);
        await(a.overlay().updateEntity("unit 3", value("new")));
      }
    }
    assertTrue(Files.isDirectory(directory.resolve("before-repair-1")));
    assertTrue(Files.notExists(directory.resolve("before-repair-2")));
  }

  @Test
  void storesConcurrentWrites() throws Exception {
    Map<String, Value.Dictionary> entities = new LinkedHashMap<>();
    for (int i = 0; i < 3_000; i++) {
      entities.put("unit " + i, value("v" + i));
    }
    try (Swarm a = start("a", directory)) {
      await(a.overlay().updateEntities(entities));
    }
    try (Swarm a = start("a", directory)) {
      assertEquals(entities, a.overlay().snapshot().entities());
    }
  }

  @Test
  void storesWritesOfOtherNodes() throws Exception {
    try (Swarm a = start("a", directory.resolve("a"));
        Swarm b = start("b", directory.resolve("b"))) {
      await(a.overlay().updateEntity("before", value("v")));
      await(a.connect("b@127.0.0.1"));
      await(a.overlay().updateEntity("after", value("v")));
      await(b.overlay().updateEntity("own", value("v")));
      while (b.overlay().snapshot().entities().size() < 3) {
        Thread.onSpinWait();
      }
    }
    try (Swarm b = start("b", directory.resolve("b"))) {
      assertEquals(3, b.overlay().snapshot().entities().size());
    }
  }

  @Test
  void rejectsADirectoryThatAnotherNodeUses() {
    try (Swarm a = start("a", directory)) {
      SwarmException refused =
          assertThrows(SwarmException.class, () -> start("b", directory).close());

      assertTrue(refused.getMessage().contains(directory.toString()), refused::getMessage);
      assertTrue(a.overlay().snapshot().entities().isEmpty());
    }
    start("b", directory).close();
  }

  @Test
  void rejectsAFileAsDataDirectory() throws Exception {
    Path file = directory.resolve("file");
    Files.writeString(file, "content", StandardCharsets.UTF_8);

    SwarmException refused = assertThrows(SwarmException.class, () -> start("a", file).close());

    assertTrue(refused.getMessage().contains(file.toString()), refused::getMessage);
    assertEquals("content", Files.readString(file, StandardCharsets.UTF_8));
  }

  @Test
  void replicaRetentionDoesNotDiscardOldData() throws Exception {
    SwarmBuilder builder =
        Swarm.builder()
            .name("a@127.0.0.1")
            .cookie("secret")
            .epmdPort(epmdPort)
            .dataDirectory(directory)
            .replicaRetention(Duration.ofMillis(1));
    try (Swarm a = builder.start()) {
      await(a.overlay().updateEntity("unit", value("v")));
    }
    try (Swarm a = builder.start()) {
      assertEquals(Set.of("unit"), a.overlay().snapshot().entities().keySet());
    }
    try (Stream<Path> files = Files.list(directory)) {
      assertEquals(0, files.filter(file -> file.toString().contains(".stale-")).count());
    }
  }
}

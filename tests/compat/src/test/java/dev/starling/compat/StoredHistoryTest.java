package dev.starling.compat;

import static dev.starling.compat.StoredBuilds.STORED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.Cli;
import dev.starling.core.restricted.base.HistoryWait;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.disk.DiskJournal;
import dev.starling.swarm.internal.host.SetAside;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens the folders {@code rounds}, {@code aside}, {@code awaiting} and {@code ready} of {@code
 * write-stored-data.sh}, in which nodes remember their past.
 */
@Tag("slow")
class StoredHistoryTest {
  private static final Map<String, Integer> LIMITS = Map.of("speed", 80, "weight", 40);

  @TempDir private Path folder;

  static Stream<String> releases() throws IOException {
    return StoredBuilds.since(7);
  }

  static Stream<Arguments> endings() throws IOException {
    return StoredBuilds.with(releases(), "clean", "killed");
  }

  static Stream<Arguments> endingsWithNotedHistory() throws IOException {
    return StoredBuilds.with(StoredBuilds.since(8), "clean", "killed");
  }

  private static SwarmBuilder inFleet(SwarmBuilder node, String build, Path directory) {
    return node.swarmName("fleet")
        .rightsFile(STORED.resolve(build).resolve("fleet/rights"))
        .dataDirectory(directory);
  }

  private static SharedMap<String, String> jobs(Swarm node) {
    return node.map("jobs", String.class, String.class);
  }

  private static Map<String, Integer> limits(Swarm node) {
    return node.map("limits", String.class, Integer.class).asMap();
  }

  private static void connect(Swarm from, Swarm to) {
    from.connect(to.self().name()).toCompletableFuture().join();
  }

  /** Without the rounds, the leaf would doubt the removal of "early", too, and keep that job. */
  @ParameterizedTest
  @MethodSource("endings")
  void aLeafDoubtsOnlyTheKeysOfRoundsThatItsBaseLacks(String build, String ending)
      throws Exception {
    Path ofTruck = StoredBuilds.copy(build, "rounds/" + ending, folder);
    Path ofBase = StoredBuilds.copy(build, "rounds/base", folder);
    for (int start = 0; start < 2; start++) {
      try (Nodes nodes = new Nodes()) {
        Swarm base = nodes.start("b", it -> inFleet(it, build, ofBase)).swarm();
        Swarm truck = nodes.start("a", it -> inFleet(it, build, ofTruck).leaf(true)).swarm();
        if (start == 0) {
          assertEquals(Set.of("a/early", "a/late"), jobs(truck).asMap().keySet());
          assertEquals(Map.of("speed", 80, "lifted", 80), limits(base));
          assertTrue(jobs(base).remove("a/early").toCompletableFuture().join());
        }
        connect(truck, base);

        Nodes.await("the write", () -> base.set("seen", String.class).contains("unsent"));
        Nodes.await("the removal", () -> Map.of("a/late", "sent").equals(jobs(truck).asMap()));
        assertEquals(LIMITS, limits(truck));
      }
    }
  }

  /** A replica has neither the keys that the leaf may only read, nor its unsent removal. */
  @ParameterizedTest
  @MethodSource("endings")
  void aLeafGoesOnWithTheStoreThatItHasSetAside(String build, String ending) throws Exception {
    Path ofTruck = StoredBuilds.copy(build, "aside/" + ending, folder);
    Path ofBase = StoredBuilds.copy(build, "aside/base", folder);
    Map<String, String> merged = Map.of("a/late", "sent", "a/replica", "Größe ✓");
    for (int start = 0; start < 2; start++) {
      try (Nodes nodes = new Nodes()) {
        Swarm base = nodes.start("b", it -> inFleet(it, build, ofBase)).swarm();
        Swarm truck = nodes.start("a", it -> inFleet(it, build, ofTruck).leaf(true)).swarm();
        assertEquals(LIMITS, limits(truck));
        assertEquals(merged, jobs(truck).asMap());
        if (start == 0) {
          assertEquals(OptionalLong.of(3), truck.unsentWrites());
          assertEquals(Set.of("a/early", "a/late"), jobs(base).asMap().keySet());
        }
        connect(truck, base);

        Nodes.await("the confirmations", () -> truck.unsentWrites().orElseThrow() == 0);
        assertEquals(merged, jobs(base).asMap());
        assertEquals(Set.of("unsent"), base.set("seen", String.class).asSet());
        assertEquals(List.of(), SetAside.in(ofTruck));
      }
    }
  }

  @ParameterizedTest
  @MethodSource("endings")
  void aBaseGoesOnWaitingUntilItsBackupIsRestored(String build, String ending) throws Exception {
    Path ofBase = StoredBuilds.copy(build, "awaiting/" + ending, folder);
    Path ofTruck = StoredBuilds.copy(build, "awaiting/truck", folder);
    Map<String, String> all = Map.of("a/before", "sent", "a/meanwhile", "sent");
    for (int start = 0; start < 2; start++) {
      try (Nodes nodes = new Nodes()) {
        SwarmServer server = nodes.start("b", it -> inFleet(it, build, ofBase));
        Swarm base = server.swarm();
        Swarm truck = nodes.start("a", it -> inFleet(it, build, ofTruck).leaf(true)).swarm();
        connect(truck, base);

        Nodes.await("the wait", () -> awaitsHistory(server));
        assertEquals(Map.of("a/meanwhile", "sent"), jobs(base).asMap());
        assertEquals(all, jobs(truck).asMap());
        assertEquals(Map.of("speed", 80), limits(truck));
        if (start == 1) {
          String backup = STORED.resolve(build).resolve("awaiting/backup").toString();
          String[] restore = {"restore", backup, "--url", server.url().toString()};
          assertEquals(0, Cli.commandLine(Map.of(), restore).execute(restore));
          Nodes.await("the end of the wait", () -> !awaitsHistory(server));
          assertEquals(all, jobs(base).asMap());
          assertEquals(Map.of("speed", 80), limits(base));
        }
      }
    }
  }

  private static boolean awaitsHistory(SwarmServer base) throws Exception {
    return Nodes.get(base, "/api/v1/node").contains("history-awaited");
  }

  /** An empty directory would wait on any day. The script's clock began with the year 2090. */
  @ParameterizedTest
  @MethodSource("endings")
  void theDayOfThatWaitCountsFromItsStoredBeginning(String build, String ending) throws Exception {
    Path ofBase = StoredBuilds.copy(build, "awaiting/" + ending, folder);
    Instant began = Instant.parse("2090-01-01T00:00:00Z");
    try (DiskJournal journal = DiskJournal.open(ofBase, Fsync.OS, 1)) {
      var store = journal.recoveredState().store();
      long sameDay = began.plus(Duration.ofHours(9)).toEpochMilli();
      long later = began.plus(Duration.ofDays(2)).toEpochMilli();
      assertTrue(HistoryWait.mayWait(store, "b@127.0.0.1", sameDay));
      assertFalse(HistoryWait.mayWait(store, "b@127.0.0.1", later));
    }
  }

  /** By the third field of its note, it refuses backups before any leaf has returned. */
  @ParameterizedTest
  @MethodSource("endingsWithNotedHistory")
  void aBaseRemembersThatALeafHasShownItHistory(String build, String ending) throws Exception {
    Path ofBase = StoredBuilds.copy(build, "awaiting/" + ending, folder);
    try (DiskJournal journal = DiskJournal.open(ofBase, Fsync.OS, 1)) {
      long sameDay = Instant.parse("2090-01-01T09:00:00Z").toEpochMilli();
      var store = journal.recoveredState().store();
      assertTrue(HistoryWait.awaitsNotedHistory(store, "b@127.0.0.1", sameDay));
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aJoinOnlyNodeThatRanAloneResumesItsSwarm(String build) throws Exception {
    Path directory = StoredBuilds.copy(build, "ready/single", folder);
    for (int start = 0; start < 2; start++) {
      try (Nodes nodes = new Nodes()) {
        Swarm single = startJoinOnly(nodes, "a", directory);
        Nodes.await("readiness", () -> single.readiness().isReady());
      }
    }
  }

  /** The node a was killed, and b has stopped cleanly. */
  @ParameterizedTest
  @MethodSource("releases")
  void joinOnlyNodesThatHadPartnersResumeWhenTheyMeet(String build) throws Exception {
    Path ofA = StoredBuilds.copy(build, "ready/a", folder);
    Path ofB = StoredBuilds.copy(build, "ready/b", folder);
    for (int start = 0; start < 2; start++) {
      try (Nodes nodes = new Nodes()) {
        List<Swarm> both = List.of(startJoinOnly(nodes, "a", ofA), startJoinOnly(nodes, "b", ofB));
        for (Swarm node : both) {
          String reason = "it last ran with other nodes";
          Nodes.await("the reason", () -> node.readiness().toString().contains(reason));
        }
        connect(both.get(0), both.get(1));
        for (Swarm node : both) {
          Nodes.await("readiness", () -> node.readiness().isReady());
          assertEquals(
              Map.of("ACME", 1250), node.map("prices", String.class, Integer.class).asMap());
        }
      }
    }
  }

  private static Swarm startJoinOnly(Nodes nodes, String name, Path directory) {
    return nodes
        .start(name, it -> it.swarmName("production").joinOnly(true).dataDirectory(directory))
        .swarm();
  }
}

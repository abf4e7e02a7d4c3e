package dev.starling.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.Cli;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.disk.DiskJournal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens version 1 of the hidden entries of atomic calls, and of the reservation of locks. The
 * leader a was killed with an update of "taken" that only its disk has. Then b updated "kept", took
 * "taken", and was killed together with c.
 */
class StoredAtomicTest {
  private static final String RELEASED = "786907b1/atomic";
  private static final String WITH_PROPOSALS = "8d85f372/proposals";
  private static final Map<String, String> APPLIED = Map.of("kept", "applied", "open", "applied");

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"atomic-1", RELEASED})
  void theReservationOfTheLocksIsRead(String build) throws IOException {
    try (DiskJournal journal =
        DiskJournal.open(StoredBuilds.copy(build, "b", folder), Fsync.OS, 1)) {
      assertTrue(journal.recoveredState().locks().reserved() > 0);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\037t\037", "\037r\037", "\037vtokens\037taken"})
  void theReleasedFilesHaveTermsReceiptsAndAMarker(String id) throws IOException {
    StringBuilder content = new StringBuilder();
    try (Stream<Path> files = Files.list(StoredBuilds.STORED.resolve(RELEASED).resolve("b"))) {
      for (Path file : files.toList()) {
        content.append(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    assertTrue(content.toString().contains(id));
  }

  @ParameterizedTest
  @ValueSource(strings = {"atomic-1", RELEASED})
  @Tag("full")
  void aStoredMarkerVoidsTheLateWrite(String build) throws Exception {
    try (Nodes nodes = new Nodes()) {
      List<SharedMap<String, Integer>> maps = new ArrayList<>();
      for (String name : List.of("a", "b", "c")) {
        Swarm swarm = startVoter(nodes, build, name);
        maps.add(swarm.map("tokens", String.class, Integer.class));
      }
      assertEquals(Map.of("kept", 1, "taken", 2), maps.get(0).entries());
      nodes.connectAll();

      assertEquals(3, maps.get(0).update("kept", Duration.ofMinutes(1), old -> old.orElse(0) + 1));
      assertEquals(Optional.empty(), maps.get(0).getLatest("taken"));
      Nodes.await(
          "equal copies",
          () -> maps.stream().allMatch(map -> map.entries().equals(Map.of("kept", 3))));
    }
  }

  @Test
  @Tag("full")
  void callsFailUntilTheCrashedLeaderIsBack() throws Exception {
    try (Nodes nodes = new Nodes()) {
      Swarm b = startVoter(nodes, RELEASED, "b");
      Swarm c = startVoter(nodes, RELEASED, "c");
      nodes.connectAll();
      SharedMap<String, Integer> tokens = c.map("tokens", String.class, Integer.class);

      String refusal =
          assertThrows(
                  LockException.class, () -> tokens.update("kept", Duration.ofMinutes(1), _ -> 0))
              .toString();
      assertTrue(
          refusal.endsWith("Start a@127.0.0.1 with its data directory, or wait for 60 min"),
          refusal);
      assertTrue(
          Stream.concat(b.problems().stream(), c.problems().stream())
              .anyMatch(problem -> refusal.endsWith(problem.text())));
      assertEquals(Map.of("kept", 2), tokens.entries());

      Swarm a = startVoter(nodes, RELEASED, "a");
      nodes.connectAll();
      assertEquals(Optional.empty(), tokens.getLatest("taken"));
      a.sync();
      assertEquals(Map.of("kept", 2), a.map("tokens", String.class, Integer.class).entries());
      assertEquals(
          Map.of("b", "of b", "c", "of c"), a.map("claims", String.class, String.class).entries());
    }
  }

  /** The leader of 0.12 has ended with a proposal that it and one further voter have. */
  @Test
  @Tag("full")
  void aProposalOfTheReleaseIsAdoptedAndItsOwnedEntryEndsWithTheLease() throws Exception {
    try (Nodes nodes = new Nodes()) {
      List<Swarm> voters = new ArrayList<>();
      for (String name : List.of("a", "b", "c")) {
        voters.add(startVoter(nodes, WITH_PROPOSALS, name));
        assertEquals(APPLIED, texts(voters.getLast(), "tokens").entries());
      }
      nodes.connectAll();

      Map<String, String> adopted = Map.of("kept", "applied", "open", "proposed");
      Nodes.await(
          "the adoption",
          () -> voters.stream().allMatch(it -> texts(it, "tokens").entries().equals(adopted)));
      SharedMap<String, String> services = texts(voters.getFirst(), "services");
      assertEquals(Optional.of("Größe ✓"), services.getLatest("web"));
      Swarm a = voters.getFirst();
      Token token = a.locks().toCompletableFuture().join().getFirst().token();
      assertTrue(a.lock("session").forceRelease(token).toCompletableFuture().join());
      Nodes.await("the end of the owned entry", () -> services.entries().isEmpty());
    }
  }

  @Test
  @Tag("slow")
  void aBackupOfFormat3IsRestoredWithoutTheEntryOfAnUnknownLease() throws Exception {
    Path backup = StoredBuilds.STORED.resolve(WITH_PROPOSALS).resolve("backup");
    String text = Files.readString(backup);
    assertTrue(text.contains("\"backup\":3") && text.contains("\"owner\":"), text);
    try (Nodes nodes = new Nodes()) {
      SwarmServer node = nodes.start("new", it -> it.quorum(Quorum.ONE));
      String[] restore = {"restore", backup.toString(), "--url", node.url().toString()};

      assertEquals(0, Cli.commandLine(Map.of(), restore).execute(restore));
      assertEquals(APPLIED, texts(node.swarm(), "tokens").entries());
      assertEquals(Map.of(), texts(node.swarm(), "services").entries());
    }
  }

  private Swarm startVoter(Nodes nodes, String build, String name) throws IOException {
    Path directory = StoredBuilds.copy(build, name, folder);
    return nodes
        .start(name, it -> it.dataDirectory(directory).quorum(Quorum.majorityOf(3)))
        .swarm();
  }

  private static SharedMap<String, String> texts(Swarm swarm, String map) {
    return swarm.map(map, String.class, String.class);
  }

  /** Each voter has lost its power with a confirmed proposal, before the applied delta. */
  @Test
  @Tag("full")
  void aStoredProposalIsHiddenUntilALeaderAdoptsIt() throws Exception {
    try (Nodes nodes = new Nodes()) {
      List<SharedMap<String, String>> maps = new ArrayList<>();
      for (String name : List.of("a", "b", "c")) {
        Swarm swarm = startVoter(nodes, "atomic-2", name);
        maps.add(swarm.map("tokens", String.class, String.class));
        assertEquals(Map.of("kept", "applied", "taken", "old"), maps.getLast().entries());
      }
      nodes.connectAll();

      Map<String, String> adopted = Map.of("kept", "applied", "taken", "x".repeat(1_200));
      Nodes.await("the adoption", () -> maps.stream().allMatch(it -> it.entries().equals(adopted)));
    }
  }

  @Test
  @Tag("slow")
  void aBackupWithAnOpenTermRestoresTheConfirmedValues() throws Exception {
    try (Nodes nodes = new Nodes()) {
      SwarmServer node = nodes.start("new", it -> it.quorum(Quorum.ONE));
      String backup = StoredBuilds.STORED.resolve(RELEASED).resolve("backup").toString();
      String[] restore = {"restore", backup, "--url", node.url().toString()};

      assertEquals(0, Cli.commandLine(Map.of(), restore).execute(restore));
      SharedMap<String, Integer> tokens = node.swarm().map("tokens", String.class, Integer.class);
      assertEquals(Map.of("kept", 2), tokens.entries());
      assertEquals(Optional.of(2), tokens.take("kept"));
    }
  }
}

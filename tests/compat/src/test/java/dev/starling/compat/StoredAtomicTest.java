package dev.starling.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.disk.DiskJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens version 1 of the hidden entries of atomic calls, and of the reservation of locks. The
 * leader a was killed with an update of "taken" that only its disk has. Then b updated "kept", took
 * "taken", and was killed together with c.
 */
class StoredAtomicTest {
  @Test
  void theReservationOfTheLocksIsRead(@TempDir Path folder) throws IOException {
    try (DiskJournal journal =
        DiskJournal.open(StoredBuilds.copy("atomic-1", "b", folder), Fsync.OS, 1)) {
      assertTrue(journal.recoveredState().locks().reserved() > 0);
    }
  }

  @Test
  @Tag("full")
  void aStoredMarkerVoidsTheLateWrite(@TempDir Path folder) throws Exception {
    try (Nodes nodes = new Nodes()) {
      List<SharedMap<String, Integer>> maps = new ArrayList<>();
      for (String name : List.of("a", "b", "c")) {
        Path directory = StoredBuilds.copy("atomic-1", name, folder);
        Map<String, String> hosts = Map.of("hosts", "a@127.0.0.1,b@127.0.0.1,c@127.0.0.1");
        Swarm swarm =
            nodes
                .start(
                    name,
                    it ->
                        it.dataDirectory(directory)
                            .quorum(Quorum.majorityOf(3))
                            .discovery("epmd", hosts))
                .swarm();
        maps.add(swarm.map("tokens", String.class, Integer.class));
        if (name.equals("a")) {
          assertEquals(Map.of("kept", 1, "taken", 2), maps.get(0).entries());
        }
      }

      assertEquals(3, maps.get(0).update("kept", Duration.ofMinutes(1), old -> old.orElse(0) + 1));
      assertEquals(Optional.empty(), maps.get(0).getLatest("taken"));
      Nodes.await(
          "equal copies",
          () -> maps.stream().allMatch(map -> map.entries().equals(Map.of("kept", 3))));
    }
  }
}

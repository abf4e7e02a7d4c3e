package dev.starling.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.OverlaySnapshot;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.internal.disk.DiskJournal;
import dev.starling.swarm.internal.host.SetAside;
import dev.starling.testkit.VirtualSwarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens version 1 of the note of a gap. A base has one record of a truck's first start and a
 * position of its second, but lacks 50 further records of the first.
 */
class StoredGapTest {
  @Test
  void aNoteThatWasSetAsideIsNoValueToRestore(@TempDir Path folder) throws IOException {
    Files.move(
        StoredBuilds.copy("gap-1", "base/snapshot-2", folder),
        folder.resolve("snapshot-2.superseded-1"));
    assertEquals(2, SetAside.in(folder).get(0).values().size());
  }

  @Test
  void aStoredNoteIsHiddenAndPreventsTheRetirement(@TempDir Path folder) throws IOException {
    VirtualSwarm swarm = new VirtualSwarm(1);
    swarm.add("base");
    swarm.configure(
        "base",
        it -> it.forgetAfter(Duration.ofSeconds(10)).replicaRetention(Duration.ofSeconds(160)));
    swarm.start("base");
    var overlay = swarm.node("base").overlay();
    try (DiskJournal journal =
        DiskJournal.open(StoredBuilds.copy("gap-1", "base", folder), Fsync.OS, 1)) {
      overlay
          .raw()
          .merge(new OverlaySnapshot(journal.recoveredState().store()))
          .toCompletableFuture()
          .join();
    }
    swarm.advance(Duration.ofMinutes(20));
    assertEquals(Map.of(), overlay.snapshot().annotations());
    assertEquals(Map.of(), overlay.snapshot().vector().retired());
    assertEquals(2, overlay.snapshot().size());
  }
}

package dev.starling.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.SharedKind;
import dev.starling.core.port.StateJournal;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.internal.disk.DiskJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens version 1 of the records of guarded writes. A holder has written three keys, of which a
 * release and an acknowledgement have confirmed two. Then its process was killed.
 */
class StoredGuardsTest {
  @Test
  void onlyTheLastWriteIsUnconfirmed(@TempDir Path folder) throws IOException {
    try (DiskJournal journal =
        DiskJournal.open(StoredBuilds.copy("guarded-1", "holder", folder), Fsync.OS, 1)) {
      StateJournal.Image kept = journal.recoveredState();
      var open = new SharedKey(SharedKind.MAP, "stock", "open").toOverlayKey();
      assertEquals(3, kept.store().size());
      assertEquals(Set.of(kept.store().writes(open).getFirst().dot()), kept.unconfirmed().keySet());
    }
  }
}

package dev.starling.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Token;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.internal.disk.DiskJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens version 1 of the note that a lease has lost its entries. A lone node has restarted, and has
 * removed the entry of a lease of its earlier term.
 */
class StoredDisownedTest {
  @Test
  void theNoteIsFoundByTheTokenOfItsLease(@TempDir Path folder) throws IOException {
    try (DiskJournal journal =
        DiskJournal.open(StoredBuilds.copy("disowned-1", "a", folder), Fsync.OS, 1)) {
      var key = AtomicEntries.disownedKey(new Token(1_799_552_230_696L, 1, "a@127.0.0.1"));
      assertEquals(
          Value.map(Map.of("disowned", Value.list(Value.of(1)))),
          journal.recoveredState().store().get(key));
    }
  }
}

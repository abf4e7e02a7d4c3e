package dev.starling.swarm.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.port.StateJournal;
import dev.starling.swarm.Fsync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnsyncedEntriesTest {
  @TempDir Path directory;

  @Test
  void entryReachesTheFileAtOnceButCountsAsStoredOnlyAfterASync() throws IOException {
    AtomicInteger results = new AtomicInteger();
    try (DiskJournal journal = DiskJournal.open(directory, Fsync.ALWAYS, 1)) {
      journal.start(input -> results.incrementAndGet());
      long before = bytes();

      journal.addUnsynced(1, new StateJournal.IncarnationChanged(2));
      journal.drain();
      assertTrue(bytes() > before);
      assertEquals(0, results.get());

      journal.sync(1);
      journal.drain();
      assertEquals(1, results.get());
    }
  }

  private long bytes() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }
}

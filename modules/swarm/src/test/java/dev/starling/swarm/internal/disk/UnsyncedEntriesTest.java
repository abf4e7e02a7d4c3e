package dev.starling.swarm.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.port.StateJournal;
import dev.starling.swarm.Fsync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnsyncedEntriesTest {
  @TempDir Path directory;

  @Test
  void entryReachesTheFileAtOnceButCountsAsStoredOnlyAfterASync()
      throws IOException, InterruptedException {
    Semaphore results = new Semaphore(0);
    try (DiskJournal journal = DiskJournal.open(directory, Fsync.ALWAYS, 1)) {
      journal.start(input -> results.release());
      long before = bytes();

      journal.addUnsynced(1, new StateJournal.IncarnationChanged(2));
      journal.drain();
      assertTrue(bytes() > before);
      assertEquals(0, results.availablePermits());

      journal.sync(1);
      assertTrue(results.tryAcquire(1, TimeUnit.MINUTES));
    }
  }

  private long bytes() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }
}

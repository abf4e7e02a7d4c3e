package dev.starling.swarm.internal.outbox;

import dev.starling.journal.Storage;
import dev.starling.journal.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/**
 * A file that only takes up space. Delivering needs to write, so an outbox that had filled its disk
 * could never become empty again. New messages are accepted only while this file has its size.
 */
final class Reserve {
  private static final String NAME = "reserve";
  private static final int WRITE_BYTES = 1 << 18;

  private final Storage storage;
  private final int stepBytes;

  Reserve(Storage storage, int stepBytes) {
    this.storage = storage;
    this.stepBytes = stepBytes;
  }

  /** Gives the file about a size. If that fails, it takes no more space than before. */
  void hold(long bytes) throws IOException {
    long wanted = (bytes / stepBytes + 2) * stepBytes;
    long before = storage.size(NAME);
    if (before >= wanted && before <= 2 * wanted) {
      return;
    }
    try (StorageFile file =
        storage.open(NAME, before < 0 ? Storage.Mode.CREATE : Storage.Mode.APPEND)) {
      try {
        if (before > wanted) {
          file.truncate(wanted);
        }
        while (file.size() < wanted) {
          byte[] filler = new byte[(int) Math.min(wanted - file.size(), WRITE_BYTES)];
          // Some file systems store zeros in no space.
          new SplittableRandom(file.size()).nextBytes(filler);
          file.write(ByteBuffer.wrap(filler));
        }
      } catch (IOException e) {
        file.truncate(Math.max(before, 0));
        throw e;
      }
    }
  }

  void release() throws IOException {
    storage.delete(NAME);
  }
}

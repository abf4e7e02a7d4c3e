package dev.starling.swarm.internal.outbox;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.journal.Storage;
import dev.starling.journal.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * A second copy of each cancel, in a file of its own. If damage took a cancel from the journal and
 * left its message, the order would be carried out. A snapshot of the index has both in one record,
 * and makes the copies needless. The outbox also works without this file, so it ignores failures.
 */
final class CancelCopies {
  private static final String NAME = "canceled";
  private static final int RECORD_BYTES = 20;
  private static final int ENTRY_BYTES = RECORD_BYTES + Integer.BYTES;

  private final Storage storage;

  CancelCopies(Storage storage) {
    this.storage = storage;
  }

  /** Copies the cancels among changes that are durable in the journal. */
  void add(List<? extends Change> changes) {
    List<byte[]> records =
        changes.stream()
            .filter(
                each -> each instanceof Change.Status status && status.state() == State.CANCELED)
            .map(ChangeFormat::encode)
            .toList();
    if (records.isEmpty()) {
      return;
    }
    ByteBuffer entries = ByteBuffer.allocate(records.size() * ENTRY_BYTES);
    records.forEach(record -> entries.put(record).putInt(BodyFiles.checksum(record)));
    try {
      append(entries.flip());
    } catch (IOException e) {
      // A cancel must work on a full disk, since it frees space.
    }
  }

  private void append(ByteBuffer entries) throws IOException {
    long size = storage.size(NAME);
    try (StorageFile file =
        storage.open(NAME, size < 0 ? Storage.Mode.CREATE : Storage.Mode.APPEND)) {
      if (size % ENTRY_BYTES > 0) {
        file.truncate(size - size % ENTRY_BYTES);
      }
      while (entries.hasRemaining()) {
        file.write(entries);
      }
      file.force();
    }
    if (size <= 0) {
      storage.syncDirectory();
    }
  }

  /** Passes on the copies that are intact. */
  void forEach(Consumer<Change.Status> reader) {
    try (StorageFile file = storage.open(NAME, Storage.Mode.READ)) {
      ByteBuffer entry = ByteBuffer.allocate(ENTRY_BYTES);
      byte[] record = new byte[RECORD_BYTES];
      for (long at = 0; file.read(entry.clear(), at) == ENTRY_BYTES; at += ENTRY_BYTES) {
        entry.flip().get(record);
        if (entry.getInt() == BodyFiles.checksum(record)
            && ChangeFormat.decode(record) instanceof Change.Status status) {
          reader.accept(status);
        }
      }
    } catch (IOException e) {
      // Usually there is no such file.
    }
  }

  void clear() {
    try {
      if (storage.size(NAME) >= 0) {
        storage.delete(NAME);
      }
    } catch (IOException e) {
      // A copy has no effect once its message has ended.
    }
  }
}

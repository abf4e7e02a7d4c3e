package dev.starling.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The way from one generation to the next. At each step that a crash may follow, exactly one
 * generation has both a snapshot under its name and a log; until {@link #commit} it is the old one.
 */
final class NewGeneration {
  private final Storage storage;
  private final FileName snapshot;
  private final FileName logName;

  /**
   * Whether this is a further attempt in a directory without a snapshot. An empty log that a power
   * cut left there alone would look as if its snapshot had been lost. So its name is on the disk
   * only while that of the temporary snapshot is.
   */
  private final boolean guardsLog;

  private @Nullable RecordWriter log;
  private long snapshotBytes;
  private boolean inDoubt;

  NewGeneration(Storage storage, long generation, boolean hasSnapshot) throws JournalException {
    this.storage = storage;
    this.guardsLog = !hasSnapshot && generation > 1;
    this.snapshot = FileName.of(FileKind.SNAPSHOT, generation).checked(storage);
    this.logName = FileName.of(FileKind.LOG, generation);
  }

  RecordWriter log() {
    if (log == null) {
      throw new IllegalStateException("not prepared");
    }
    return log;
  }

  long snapshotBytes() {
    return snapshotBytes;
  }

  /**
   * Returns whether {@link #commit} failed in such a way that a restart may find either generation.
   */
  boolean isInDoubt() {
    return inDoubt;
  }

  /**
   * Writes both files, the snapshot under a temporary name. Deletes them if it fails.
   *
   * @param buffer serves the snapshot, and then stays with the log
   */
  void prepare(Records records, ByteBuffer buffer) throws JournalException {
    FileName at = snapshot.temporary();
    boolean done = false;
    try {
      writeSnapshot(records, buffer);
      if (guardsLog) {
        storage.syncDirectory();
      }
      at = logName;
      log = RecordWriter.create(storage, logName, logName, buffer);
      log.force();
      at = snapshot;
      // Must precede the rename; otherwise the rename could be durable and the log not.
      storage.syncDirectory();
      done = true;
    } catch (IOException e) {
      throw JournalException.of(storage, at.toString(), "cannot be written", e);
    } finally {
      if (!done) {
        discard();
      }
    }
  }

  private void writeSnapshot(Records records, ByteBuffer buffer) throws IOException {
    try (RecordWriter writer =
        RecordWriter.create(storage, snapshot, snapshot.temporary(), buffer)) {
      records.forEach(writer::add);
      writer.end();
      writer.force();
      snapshotBytes = writer.bytes();
    }
  }

  private void discard() {
    RecordWriter.closeQuietly(log);
    if (guardsLog) {
      deleteLogFirst(storage, snapshot.generation());
    } else {
      deleteIfPossible(snapshot.temporary());
      deleteIfPossible(logName);
    }
  }

  /** Deletes an unfinished generation in the order that {@link #guardsLog} needs. */
  static void deleteLogFirst(Storage storage, long generation) {
    try {
      storage.delete(FileName.of(FileKind.LOG, generation).toString());
      storage.syncDirectory();
      storage.delete(FileName.of(FileKind.SNAPSHOT, generation).temporary().toString());
    } catch (IOException e) {
      // The next checkpoint or recovery deletes the rest.
    }
  }

  /** Renames the snapshot to its final name, which makes the new generation current. */
  void commit() throws JournalException {
    inDoubt = true;
    try {
      storage.rename(snapshot.temporary().toString(), snapshot.toString());
      storage.syncDirectory();
      inDoubt = false;
    } catch (IOException e) {
      inDoubt = !isStillTemporary();
      if (inDoubt) {
        RecordWriter.closeQuietly(log);
      } else {
        discard();
      }
      throw JournalException.of(
          storage, snapshot.toString(), "cannot be renamed to its final name", e);
    }
  }

  private boolean isStillTemporary() {
    try {
      return storage.list().contains(snapshot.temporary().toString());
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Deletes older generations. Files that cannot be deleted are ignored, and deleted by the next
   * checkpoint or recovery. A missing file that somebody has put back stays, since it may be the
   * only copy of its records.
   */
  void deleteOlder() {
    try {
      List<FileName> names =
          storage.list().stream().flatMap(each -> Stream.ofNullable(FileName.parse(each))).toList();
      for (FileName name : names) {
        if (!name.isSetAside()
            && name.generation() < snapshot.generation()
            && Recovery.last(names, name, Recovery.DAMAGED) == null) {
          deleteIfPossible(name);
        }
      }
    } catch (IOException e) {
      // Ignored, see above.
    }
  }

  private void deleteIfPossible(FileName name) {
    try {
      storage.delete(name.toString());
    } catch (IOException e) {
      // Ignored, see above.
    }
  }
}

package dev.starling.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An append-only log of byte records with checkpoints. Once {@link #sync} has returned, all
 * appended records are durable: {@link #open} returns them in order, whatever happens to the
 * process or the power. Records appended after the last sync may be lost; those that remain are the
 * first ones, without a gap.
 *
 * <p><b>Algorithm.</b> The journal is kept as numbered generations, each a snapshot and a log.
 * Appended records go to the log. {@link #checkpoint} writes a snapshot of the caller's state under
 * a temporary name and creates an empty log, syncs both, renames the snapshot to its final name,
 * and only then deletes the older generation. The rename is the commit point.
 *
 * <p><b>Invariant.</b> At any moment, the newest generation whose snapshot has its final name holds
 * every durable record, or the state that the caller gave in its place. A crash before the rename
 * leaves the old generation; a crash after it leaves the new one, which is equivalent.
 *
 * <p><b>Failures.</b> After a failed write or sync, nothing more is written to that log. The
 * operating system may mark pages that it failed to write as clean, so a repeated sync could report
 * success for lost data. A successful checkpoint writes everything anew and makes the journal
 * usable again.
 *
 * <p>Not thread-safe. All methods may block on the disk. The calling thread must not be
 * interrupted, because Java closes a file whose writer is interrupted. The journal reads no clock
 * and no random source and starts no thread, so that a simulator can run it on its own {@link
 * Storage}.
 *
 * <p>Sources: A. D. Birrell et al., A Simple and Efficient Implementation for Small Databases, 1987
 * (checkpoint and log); T. S. Pillai et al., All File Systems Are Not Created Equal, 2014 (what a
 * rename needs to be durable); A. Rebello et al., Can Applications Recover from fsync Failures?,
 * 2020.
 */
public final class Journal implements AutoCloseable {
  /** Maximum size of a record, in bytes. */
  public static final int MAX_RECORD_BYTES = 16 << 20;

  private final Storage storage;
  private final SyncPolicy fsync;
  private Storage.Lock lock;
  private long nextGeneration;
  private long snapshotBytes;
  private @Nullable RecordWriter log;

  /** The buffer of the previous log, for the next generation. */
  private @Nullable ByteBuffer spareBuffer;

  private @Nullable JournalException broken;
  private boolean closed;

  private Journal(Storage storage, Options options, Storage.Lock lock) {
    this.storage = storage;
    this.fsync = options.fsync();
    this.lock = lock;
  }

  /**
   * Locks the directory, reads all records, and sets damaged files aside. If the journal was not
   * closed cleanly, writes the records found to a new generation, so that all of them are durable.
   *
   * <p>If the disk has no space for that, the records are returned nevertheless, but the journal is
   * unusable until a {@link #checkpoint} succeeds. Until then, only records that were synced before
   * are certain to be durable.
   *
   * @throws JournalException if the directory is in use, cannot be read or written, or was written
   *     by a later release
   */
  public static OpenedJournal open(Storage storage, Options options) throws JournalException {
    List<byte[]> records = new ArrayList<>();
    OpenedJournal opened = open(storage, options, records::add, () -> {});
    return new OpenedJournal(opened.journal(), records, opened.report());
  }

  /**
   * Same as {@link #open(Storage, Options)}, but passes the records to {@code reader} one at a
   * time, so that a journal of any size can be opened. The list of records in the result is empty.
   *
   * <p>If {@code reader} throws, the journal is closed and keeps all its records. If this method
   * throws, the records that were passed so far must be discarded.
   *
   * @param check runs after the last record. If it throws, the journal is closed without beginning
   *     a new generation
   */
  public static OpenedJournal open(
      Storage storage, Options options, Consumer<byte[]> reader, Runnable check)
      throws JournalException {
    return locked(
        storage,
        options,
        journal -> new OpenedJournal(journal, List.of(), journal.recover(reader, check)));
  }

  /**
   * Opens a journal whose records are of use without those before them. Unlike {@link #open}, it
   * continues behind damage and behind a few unreadable sectors. It passes on records and gaps in
   * their order. A last write that a crash has cut short is no gap.
   *
   * <p>After a gap, the snapshot and the log are set aside, and the journal is unusable until the
   * caller writes its repaired state with a {@link #checkpoint}. Until then, each call of this
   * method finds the same records and gaps. If the only gap {@linkplain Gap#endsLog ends the log},
   * the files are kept only until that happens again.
   *
   * @throws JournalException as {@link #open} does
   */
  public static Journal salvage(
      Storage storage, Options options, Consumer<byte[]> reader, Consumer<Gap> gaps)
      throws JournalException {
    return locked(
        storage,
        options,
        journal -> {
          Salvage salvage = new Salvage(storage);
          if (salvage.read(reader, gaps)) {
            journal.giveUp(salvage);
          } else {
            journal.recover(null, () -> {});
          }
          return journal;
        });
  }

  private interface Opening<T> {
    T run(Journal journal) throws IOException;
  }

  private static <T> T locked(Storage storage, Options options, Opening<T> opening)
      throws JournalException {
    Storage.Lock lock;
    try {
      lock = storage.lock();
    } catch (IOException e) {
      throw JournalException.of(storage, "", "cannot be used", e);
    }
    Journal journal = new Journal(storage, options, lock);
    boolean done = false;
    try {
      T result = opening.run(journal);
      done = true;
      return result;
    } catch (JournalException e) {
      throw e;
    } catch (IOException e) {
      throw JournalException.of(storage, "", "cannot be read", e);
    } finally {
      if (!done) {
        journal.closeAfterFailure();
      }
    }
  }

  private RecoveryReport recover(@Nullable Consumer<byte[]> reader, Runnable check)
      throws IOException {
    Recovery recovery = new Recovery(storage);
    log = recovery.run();
    snapshotBytes = recovery.snapshotBytes();
    nextGeneration = recovery.nextGeneration();
    if (reader != null) {
      recovery.records().forEach(reader::accept);
    }
    check.run();
    if (log == null) {
      begin(recovery.records());
    }
    return recovery.report();
  }

  private void giveUp(Salvage salvage) throws JournalException {
    Recovery recovery = new Recovery(storage);
    recovery.giveUp(salvage.files(), salvage.reason());
    nextGeneration = recovery.nextGeneration();
    broken = new JournalException(JournalException.Reason.IO, storage.path(""), "is damaged", null);
  }

  private void closeAfterFailure() {
    try {
      close();
    } catch (JournalException e) {
      // The caller reports the first failure. The next recovery finds a log without an end mark.
    }
  }

  private void begin(Records records) throws JournalException {
    try {
      replaceBy(records);
    } catch (JournalException e) {
      if (e.reason() != JournalException.Reason.FULL) {
        throw e;
      }
      broken = e;
    }
  }

  /**
   * Appends a record. It is durable after the next {@link #sync}.
   *
   * @throws IllegalArgumentException if the record is longer than {@link #MAX_RECORD_BYTES}
   * @throws JournalException if the record cannot be written; the journal is then unusable until a
   *     {@link #checkpoint} succeeds
   */
  public void append(byte[] record) throws JournalException {
    RecordWriter target = usable();
    try {
      target.add(record);
    } catch (IOException e) {
      throw fail(target, e);
    }
  }

  /**
   * Makes all appended records durable, as far as the {@link SyncPolicy} demands. Also fails if
   * somebody has deleted, moved or replaced the log, so callers can use it to check this.
   *
   * @throws JournalException if that failed. Records appended since the last sync may or may not be
   *     durable, and the journal is unusable until a {@link #checkpoint} succeeds
   */
  public void sync() throws JournalException {
    RecordWriter target = usable();
    try {
      if (fsync == SyncPolicy.ALWAYS) {
        target.force();
      } else {
        target.flushWithoutForce();
      }
      target.checkName(storage);
    } catch (IOException e) {
      throw fail(target, e);
    }
  }

  /**
   * Passes all appended records to the operating system, without waiting for the disk. They then
   * survive the death of the process and a later failed write, but not a power failure or a disk
   * that fails to sync.
   *
   * @throws JournalException as {@link #sync} does
   */
  public void flush() throws JournalException {
    RecordWriter target = usable();
    try {
      target.flush();
      target.checkName(storage);
      target.keepFlushed();
    } catch (IOException e) {
      throw fail(target, e);
    }
  }

  private RecordWriter usable() throws JournalException {
    if (closed) {
      throw new IllegalStateException("the journal is closed");
    }
    if (log == null) {
      JournalException why = Objects.requireNonNull(broken);
      throw new JournalException(
          why.reason(),
          why.path(),
          "unusable until a checkpoint succeeds, because of an earlier failure: "
              + why.getMessage(),
          why);
    }
    return log;
  }

  private JournalException fail(RecordWriter target, IOException cause) {
    JournalException failure =
        JournalException.of(storage, target.name().toString(), "cannot be written", cause);
    target.abandon();
    log = null;
    broken = failure;
    return failure;
  }

  /**
   * Replaces all records appended so far, synced or not, by equivalent ones. When this method
   * returns, exactly these records are durable.
   *
   * <p>If it fails, the journal normally stays as it was, and remains usable if it was usable. The
   * exception is a failure of the last step, in which the new generation replaces the old one. It
   * is then unknown which generation a restart would find. Both hold all durable records, and the
   * journal is unusable until another checkpoint succeeds.
   *
   * <p>If the directory was deleted since {@link #open}, it is created again. If it now contains
   * the files of another journal, they are not touched, and this method fails.
   *
   * @throws IllegalArgumentException if a record is longer than {@link #MAX_RECORD_BYTES}
   * @throws JournalException if the new generation cannot be written
   */
  public void checkpoint(Iterable<byte[]> records) throws JournalException {
    replaceBy(Records.of(records));
  }

  private void replaceBy(Records records) throws JournalException {
    if (closed) {
      throw new IllegalStateException("the journal is closed");
    }
    if (!lock.isHeld()) {
      lockAgain();
    }
    long next = nextGeneration++;
    NewGeneration generation = new NewGeneration(storage, next, snapshotBytes > 0);
    try {
      generation.prepare(records, spareBuffer == null ? RecordWriter.newBuffer() : spareBuffer);
    } catch (JournalException e) {
      broken = log == null ? e : null;
      throw e;
    }
    try {
      generation.commit();
    } catch (JournalException e) {
      if (generation.isInDoubt()) {
        RecordWriter old = log;
        if (old != null) {
          old.abandon();
        }
        log = null;
      }
      broken = log == null ? e : null;
      throw e;
    }
    RecordWriter.closeQuietly(log);
    spareBuffer = log == null ? null : log.buffer();
    log = generation.log();
    broken = null;
    snapshotBytes = generation.snapshotBytes();
    generation.deleteOlder();
  }

  private void lockAgain() throws JournalException {
    boolean hasOwnFiles = log != null && hasName(log);
    // First, because POSIX releases a lock when the process closes any descriptor of the file.
    RecordWriter.closeQuietly(lock);
    try {
      lock = storage.lock();
      if (!hasOwnFiles && storage.list().stream().anyMatch(Journal::isLive)) {
        throw new JournalException(
            JournalException.Reason.IO,
            storage.path(""),
            "was replaced while it was in use; restart to use the data that it contains now, or"
                + " move them away. Both can lose writes or stored messages, so put the original"
                + " files back instead if you have them, while the process is stopped",
            null);
      }
    } catch (IOException e) {
      RecordWriter.closeQuietly(lock);
      JournalException failure = JournalException.of(storage, "", "cannot be used", e);
      if (log != null) {
        log.abandon();
        log = null;
      }
      broken = failure;
      throw failure;
    }
  }

  private boolean hasName(RecordWriter writer) {
    try {
      writer.checkName(storage);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean isLive(String file) {
    FileName name = FileName.parse(file);
    return name != null && name.isLive();
  }

  /**
   * Writes records to a separate file that {@link #open} ignores; {@link SetAsideFile} reads it.
   * Does not change the journal, even if it fails.
   *
   * @return the name of the file
   */
  public String writeAside(Iterable<byte[]> records) throws JournalException {
    FileName name = FileName.of(FileKind.SNAPSHOT, nextGeneration++).checked(storage);
    FileName aside = name.setAside("superseded", 1);
    try {
      try (RecordWriter writer =
          RecordWriter.create(storage, name, aside.temporary(), RecordWriter.newBuffer())) {
        for (byte[] record : records) {
          writer.add(record);
        }
        writer.end();
        writer.force();
      }
      storage.rename(aside.temporary().toString(), aside.toString());
      storage.syncDirectory();
    } catch (IOException e) {
      deleteIfPossible(aside.temporary());
      throw JournalException.of(storage, aside.toString(), "cannot be written", e);
    }
    return aside.toString();
  }

  private void deleteIfPossible(FileName name) {
    try {
      storage.delete(name.toString());
    } catch (IOException e) {
      // The next checkpoint or recovery deletes it.
    }
  }

  /**
   * Returns whether records can be appended. After a failure, a successful checkpoint makes an open
   * journal usable again.
   */
  public boolean isUsable() {
    return !closed && log != null;
  }

  /**
   * Returns the size of the log in bytes, records that are not synced included; 0 while the journal
   * is unusable.
   */
  public long logBytes() {
    return log == null ? 0 : log.bytes();
  }

  /** Returns the size of the current snapshot in bytes. */
  public long snapshotBytes() {
    return snapshotBytes;
  }

  /**
   * Syncs all records, writes an end mark to the log and unlocks the directory. Has no effect if
   * the journal is closed.
   *
   * @throws JournalException if the records or the end mark cannot be written; the directory is
   *     unlocked nevertheless
   */
  @Override
  public void close() throws JournalException {
    if (closed) {
      return;
    }
    closed = true;
    try {
      if (log != null) {
        end(log);
      }
    } finally {
      RecordWriter.closeQuietly(lock);
    }
  }

  private void end(RecordWriter target) throws JournalException {
    try {
      target.end();
      target.force();
    } catch (IOException e) {
      throw fail(target, e);
    }
    RecordWriter.closeQuietly(target);
  }
}

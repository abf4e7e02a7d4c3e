package dev.starling.swarm.internal.outbox;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.journal.Journal;
import dev.starling.journal.JournalException;
import dev.starling.journal.Options;
import dev.starling.journal.Storage;
import dev.starling.swarm.internal.outbox.Change.Place;
import dev.starling.swarm.internal.outbox.Change.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The directory of an outbox. Used by one thread, and all methods may block on the disk. */
final class OutboxFiles {
  /** A file of bodies has the size of so many steps of the reserve. */
  private static final int RESERVE_STEPS = 64;

  /** Writing so many bytes twice wears a card less than a sync does. */
  private static final int COPIED_ROUND_BYTES = 8 << 10;

  /** Copies stay in the heap until their messages end. */
  private static final int MAX_COPIED_BYTES = 256 << 10;

  /** A start reads the whole log, so it grows beyond this only beside a large snapshot. */
  private static final int LOG_BYTES = 1 << 20;

  /**
   * What a start has missed in the journal.
   *
   * @param records how many were lost at least
   * @param isCut whether only the end of the log was unreadable
   */
  record Loss(long records, boolean isCut) {}

  private final Storage storage;
  private final Index index;
  private final CancelCopies cancels;
  private final BodyFiles bodies;
  private final Reserve reserve;
  private final OutcomeLimit outcomeLimit;

  /** Null until the directory is needed. Most nodes never use an outbox. */
  private @Nullable Journal journal;

  /**
   * Whether the journal may differ from the index: it was damaged, or may have a refused message,
   * which a repeat with its key would double.
   */
  private boolean unfinished;

  /** The size of the snapshot at the start. After a crash, it has all records of the last log. */
  private long inheritedBytes;

  OutboxFiles(Storage storage, Index index) {
    this.storage = storage;
    this.index = index;
    this.outcomeLimit = new OutcomeLimit(storage);
    this.cancels = new CancelCopies(storage);
    this.bodies = new BodyFiles(storage, index::fileBytes);
    this.reserve = new Reserve(storage, index.fileBytes() / RESERVE_STEPS);
  }

  /**
   * Reads the journal into the index.
   *
   * @throws IllegalArgumentException if a later release has written it
   */
  Loss open() throws IOException {
    Replay replay = new Replay(index);
    boolean hadSnapshot = hasSnapshot();
    journal = Journal.salvage(storage, Options.DEFAULT, replay::add, replay::skip);
    inheritedBytes = journal.snapshotBytes();
    cancels.forEach(replay::addCopy);
    cancels.add(replay.uncopiedCancels());
    bodies.open(index.liveBytes().keySet());
    if (!hadSnapshot && !bodies.isEmpty()) {
      // Bodies are written only beside a journal. Without this, they would be deleted untold.
      replay.noteMissingJournal();
    }
    long lostRecords = replay.finish();
    index.keepLoadedOutcomes(outcomeLimit.read());
    unfinished = lostRecords > 0;
    if (replay.isCut()) {
      bodies.preserveNewest(replay.namedBytes());
    } else if (lostRecords > 0) {
      bodies.preserveBeyond(replay.namedBytes());
    }
    return new Loss(lostRecords, replay.isCut());
  }

  /** Returns whether there is a snapshot that is in use. */
  private boolean hasSnapshot() {
    try {
      return storage.list().stream().anyMatch(name -> name.matches("snapshot-\\d+"));
    } catch (IOException e) {
      return true; // The journal creates the directory, or says what is wrong with it.
    }
  }

  /** Until this is true, files that were set aside may be the only journal. */
  boolean isUsable() {
    return journal != null && journal.isUsable();
  }

  /** Keeps the file of a damaged body. */
  void preserve(Row row) {
    bodies.preserve(row.place().file());
  }

  /** Returns whether this or an earlier start has set files aside. */
  boolean hasDamagedFiles() throws IOException {
    return storage.list().stream().anyMatch(name -> name.contains(".damaged"));
  }

  /** Returns the journal, after a repair if a write has failed. */
  private Journal usable() throws IOException {
    if (journal == null) {
      open();
    }
    Journal open = Objects.requireNonNull(journal);
    if (!open.isUsable() || unfinished) {
      reserve.release();
      checkpoint(open);
      unfinished = false;
    }
    return open;
  }

  private void checkpoint(Journal open) throws IOException {
    open.checkpoint(index.snapshot());
    inheritedBytes = 0;
    cancels.clear();
  }

  /** Makes changes durable, and then visible. */
  void write(List<? extends Change> changes) throws IOException {
    try {
      append(changes);
    } catch (IOException e) {
      append(changes); // The repair may be all that it takes.
    }
    cancels.add(changes);
    changes.forEach(index::apply);
  }

  private void append(List<? extends Change> changes) throws IOException {
    Journal open = usable();
    unfinished = true;
    for (Change change : changes) {
      open.append(ChangeFormat.encode(change));
    }
    open.sync(); // Also without changes, since it notices a deleted directory.
    unfinished = false;
  }

  /**
   * Writes bodies, if space is left for a snapshot and for all outcomes. They are durable once
   * their places are.
   *
   * @param leaving whether they will probably be delivered in a moment
   */
  List<Place> writeBodies(List<byte[]> all, boolean leaving) throws IOException {
    long bytes = 0;
    for (byte[] body : all) {
      bytes += body.length;
    }
    boolean copies =
        leaving
            && bytes <= COPIED_ROUND_BYTES
            && index.copiedBytes() + bytes <= Math.min(MAX_COPIED_BYTES, index.fileBytes() / 4);
    usable();
    try {
      reserve.hold(3 * (index.snapshotBytes(all.size()) + (copies ? bytes : 0)));
      return bodies.write(all, copies);
    } catch (IOException e) {
      bodies.close();
      throw e;
    }
  }

  Map<Place, byte[]> readBodies(List<Row> rows) throws IOException {
    return bodies.read(rows.stream().map(Row::place).toList());
  }

  /** Returns the bodies that can be read, and leaves out the others. */
  Map<Place, byte[]> salvageBodies(List<Row> rows) {
    Map<Place, byte[]> readable = new HashMap<>();
    for (Row row : rows) {
      try {
        readable.putAll(readBodies(List.of(row)));
      } catch (IOException e) {
        // The caller reports it as damaged.
      }
    }
    return readable;
  }

  /** Frees some of the space of messages that have ended. */
  void tidy() throws IOException {
    Journal open = usable();
    outcomeLimit.update(index.keptOutcomes(), index.maxOutcomes());
    bodies.keepOnly(index.liveBytes().keySet());
    if (inheritedBytes + open.logBytes()
        > Math.max(Math.min(LOG_BYTES, index.fileBytes()), 2 * index.snapshotBytes(0))) {
      checkpoint(open);
    }
    Optional<Long> wasteful = bodies.wasteful(index.liveBytes());
    if (wasteful.isPresent()) {
      move(index.pendingIn(wasteful.get()));
      bodies.keepOnly(index.liveBytes().keySet());
    }
  }

  /** A damaged body gets no place, so that its message ends when it is due. */
  private void move(List<Row> rows) throws IOException {
    Map<Place, byte[]> read = readBodies(rows);
    rows.stream().filter(row -> !read.containsKey(row.place())).forEach(this::preserve);
    Iterator<Place> places =
        writeBodies(
                rows.stream().map(Row::place).filter(read::containsKey).map(read::get).toList(),
                false)
            .iterator();
    List<Row> moved = new ArrayList<>();
    for (Row row : rows) {
      Place place = read.containsKey(row.place()) ? places.next() : Place.NONE;
      moved.add(new Row(row.letter(), State.PENDING, row.mayHaveArrived(), place, row.key()));
    }
    write(moved);
  }

  /** Returns the cause of a failure, for users. */
  String describe(IOException failure) {
    return failure instanceof JournalException
        ? String.valueOf(failure.getMessage())
        : storage.path("") + ": " + failure;
  }

  void close() throws IOException {
    try (bodies) {
      bodies.sync(); // Earlier releases do not read the copies.
    } finally {
      if (journal != null) {
        journal.close();
      }
    }
  }
}

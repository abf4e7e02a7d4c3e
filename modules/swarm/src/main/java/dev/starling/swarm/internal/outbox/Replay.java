package dev.starling.swarm.internal.outbox;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.OutboxStore.ClockMark;
import dev.starling.journal.Gap;
import dev.starling.swarm.internal.outbox.Change.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads a journal into the index, and makes up for the records that damage has taken. */
final class Replay {
  private final Index index;

  /** For each file of bodies, the bytes that belong to a record. */
  private final Map<Long, Long> namedBytes = new HashMap<>();

  private final Set<Change.Status> uncopiedCancels = new LinkedHashSet<>();
  private final List<Gap> gaps = new ArrayList<>();
  private long lostRecords;

  /** A lost record may have said of the pending messages up to this position that they left. */
  private long doubtedPosition;

  Replay(Index index) {
    this.index = index;
  }

  void add(byte[] record) {
    Change change = ChangeFormat.decode(record);
    if (change instanceof Row row) {
      namedBytes.merge(row.place().file(), (long) row.place().length(), Long::sum);
    } else if (change instanceof Change.Status status && status.state() == State.CANCELED) {
      uncopiedCancels.add(status);
    }
    index.apply(change);
  }

  void skip(Gap gap) {
    gaps.add(gap);
    if (gap.records() > 0) {
      lose(gap.records());
    }
  }

  /** The directory has bodies but no snapshot. That is a loss, unless gaps have explained it. */
  void noteMissingJournal() {
    if (gaps.isEmpty()) {
      lose(1);
    }
  }

  /** Returns whether the end of the log is unreadable, and nothing else. */
  boolean isCut() {
    return !gaps.isEmpty() && gaps.stream().allMatch(Gap::endsLog);
  }

  private void lose(int records) {
    lostRecords += records;
    doubtedPosition = index.lastPendingPosition();
  }

  void addCopy(Change.Status cancel) {
    uncopiedCancels.remove(cancel);
    Row row = index.find(cancel.id());
    if (row != null && row.state() == State.PENDING) {
      index.apply(cancel);
      if (lostRecords == 0) {
        lose(1); // The log has become shorter, which only the copy shows.
      }
    }
  }

  /** Completes the index, and returns how many records were lost at least. */
  long finish() {
    if (lostRecords == 0) {
      return 0;
    }
    for (Row row : index.pendingUpTo(doubtedPosition)) {
      index.apply(new Change.Status(row.letter().id(), State.PENDING, true));
    }
    index.oldest(Integer.MAX_VALUE).stream()
        .map(Row::letter)
        .filter(letter -> !index.hasClock(letter.id().series()))
        .toList()
        .forEach(letter -> index.apply(clockAtAcceptance(letter)));
    index.countLost(lostRecords);
    return lostRecords;
  }

  private static Change clockAtAcceptance(Letter letter) {
    long ageMillis = letter.deadlineMillis() - letter.lifetimeMillis();
    return new Change.Clock(
        new ClockMark(letter.id().series(), ageMillis, letter.acceptedAtMillis()));
  }

  /** Returns the cancels of an earlier release, and those whose copy is lost. */
  List<Change> uncopiedCancels() {
    return List.copyOf(uncopiedCancels);
  }

  Map<Long, Long> namedBytes() {
    return namedBytes;
  }
}

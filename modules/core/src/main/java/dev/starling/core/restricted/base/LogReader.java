package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.restricted.base.ChangeLog.Change;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The place of one leaf in the logs of its regions.
 *
 * <p>A turn has the changes that the logs held when it began: first the removals, then the values.
 * On a slow link, turns wait for each other. Were they merged, a removal would overtake the values
 * that replace it, and a corrected order would fall behind a later import. The logs share their
 * numbers, so a leaf's own keys stay in order with those that all leaves read. The reader takes
 * only a few changes at a time, so its memory does not grow with an import.
 */
final class LogReader {
  /** Beyond this, the last waiting turn takes all further changes. */
  static final int MAX_WAITING_TURNS = 128;

  private enum Phase {
    /** All changes of the last turn are taken from the logs. */
    BETWEEN_TURNS,
    REMOVALS,
    VALUES
  }

  final String node;

  private final ChangeLogs all;
  private final List<ChangeLog> logs;
  private final long id;

  /** The keys of which this leaf alone needs the value; null until there is one. */
  private @Nullable ChangeLog owed;

  /** The changes that are taken and not sent, in the order of their timestamps. */
  private Queue<Change> taken = new ArrayDeque<>(0);

  private final EarlyValues sentEarly;

  private Phase phase = Phase.BETWEEN_TURNS;

  /** The rest of the turn has the changes after {@code position} and up to {@code end}. */
  private long position;

  private long end;

  /** The ends of the turns that follow the present one. */
  private final Deque<Long> waiting = new ArrayDeque<>(0);

  /** How far the present phase has come. */
  private long cursor;

  private boolean hasMissed;

  /** Begins after the changes that the logs hold now. */
  LogReader(String node, ChangeLogs all, List<ChangeLog> logs) {
    this.node = node;
    this.all = all;
    this.logs = new ArrayList<>(logs);
    this.sentEarly = new EarlyValues(all);
    this.id = all.nextNumber();
    this.position = id;
    this.end = id;
    logs.forEach(log -> log.hold(id));
  }

  void close() {
    setIdle(false);
    sentEarly.close();
    for (ChangeLog log : logs) {
      log.handleTurnsEnded(openTurns());
      log.release(position);
    }
  }

  private int openTurns() {
    return waiting.size() + (phase == Phase.BETWEEN_TURNS ? 0 : 1);
  }

  /** Returns the number after which changes belong to no turn yet. */
  long lastEnd() {
    return waiting.isEmpty() ? end : waiting.getLast();
  }

  /** Returns whether a log has dropped changes before this reader has taken them. */
  boolean hasMissed() {
    return hasMissed;
  }

  boolean isInTurn() {
    return phase != Phase.BETWEEN_TURNS || !taken.isEmpty() || !waiting.isEmpty();
  }

  boolean hasNews() {
    for (ChangeLog log : logs) {
      if (log.hasChangesAfter(lastEnd())) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the changes that belong to no turn yet may include a transaction. */
  boolean hasAtomicNews() {
    for (ChangeLog log : logs) {
      if (log.hasAtomicAfter(lastEnd())) {
        return true;
      }
    }
    return false;
  }

  /** An idle reader is found through {@link ChangeLog#nextToWake}. */
  void setIdle(boolean isIdle) {
    for (ChangeLog log : logs) {
      log.setIdle(this, isIdle);
    }
  }

  /** The leaf needs a key although it may not have changed, because its own write has lost. */
  void owe(OverlayKey key, long stamp, long lastStamp) {
    if (owed == null) {
      owed = new ChangeLog(all);
      owed.hold(position);
      owed.handleTurnsBegun(openTurns(), lastEnd());
      logs.add(owed);
    }
    owed.append(key, stamp, lastStamp);
  }

  /** The leaf has the present value of a key, because it has written it. */
  void handleKnown(OverlayKey key) {
    taken.removeIf(change -> change.key.equals(key));
    for (ChangeLog log : logs) {
      Change change = log.latest(key);
      if (change != null) {
        change.author = id;
      }
    }
  }

  void beginTurn(Slice slice) {
    boolean isFull = waiting.size() == MAX_WAITING_TURNS;
    for (ChangeLog log : logs) {
      log.handleTurnsBegun(isFull ? 0 : 1, all.lastNumber());
    }
    if (isFull) {
      waiting.removeLast();
    }
    if (isInTurn()) {
      waiting.add(all.lastNumber());
    } else {
      enterTurn(all.lastNumber(), slice);
    }
  }

  private void enterTurn(long nextEnd, Slice slice) {
    end = nextEnd;
    cursor = position;
    phase = Phase.VALUES;
    for (ChangeLog log : logs) {
      phase = log.hasRemovalsAfter(position) ? Phase.REMOVALS : phase;
    }
    take(slice);
  }

  /**
   * Passes changes of this turn to a receiver, each as its key and the timestamp for a removal,
   * until that returns false. It may pass none, although the turn goes on.
   *
   * @param sendsLatest false if the receiver sends the values with which the last turn began
   */
  void poll(Slice slice, boolean sendsLatest, BiPredicate<OverlayKey, Long> receiver) {
    boolean goesOn = pass(sendsLatest, receiver);
    if (goesOn && phase != Phase.BETWEEN_TURNS) {
      take(slice);
      goesOn = pass(sendsLatest, receiver);
    }
    while (goesOn && phase == Phase.BETWEEN_TURNS && !waiting.isEmpty()) {
      slice.spend(1);
      enterTurn(waiting.remove(), slice);
      goesOn = pass(sendsLatest, receiver) && slice.hasRoom();
    }
  }

  /** Returns whether the receiver has room for more. */
  private boolean pass(boolean sendsLatest, BiPredicate<OverlayKey, Long> receiver) {
    for (Change change = taken.poll(); change != null; change = taken.poll()) {
      Change latest = change.log.hasChangesAfter(end) ? change.log.latest(change.key) : null;
      long lastStamp = change.lastStamp;
      if (sendsLatest && latest != null && latest.number > end) {
        lastStamp = Math.max(lastStamp, latest.lastStamp);
        if (!sentEarly.note(latest)) {
          mergeWaitingTurns();
        }
      }
      if (!receiver.test(change.key, lastStamp)) {
        return false;
      }
    }
    return true;
  }

  /** A turn sends each key once, so without a note the key is sent again only once. */
  private void mergeWaitingTurns() {
    for (; waiting.size() > 1; waiting.removeFirst()) {
      logs.forEach(log -> log.handleTurnsEnded(1));
    }
  }

  private void take(Slice slice) {
    List<Change> found = new ArrayList<>();
    if (phase == Phase.REMOVALS && collect(found, slice)) {
      phase = Phase.VALUES;
      cursor = position;
    }
    if (phase == Phase.VALUES) {
      moveToCursor(collect(found, slice));
    }
    found.sort(Comparator.comparingLong(change -> change.stamp));
    taken = new ArrayDeque<>(owed == null ? found : onePerKey(found));
  }

  /** Adds the next changes of this phase, and returns whether they are its last. */
  private boolean collect(List<Change> found, Slice slice) {
    List<Change> next = new ArrayList<>();
    long upTo = end;
    for (ChangeLog log : logs) {
      hasMissed |= log.hasDroppedAfter(position);
      Iterator<Change> changes = log.between(cursor, upTo).iterator();
      for (int i = 0; i < Slice.SHARE && changes.hasNext(); i++) {
        next.add(changes.next());
      }
      if (changes.hasNext() || next.size() > Slice.SHARE) {
        next.sort(Comparator.comparingLong(change -> change.number));
        next.subList(Slice.SHARE, next.size()).clear();
        upTo = next.get(Slice.SHARE - 1).number;
      }
    }
    next.sort(Comparator.comparingLong(change -> change.number));
    for (Change change : next) {
      if (change.isRemoval() == (phase == Phase.REMOVALS) && isNeeded(change)) {
        found.add(change);
      }
      if (phase == Phase.VALUES) {
        sentEarly.forget(change);
      }
    }
    slice.spend(next.size() / 4);
    cursor = upTo;
    return cursor == end;
  }

  private boolean isNeeded(Change change) {
    return change.nextNumber > end && change.author != id && !sentEarly.covers(change);
  }

  /** An owed key is mostly in the log of its region, too. */
  private static Collection<Change> onePerKey(List<Change> changes) {
    Map<OverlayKey, Change> byKey = new LinkedHashMap<>();
    changes.forEach(
        change -> byKey.merge(change.key, change, (a, b) -> a.lastStamp < b.lastStamp ? b : a));
    return byKey.values();
  }

  private void moveToCursor(boolean endsTurn) {
    for (ChangeLog log : logs) {
      log.handleTurnsEnded(endsTurn ? 1 : 0);
      log.hold(cursor);
      log.release(position);
    }
    position = cursor;
    phase = endsTurn ? Phase.BETWEEN_TURNS : phase;
  }
}

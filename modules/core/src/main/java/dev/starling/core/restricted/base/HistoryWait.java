package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.restricted.Notes;
import dev.starling.core.time.SwarmTime;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the data of a base have begun empty so recently that older data may still arrive.
 *
 * <p>A base must run before a backup can be restored through it, and it may start minutes before
 * its partner. If it declared the leaves' history gone meanwhile, they would erase what they may
 * only read, and send back keys that were removed long ago.
 *
 * <p>A replicated note says when the data began, and the earliest time counts. So the wait survives
 * restarts, and ends when older data are merged. Two bases that have both lost their disks keep
 * waiting after they have met.
 */
public final class HistoryWait {
  private static final long WAIT_MILLIS = Duration.ofDays(1).toMillis();

  /** A version vector can be long, so it is not read for each leaf. */
  private static final long SCAN_MILLIS = 1_000;

  /** Stands for a beginning before that of any leaf's history. */
  private static final long LONG_AGO = 1;

  public static final OverlayKey KEY = Notes.BEGAN.key();

  /** The value of {@link #KEY} that ends the wait on all bases. */
  public static final Value.Dictionary ENDED = Objects.requireNonNull(note(LONG_AGO, 0).value());

  /** When the oldest known writer has started. A partner of an earlier release has no note. */
  private long oldestWriterMillis = Long.MAX_VALUE;

  private @Nullable Long scannedMillis;

  HistoryWait() {}

  private static Item note(long beganMillis, long stamp) {
    return Notes.item(KEY, stamp, List.of(Value.of(beganMillis)));
  }

  /** Returns when the data of a store began; {@code nowMillis} if they have no earlier time. */
  long beganMillis(CausalStore<OverlayKey, Value.Dictionary> store, long nowMillis) {
    long noted = noted(store, nowMillis);
    if (isYoung(noted, nowMillis)
        && (scannedMillis == null || Math.abs(nowMillis - scannedMillis) >= SCAN_MILLIS)) {
      scannedMillis = nowMillis;
      oldestWriterMillis = earliest(starts(store.vector()), nowMillis);
    }
    return earliest(LongStream.of(noted, oldestWriterMillis), nowMillis);
  }

  private static long noted(CausalStore<OverlayKey, Value.Dictionary> store, long nowMillis) {
    return earliest(
        store.writes(KEY).stream().mapToLong(note -> Notes.number(Notes.fields(note.value()), 0)),
        nowMillis);
  }

  private static LongStream starts(VersionVector vector) {
    return Stream.concat(
            vector.toMap().keySet().stream().map(Replica::incarnation),
            vector.retired().values().stream())
        .mapToLong(micros -> micros / 1_000)
        .filter(millis -> millis > LONG_AGO);
  }

  /** A time from before the clock was set would make the data look decades old. */
  private static long earliest(LongStream times, long nowMillis) {
    return times
        .filter(millis ->
            millis == LONG_AGO
                || SwarmTime.isDate(millis)
                || (millis > 0 && !SwarmTime.isDate(nowMillis)))
        .reduce(Math.max(LONG_AGO + 1, nowMillis), Math::min);
  }

  static boolean isYoung(long beganMillis, long nowMillis) {
    return beganMillis != LONG_AGO && nowMillis - beganMillis < WAIT_MILLIS;
  }

  /** Returns whether a base would wait for a leaf with older data. */
  public static boolean mayWait(
      CausalStore<OverlayKey, Value.Dictionary> store, String base, long nowMillis) {
    return isYoung(new HistoryWait().beganMillis(store, nowMillis), nowMillis)
        || EmptyStart.lasts(store, EmptyStart.noted(store, Notes.EMPTY.key(base)), nowMillis);
  }

  /** Returns whether a leaf has shown a base older history, perhaps before a restart. */
  public static boolean hasNotedHistory(
      CausalStore<OverlayKey, Value.Dictionary> store, String base) {
    return EmptyStart.notedHistory(store, Notes.EMPTY.key(base)) != 0;
  }

  /** Returns whether that history may still arrive. */
  public static boolean awaitsNotedHistory(
      CausalStore<OverlayKey, Value.Dictionary> store, String base, long nowMillis) {
    long ofLeafMillis = EmptyStart.notedHistory(store, Notes.EMPTY.key(base));
    return ofLeafMillis != 0 && new HistoryWait().awaits(store, nowMillis, ofLeafMillis);
  }

  /**
   * Returns the note to write; null if the store has it.
   *
   * @param joins whether to replace the notes of several bases by one
   */
  @Nullable Item update(
      CausalStore<OverlayKey, Value.Dictionary> store, long nowMillis, long stamp, boolean joins) {
    long began = beganMillis(store, nowMillis);
    Value.Dictionary value = note(began, stamp).value();
    var writes = store.writes(KEY);
    // The timestamp of an end tells which empty starts it has followed, so a join keeps it.
    OptionalLong noted =
        writes.stream().filter(write -> write.value().equals(value)).mapToLong(Write::stamp).max();
    return noted.isPresent() && (writes.size() == 1 || !joins)
        ? null
        : note(began, noted.orElse(stamp));
  }

  /**
   * Returns whether the history of a leaf may still arrive.
   *
   * @param ofLeafMillis when the data that have fed the leaf began; 0 if that is unknown
   */
  boolean awaits(
      CausalStore<OverlayKey, Value.Dictionary> store, long nowMillis, long ofLeafMillis) {
    long began = beganMillis(store, nowMillis);
    boolean isClockBehind = ofLeafMillis > nowMillis && !SwarmTime.agree(ofLeafMillis, nowMillis);
    return isYoung(began, nowMillis) && (ofLeafMillis < began || isClockBehind);
  }
}

package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.port.Now;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.Notes;
import dev.starling.core.time.SwarmTime;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.VersionVector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps a base that has started empty waiting, although a full leaf has brought older data.
 *
 * <p>For {@link HistoryWait}, any older data end the wait. But a full leaf may have been parked for
 * days, and lack much that a partner or a backup will bring. So each base has a note of its own
 * empty start, and takes an earlier time only from an ordinary member whose data it has.
 */
final class EmptyStart {
  private static final long NONE = 0;

  /** A partner that has started empty has this long to write its note. */
  private static final long NOTE_NANOS = Duration.ofSeconds(15).toNanos();

  private final FeedParts parts;
  private final OverlayKey key;

  /** Since when this base has the data of each partner. */
  private final Map<String, Long> partnerNanos = new HashMap<>();

  /** When this base and its partners started empty; {@link #NONE} if nothing is awaited. */
  private long sinceMillis;

  private boolean hasMetFullLeaf;

  /** When the history began that a restricted leaf has shown; {@link #NONE} if none has. */
  private long historyMillis;

  /** Whether data from before all empty starts were there when the first full leaf came. */
  private boolean hasOlderData;

  /** Whether partners must be told of this start, even if no restricted leaf connects. */
  private boolean owesNote;

  /** Call this before the node has any data of others. */
  EmptyStart(FeedParts parts) {
    this.parts = parts;
    this.key = Notes.EMPTY.key(parts.self());
    boolean isEmpty = parts.store().vector().equals(VersionVector.EMPTY);
    this.owesNote =
        isEmpty
            && parts.durability().hasJournal()
            && !parts.peers().isLeaf()
            && parts.peers().hasRestricted();
    this.sinceMillis =
        isEmpty ? parts.writes().self().incarnation() / 1_000 : noted(parts.store(), key);
    this.hasMetFullLeaf = hasMetFullLeaf(key);
    this.historyMillis = notedHistory(parts.store(), key);
  }

  /** Returns the time in a note; {@link #NONE} if there is no such note. */
  static long noted(CausalStore<OverlayKey, Value.Dictionary> store, OverlayKey note) {
    return Notes.number(Notes.fields(store.get(note)), 0);
  }

  private boolean hasMetFullLeaf(OverlayKey note) {
    return Notes.number(Notes.fields(parts.store().get(note)), 1) != 0;
  }

  static long notedHistory(CausalStore<OverlayKey, Value.Dictionary> store, OverlayKey note) {
    return Notes.number(Notes.fields(store.get(note)), 2);
  }

  /**
   * The note keeps this, so that a base still refuses backups after a restart among parked leaves.
   */
  void handleHistoryAwaited(long beganMillis) {
    historyMillis = beganMillis;
  }

  /** An old copy can bring the end of an earlier wait, so only a later end counts. */
  static boolean lasts(
      CausalStore<OverlayKey, Value.Dictionary> store, long sinceMillis, long nowMillis) {
    return sinceMillis != NONE
        && HistoryWait.isYoung(sinceMillis, nowMillis)
        && (sinceMillis <= nowMillis || SwarmTime.agree(sinceMillis, nowMillis))
        && store.writes(HistoryWait.KEY).stream()
            .noneMatch(note ->
                note.value().equals(HistoryWait.ENDED)
                    && HybridClock.millisOf(note.stamp()) >= sinceMillis);
  }

  boolean owesNote() {
    return owesNote;
  }

  /** A full leaf has connected. That matters only if no older data have come before it. */
  void handleFullLeaf(Now now) {
    if (sinceMillis == NONE || hasMetFullLeaf || hasOlderData || !parts.peers().hasRestricted()) {
      return;
    }
    var store = parts.store();
    long[] earliestMillis = {sinceMillis};
    store.forEachKey(note -> {
      if (Notes.EMPTY.includes(note)) {
        earliestMillis[0] = Math.min(earliestMillis[0], noted(store, note));
      }
    });
    hasOlderData =
        new HistoryWait().beganMillis(store, parts.writes().clockMillis(now)) < earliestMillis[0];
    hasMetFullLeaf = !hasOlderData;
    owesNote |= hasMetFullLeaf && parts.durability().hasJournal();
  }

  /** This base has the data of these ordinary members. Call this periodically. */
  void handlePartners(Now now, Set<String> nodes) {
    partnerNanos.keySet().retainAll(nodes);
    if (sinceMillis == NONE) {
      return;
    }
    for (String node : nodes) {
      OverlayKey note = Notes.EMPTY.key(node);
      hasMetFullLeaf |= hasMetFullLeaf(note);
      if (now.nanos() - partnerNanos.computeIfAbsent(node, none -> now.nanos()) >= NOTE_NANOS) {
        sinceMillis = Math.min(sinceMillis, noted(parts.store(), note));
      }
    }
  }

  /** Returns the time before which this base may lack history; 0 if there is none. */
  long awaitsBeforeMillis(Now now) {
    return hasMetFullLeaf && lasts(parts.store(), sinceMillis, parts.writes().clockMillis(now))
        ? sinceMillis
        : NONE;
  }

  /** Brings the note up to date. Call this periodically, while the node may write. */
  void store(Now now) {
    owesNote = false;
    long nowMillis = parts.writes().clockMillis(now);
    if (!lasts(parts.store(), sinceMillis, nowMillis)) {
      sinceMillis = NONE;
    }
    if (sinceMillis != noted(parts.store(), key)
        || (sinceMillis != NONE
            && (hasMetFullLeaf != hasMetFullLeaf(key)
                || historyMillis != notedHistory(parts.store(), key)))) {
      long stamp = HybridClock.stamp(nowMillis, 0);
      List<Value> fields =
          new ArrayList<>(List.of(Value.of(sinceMillis), Value.of(hasMetFullLeaf ? 1 : 0)));
      if (historyMillis != NONE) {
        fields.add(Value.of(historyMillis));
      }
      Item note = sinceMillis == NONE ? Item.removal(key, stamp) : Notes.item(key, stamp, fields);
      parts.writes().write(now, note, false, WriteCallback.IGNORED);
    }
  }
}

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
import java.util.List;

/**
 * Keeps a base that has started empty waiting, although a full leaf has brought older data.
 *
 * <p>For {@link HistoryWait}, any older data end the wait. But a full leaf may have been parked for
 * days, and lack much that a partner or a backup will bring. So each base has a note of its own
 * empty start, and takes an earlier time only from an ordinary member whose data it has.
 */
final class EmptyStart {
  private static final long NONE = 0;

  private final FeedParts parts;
  private final OverlayKey key;

  /** When this base and its partners started empty; {@link #NONE} if nothing is awaited. */
  private long sinceMillis;

  private boolean hasMetFullLeaf;

  /** Call this before the node has any data of others. */
  EmptyStart(FeedParts parts) {
    this.parts = parts;
    this.key = Notes.EMPTY.key(parts.self());
    this.sinceMillis =
        parts.store().vector().equals(VersionVector.EMPTY)
            ? parts.writes().self().incarnation() / 1_000
            : noted(parts.store(), key);
    this.hasMetFullLeaf = hasMetFullLeaf(key);
  }

  /** Returns the time in a note; {@link #NONE} if there is no such note. */
  static long noted(CausalStore<OverlayKey, Value.Dictionary> store, OverlayKey note) {
    return Notes.number(Notes.fields(store.get(note)), 0);
  }

  private boolean hasMetFullLeaf(OverlayKey note) {
    return Notes.number(Notes.fields(parts.store().get(note)), 1) != 0;
  }

  /** An old copy can bring the end of an earlier wait, so only a later end counts. */
  static boolean lasts(
      CausalStore<OverlayKey, Value.Dictionary> store, long sinceMillis, long nowMillis) {
    return sinceMillis != NONE
        && HistoryWait.isYoung(sinceMillis, nowMillis)
        && (sinceMillis <= nowMillis || SwarmTime.agree(sinceMillis, nowMillis))
        && store.writes(HistoryWait.KEY).stream()
            .noneMatch(
                note ->
                    note.value().equals(HistoryWait.ENDED)
                        && HybridClock.millisOf(note.stamp()) >= sinceMillis);
  }

  void handleFullLeaf() {
    hasMetFullLeaf = true;
  }

  /**
   * This base has the data of an ordinary member.
   *
   * @param isSettled whether the member has had time to write its own note
   */
  void handlePartner(String node, boolean isSettled) {
    if (sinceMillis != NONE) {
      OverlayKey note = Notes.EMPTY.key(node);
      hasMetFullLeaf |= hasMetFullLeaf(note);
      if (isSettled) {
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
    long nowMillis = parts.writes().clockMillis(now);
    if (!lasts(parts.store(), sinceMillis, nowMillis)) {
      sinceMillis = NONE;
    }
    if (sinceMillis != noted(parts.store(), key)
        || (sinceMillis != NONE && hasMetFullLeaf != hasMetFullLeaf(key))) {
      long stamp = HybridClock.stamp(nowMillis, 0);
      List<Value> fields = List.of(Value.of(sinceMillis), Value.of(hasMetFullLeaf ? 1 : 0));
      Item note = sinceMillis == NONE ? Item.removal(key, stamp) : Notes.item(key, stamp, fields);
      parts.writes().write(now, note, false, WriteCallback.IGNORED);
    }
  }
}

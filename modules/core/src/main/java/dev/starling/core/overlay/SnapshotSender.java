package dev.starling.core.overlay;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.port.Now;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.VersionVector;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends a snapshot of the store to one member, in ranges. */
final class SnapshotSender {
  /** Maximum number of unacknowledged ranges. */
  static final int WINDOW = 8;

  final long exchange;
  private final CausalStore<OverlayKey, Value.Dictionary> store;
  private final VersionVector known;
  private final int maxBytes;

  /** The first hashes of the unacknowledged ranges. */
  private final Queue<Integer> unacknowledged = new ArrayDeque<>();

  private @Nullable SyncPeer session;
  private long pulledNanos;
  private int next;
  private boolean allSent;

  /**
   * Starts a transfer.
   *
   * @param known the vector of the receiver; values of writes that it has seen are left out
   */
  SnapshotSender(
      long exchange,
      CausalStore<OverlayKey, Value.Dictionary> store,
      VersionVector known,
      int maxBytes) {
    this.exchange = exchange;
    this.store = store;
    this.known = known;
    this.maxBytes = maxBytes;
  }

  VersionVector vector() {
    return store.vector();
  }

  /** Returns whether the receiver is disconnected. It may come back. */
  boolean isIdle() {
    return session == null;
  }

  void handleDisconnected() {
    session = null;
  }

  /**
   * Returns whether a request belongs to an earlier transfer, while this one is already running on
   * the same connection.
   */
  boolean isOutdated(SyncPeer by, long asked) {
    return session == by && asked != 0 && asked != exchange;
  }

  /** Returns the nanoseconds since the receiver requested ranges. */
  long idleNanos(Now now) {
    return now.nanos() - pulledNanos;
  }

  /** The receiver has everything below {@code missing}. Sends the next ranges. */
  void pulled(Now now, SyncPeer by, int missing, Consumer<OverlayMessage.Range> send) {
    pulledNanos = now.nanos();
    if (session != by) {
      session = by;
      unacknowledged.clear();
      next = missing;
      allSent = false;
    }
    while (!unacknowledged.isEmpty()
        && Integer.compareUnsigned(unacknowledged.element(), missing) < 0) {
      unacknowledged.remove();
    }
    while (!allSent && unacknowledged.size() < WINDOW) {
      unacknowledged.add(next);
      OverlayMessage.Range range = SnapshotRanges.from(next, exchange, store, known, maxBytes);
      next = range.next();
      allSent = next == 0;
      send.accept(range);
    }
  }
}

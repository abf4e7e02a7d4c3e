package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.message.Stamps;
import dev.starling.core.port.Now;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A lease as the shared data see it: that of a lock, of a shard or of the command.
 *
 * <p><b>Invariant: a write under it does not hide the value of a later holder.</b> It could do so
 * in two ways. It could be concurrent and have the higher timestamp, so it stays within the {@link
 * Stamps} of the lease. Or it could replace that value, so after the end of the lease it may only
 * replace what the node had before, and its own late writes.
 *
 * <p>Belongs to the event loop, apart from {@link #isSucceeded} and {@link #hasWrites}.
 */
public final class Tenure {
  /** Beyond this many keys, a second late write of a key is refused. */
  static final int MAX_LATE_KEYS = 1_024;

  /** Follows the lease. */
  public interface Source {
    /** Returns the timestamps of the last renewal; null if the lease has ended. */
    @Nullable Stamps stamps(Now now);
  }

  private enum Phase {
    CURRENT,
    ENDED,
    /** A later holder may have begun on this node. */
    SUCCEEDED
  }

  private final OverlayReplica replica;
  private final Tenures all;
  private final String what;
  private final Source source;
  private final Map<OverlayKey, Dot> late = new HashMap<>();
  private final long firstFloor;
  private Stamps stamps;

  /** What this node had when the lease was last seen to last. */
  private VersionVector seen;

  private volatile Phase phase = Phase.CURRENT;
  private volatile boolean written;
  private boolean spoiled;

  Tenure(OverlayReplica replica, Tenures all, String what, Stamps first, Source source) {
    this.replica = replica;
    this.all = all;
    this.what = what;
    this.source = source;
    this.stamps = first;
    this.firstFloor = first.floor();
    this.seen = replica.staged().vector();
  }

  /** Reads the lease again. */
  public void refresh(Now now) {
    Stamps latest = hasEnded() ? null : source.stamps(now);
    if (latest == null) {
      lose();
    } else {
      stamps = latest;
      seen = replica.staged().vector();
    }
  }

  /** The holder gives the lease back. */
  public void close(Now now) {
    refresh(now);
    lose();
  }

  /** The lease has ended, perhaps a while ago. */
  public void lose() {
    if (phase == Phase.CURRENT) {
      phase = Phase.ENDED;
      all.handleEnded(what, this);
    }
  }

  void becomeSucceeded() {
    phase = Phase.SUCCEEDED;
  }

  /** Returns whether a later holder may have begun on this node. */
  public boolean isSucceeded() {
    return phase == Phase.SUCCEEDED;
  }

  /** A write under this lease was refused, or can lose against one of an earlier holder. */
  void spoil() {
    written = true;
    spoiled = true;
  }

  /** Returns whether a write may not count, because this lease or another one had ended. */
  public boolean isSpoiled() {
    return spoiled;
  }

  /** Returns whether the node has noticed the end of the lease. */
  boolean hasEnded() {
    return phase != Phase.CURRENT;
  }

  /** Returns whether a write under this lease was made. */
  public boolean hasWrites() {
    return written;
  }

  /** Returns a timestamp above the writes of earlier holders. */
  long firstFloor() {
    return firstFloor;
  }

  /** A late write gets the floor, because the next holder may have begun below the ceiling. */
  Stamps allowed() {
    return hasEnded() ? new Stamps(stamps.floor(), stamps.floor()) : stamps;
  }

  /**
   * Throws an {@link OverlayException} if a change of these keys would replace a later write. That
   * spoils all leases of the change.
   */
  void check(Now now, Set<OverlayKey> keys, List<Tenure> ofChange) {
    refresh(now);
    if (!hasEnded()) {
      return;
    }
    for (OverlayKey key : keys) {
      for (var write : replica.staged().writes(key)) {
        boolean own = write.dot().equals(late.get(key));
        if (!own && !seen.contains(write.dot())) {
          ofChange.forEach(Tenure::spoil);
          throw new OverlayException(
              OverlayException.Reason.NOT_ALLOWED,
              "the lease of %s has ended, and this write would replace a later one of %s"
                  .formatted(what, write.dot().replica().node()));
        }
      }
    }
  }

  void handleStaged(Set<OverlayKey> keys) {
    written = true;
    if (!hasEnded()) {
      seen = replica.staged().vector();
      return;
    }
    for (OverlayKey key : keys) {
      var write = replica.staged().write(key);
      if (write != null && (late.size() < MAX_LATE_KEYS || late.containsKey(key))) {
        late.put(key, write.dot());
      }
    }
  }
}

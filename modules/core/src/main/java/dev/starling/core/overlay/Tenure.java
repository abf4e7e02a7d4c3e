package dev.starling.core.overlay;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.message.Stamps;
import dev.starling.core.port.Now;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import java.util.HashMap;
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
 * <p>Belongs to the event loop, apart from {@link #hasEnded} and {@link #hasWrites}.
 */
public final class Tenure {
  /** Beyond this many keys, a second late write of a key is refused. */
  static final int MAX_LATE_KEYS = 1_024;

  /** Follows the lease. */
  public interface Source {
    /** Returns the timestamps of the last renewal; null if the lease has ended. */
    @Nullable Stamps stamps(Now now);
  }

  private final OverlayReplica replica;
  private final String what;
  private final Source source;
  private final Map<OverlayKey, Dot> late = new HashMap<>();
  private Stamps stamps;

  /** What this node had when the lease was last seen to last. */
  private VersionVector seen;

  private volatile boolean ended;
  private volatile boolean written;

  Tenure(OverlayReplica replica, String what, Stamps first, Source source) {
    this.replica = replica;
    this.what = what;
    this.source = source;
    this.stamps = first;
    this.seen = replica.staged().vector();
  }

  /** Reads the lease again. */
  public void refresh(Now now) {
    Stamps latest = ended ? null : source.stamps(now);
    if (latest == null) {
      ended = true;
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
    ended = true;
  }

  /** Returns whether the node has noticed the end of the lease. */
  public boolean hasEnded() {
    return ended;
  }

  /** Returns whether a write under this lease was accepted. */
  public boolean hasWrites() {
    return written;
  }

  /** A late write gets the floor, because the next holder may have begun below the ceiling. */
  Stamps allowed() {
    return ended ? new Stamps(stamps.floor(), stamps.floor()) : stamps;
  }

  /** Throws an {@link OverlayException} if a change of these keys would replace a later write. */
  void check(Now now, Set<OverlayKey> keys) {
    refresh(now);
    if (!ended) {
      return;
    }
    for (OverlayKey key : keys) {
      for (var write : replica.staged().writes(key)) {
        if (!seen.contains(write.dot()) && !write.dot().equals(late.get(key))) {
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
    if (!ended) {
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

package dev.starling.core.topology;

import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether this node is apart from the holder of a stored lease. It then has neither the
 * swarm's data nor locks, although the store names a commander.
 *
 * <p>A holder that has died looks the same at first, and must not make the others unready. It
 * differs in that it no longer renews the lease.
 */
final class HolderContact {
  private final Electorate electorate;

  /** Whether this node has held the lease, or had a holder among its members. */
  private boolean hasMet;

  private @Nullable String missing;
  private long missingSinceNanos;

  /** Whether the missing holder is known to run. */
  private boolean renews;

  HolderContact(Electorate electorate) {
    this.electorate = electorate;
  }

  /**
   * Compares the record with the members.
   *
   * @param holder null if the lease is free
   * @param renewedNanos when this node first saw the present version of the record
   */
  void update(Now now, @Nullable String holder, long renewedNanos) {
    boolean met =
        holder != null && (holder.equals(electorate.self) || electorate.peers.isLive(holder));
    hasMet |= met;
    if (missing == null) {
      missingSinceNanos = now.nanos();
    }
    missing = met ? null : holder;
    renews = missing != null && renewedNanos - missingSinceNanos > electorate.leaseNanos;
  }

  /** Returns the holder if it is no member or is down; otherwise null. */
  @Nullable String missing() {
    return missing;
  }

  /** Returns why this node is not ready; null if the holder is no reason. */
  @Nullable String unready() {
    return missing != null && (renews || !hasMet) ? why() : null;
  }

  /** Returns the same once it is certain that the holder runs. */
  @Nullable String problem() {
    return renews ? why() : null;
  }

  private String why() {
    return ("this node cannot reach the commander %s, and so gets neither its data nor"
            + " locks; "
            + ProblemCause.COMMANDER_UNREACHABLE.advice())
        .formatted(missing);
  }
}

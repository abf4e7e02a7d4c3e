package dev.starling.swarm.internal.lock;

import dev.starling.core.api.OverlayException;
import dev.starling.erldist.callback.Advice;
import dev.starling.swarm.Lease;
import dev.starling.swarm.internal.guard.Guard;
import dev.starling.swarm.internal.guard.LeaseScope;

/**
 * A lock promises that its next holder sees the writes of this one. A lease store cannot keep that
 * promise, because it lets a node command that is cut off from all others.
 */
public final class StoreRefusals {
  public static final String OF_UPDATE =
      "with a lease store, a leader that is cut off from the other nodes would confirm updates that"
          + " are then lost. Use voters instead: set Quorum.majorityOf (--voters)";

  private static final String OF_WRITE =
      "cannot change shared data under a lock: with a lease store, the next holder may lack the"
          + " change. Use voters instead: set Quorum.majorityOf (--voters). If the lock does not"
          + " protect shared data, take it withoutSharedData() (data=none), or set"
          + " grantsCarryData(false)";

  private final Locks locks;

  public StoreRefusals(Locks locks) {
    this.locks = locks;
  }

  /** Throws an {@link OverlayException} if the lease is that of a lock that carries data. */
  public void checkGuard(Lease lease) {
    if (locks.core.followsStore() && Guard.of(lease) != null) {
      throw refusal();
    }
  }

  /** The same if the calling thread holds such a lock. */
  public void checkThread() {
    if (locks.core.followsStore()
        && (LeaseScope.guards().stream().anyMatch(this::isOfLock)
            || locks.guards().guardsAllWrites())) {
      throw refusal();
    }
  }

  private boolean isOfLock(Guard guard) {
    return guard.node().equals(locks.core.shared()) && !guard.ofTask();
  }

  private static OverlayException refusal() {
    return new OverlayException(OverlayException.Reason.NOT_ALLOWED, Advice.of(OF_WRITE));
  }
}

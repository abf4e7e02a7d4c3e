package dev.starling.swarm.internal.lock;

import dev.starling.core.message.LeaseId;
import dev.starling.core.value.Owner;
import dev.starling.swarm.Lease;
import java.util.Objects;

/** A lease as the owner of entries. */
public final class Session {
  /** The program's handle, which must not look abandoned while a view uses it. */
  private final Lease lease;

  private final HeldLease held;
  private final Owner owner;

  /** Throws an {@link IllegalArgumentException} if the lease is not one of these locks. */
  public Session(Lease lease, Locks locks) {
    this.lease = Objects.requireNonNull(lease, "the lease must not be null");
    Lease origin = lease instanceof LeaseHandle handle ? handle.origin() : lease;
    if (!(origin instanceof HeldLease own) || !own.isOf(locks)) {
      throw new IllegalArgumentException(
          "this node has not granted that lease; write on the node that holds it");
    }
    this.held = own;
    this.owner = new Owner(lease.name(), lease.token());
  }

  public Owner owner() {
    return owner;
  }

  /** Stays true while a node that leaves gives its program time to finish. */
  public boolean lasts() {
    return held.mayOwnEntries();
  }

  /** Only for the event loop. */
  public LeaseId id() {
    return held.id();
  }

  @Override
  public String toString() {
    return "the lock \"" + lease.name() + "\"";
  }
}

package dev.starling.core.atomic.leader;

import dev.starling.core.api.Value;
import dev.starling.core.message.LeaseId;
import dev.starling.core.port.Now;
import dev.starling.core.value.Owner;
import dev.starling.crdt.VersionVector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the atomic writes under a lease from counting after the next holder has begun. The leader
 * refuses them once its table lacks the lease. But a lease can also end between the decision and
 * the confirmation, so grants wait for such writes, and then name them.
 */
public final class LeasedWrites {
  /** The leases that this leader has granted. */
  public interface Table {
    boolean lasts(Now now, String holder, LeaseId lease);
  }

  private record Held(String holder, LeaseId lease) {}

  private final BooleanSupplier isTableKnown;
  private final Table table;
  private final ToLongBiFunction<Now, Owner> leftMillis;

  /** The number of writes under each lease that may count, and are not applied. */
  private final Map<Held, Integer> open = new HashMap<>();

  private VersionVector applied = VersionVector.EMPTY;

  public LeasedWrites(
      BooleanSupplier isTableKnown, Table table, ToLongBiFunction<Now, Owner> leftMillis) {
    this.isTableKnown = isTableKnown;
    this.table = table;
    this.leftMillis = leftMillis;
  }

  boolean mayCheck() {
    return isTableKnown.getAsBoolean();
  }

  boolean last(Now now, String holder, List<LeaseId> leases) {
    return leases.isEmpty() || leases.stream().allMatch(it -> table.lasts(now, holder, it));
  }

  /** Returns 0 if a lease has ended for good; otherwise when to ask again. */
  long leftMillis(Now now, Owner owner) {
    return leftMillis.applyAsLong(now, owner);
  }

  /** Returns whether an entry belongs to a lease that has ended. */
  boolean isOrphan(Now now, Value.Dictionary entry) {
    Owner owner = Owner.of(entry);
    return owner != null && leftMillis(now, owner) == 0;
  }

  void handleDecided(String holder, List<LeaseId> leases) {
    leases.forEach(lease -> open.merge(new Held(holder, lease), 1, Integer::sum));
  }

  /** A write is applied, or has never left this node: the vector is then empty. */
  void handleSettled(String holder, List<LeaseId> leases, VersionVector upTo) {
    for (LeaseId lease : leases) {
      open.computeIfPresent(new Held(holder, lease), (held, n) -> n == 1 ? null : n - 1);
      applied = upTo.isEmpty() ? applied : upTo;
    }
  }

  /** Returns whether a write may count or not, which only a ballot can settle. */
  boolean hasOpen() {
    return !open.isEmpty();
  }

  /** A ballot has applied or voided the writes of those before it. */
  void handleAdopted(VersionVector upTo) {
    applied = open.isEmpty() ? applied : upTo;
    open.clear();
  }

  /** Returns what the next holder of any lease must have; null if that is not settled yet. */
  @Nullable VersionVector forNextHolder(Now now) {
    return open.keySet().stream().allMatch(held -> table.lasts(now, held.holder(), held.lease()))
        ? applied
        : null;
  }
}

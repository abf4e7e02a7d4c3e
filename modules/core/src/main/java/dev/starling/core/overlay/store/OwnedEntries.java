package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.value.Owner;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Lists the entries that end with a lease. Each replica does, since it may become the leader. */
public final class OwnedEntries {
  private final Map<String, Map<Owner, NavigableSet<OverlayKey>>> byLock = new HashMap<>();

  /** The locks whose leases a leader must compare with its table. */
  private final SequencedSet<String> unchecked = new LinkedHashSet<>();

  OwnedEntries() {}

  /** The value that a key of a map shows has changed. */
  void update(OverlayKey key, Value.@Nullable Dictionary before, Value.@Nullable Dictionary after) {
    Owner was = isEmpty() ? null : Owner.of(before);
    Owner is = Owner.of(after);
    if (was != null && !was.equals(is) && byLock.containsKey(was.lock())) {
      var owners = Objects.requireNonNull(byLock.get(was.lock()));
      owners.computeIfPresent(was, (_, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
      if (owners.isEmpty()) {
        byLock.remove(was.lock());
        unchecked.remove(was.lock());
      }
    }
    if (is != null) {
      byLock
          .computeIfAbsent(is.lock(), _ -> HashMap.newHashMap(1))
          .computeIfAbsent(is, _ -> new TreeSet<>())
          .add(key);
      unchecked.add(is.lock()); // It may have been decided just before the end of its lease.
    }
  }

  /** Throws an {@link OverlayException} if a plain write would take the owner from an entry. */
  void checkPlain(
      Map<OverlayKey, ? extends Value.@Nullable Dictionary> values,
      CausalStore<OverlayKey, Value.Dictionary> store) {
    if (isEmpty()) {
      return;
    }
    values.forEach((key, value) -> {
      Owner owner = value != null && SharedKey.isShared(key) ? Owner.of(store.get(key)) : null;
      if (owner != null) {
        throw refusalOfPut(owner);
      }
    });
  }

  /** Returns the failure of a plain put of an entry that has this owner. */
  public static OverlayException refusalOfPut(Owner owner) {
    return new OverlayException(
        OverlayException.Reason.NOT_ALLOWED,
        ("the entry ends with a lease of the lock \"%s\", and a plain put would make it"
                + " outlast that. Write it with ownedBy or an atomic call, or remove it first")
            .formatted(owner.lock()));
  }

  public boolean isEmpty() {
    return byLock.isEmpty();
  }

  /** The lease of a lock may have ended. */
  public void handleLockChanged(String lock) {
    if (byLock.containsKey(lock)) {
      unchecked.add(lock);
    }
  }

  /** A leader begins, and knows nothing of any lease. */
  public void uncheckAll() {
    unchecked.addAll(byLock.keySet());
  }

  public boolean hasUnchecked() {
    return !unchecked.isEmpty();
  }

  public String takeUnchecked() {
    return unchecked.removeFirst();
  }

  /** Returns the leases of a lock that have entries. At most one of them lasts. */
  public Set<Owner> ownersOf(String lock) {
    return byLock.getOrDefault(lock, Map.of()).keySet();
  }

  /** Returns the first key of a lease, or the one after another; null if there is none. */
  public @Nullable OverlayKey next(Owner owner, @Nullable OverlayKey after) {
    NavigableSet<OverlayKey> keys = byLock.getOrDefault(owner.lock(), Map.of()).get(owner);
    if (keys == null) {
      return null;
    }
    return after == null ? keys.getFirst() : keys.higher(after);
  }
}

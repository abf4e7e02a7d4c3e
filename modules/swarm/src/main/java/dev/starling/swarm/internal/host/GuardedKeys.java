package dev.starling.swarm.internal.host;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import dev.starling.swarm.Lease;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The keys that a lock guards for the thread or BEAM process that holds it.
 *
 * <p>These are all keys, until the holder learns that the lock is lost. It may then still save what
 * it has worked on, or go on to other work and never unlock. So the guard <b>narrows</b> to the
 * keys that the holder has read or written, and ends a minute later.
 *
 * <p>Belongs to the thread of the holder, apart from the news of later locks.
 */
public final class GuardedKeys {
  public static final long NARROW_NANOS = 60_000_000_000L;

  private final String lock;
  private final Supplier<Now> clock;
  private final UsedKeys<Boolean> keys = new UsedKeys<>(Boolean::logicalOr);

  /** The leases that the holder has taken since the guard has narrowed, and still has. */
  private Set<Lease> later = Set.of();

  private boolean narrow;
  private boolean told;
  private long toldNanos;
  private volatile boolean retaken;

  public GuardedKeys(String lock, Supplier<Now> clock) {
    this.lock = lock;
    this.clock = clock;
  }

  /** The holder reads or writes a key, which need not exist. */
  public void add(OverlayKey key) {
    keys.add(key, true);
  }

  /** The holder lists or counts the keys with a prefix, and so learns of absent ones, too. */
  public void addRange(OverlayKind kind, String prefix) {
    keys.addRange(kind, prefix, true);
  }

  /**
   * The news of the loss is on its way to the holder, which may act on it long before it says so.
   * The minute begins, and what it reads from now on may be for other work.
   */
  public void markTold() {
    if (!told) {
      told = true;
      toldNanos = clock.get().nanos();
      later = ConcurrentHashMap.newKeySet();
    }
  }

  /** The holder has learned that the lock is lost. */
  public void narrow() {
    markTold();
    narrow = true;
  }

  boolean isTold() {
    return told;
  }

  public boolean isNarrow() {
    return narrow;
  }

  /** A lock that the holder has asked for since {@link #narrow} is granted. */
  public void handleTaken(Lease lease) {
    later.add(lease);
    if (lease.name().equals(lock)) {
      retaken = true;
    }
  }

  public void handleEnded(Lease lease) {
    later.remove(lease);
  }

  /** Returns whether the guard has ended, and then forgets the keys. */
  public boolean expire() {
    boolean over = narrow && (retaken || clock.get().nanos() - toldNanos >= NARROW_NANOS);
    if (over) {
      keys.clear();
    }
    return over;
  }

  /**
   * Returns whether a narrow guard applies to a write.
   *
   * @param others the other leases of the write, which another thread may have taken
   */
  public boolean applyTo(Collection<OverlayKey> written, List<WriteGuard> others) {
    return !expire()
        && later.isEmpty()
        && others.stream().noneMatch(other -> other.beganNanos() - toldNanos > 0)
        && written.stream().flatMap(keys::of).findAny().isPresent();
  }
}

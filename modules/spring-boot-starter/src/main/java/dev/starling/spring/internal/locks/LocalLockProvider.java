package dev.starling.spring.internal.locks;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/** The locks of ShedLock for an application without a node. They hold within this context only. */
public final class LocalLockProvider implements ExtensibleLockProvider {
  private final Map<String, Held> taken = new HashMap<>();

  @Override
  public synchronized Optional<SimpleLock> lock(LockConfiguration lock) {
    taken.values().removeIf(Held::isOver);
    return taken.containsKey(lock.getName()) ? Optional.empty() : take(lock);
  }

  private Optional<SimpleLock> take(LockConfiguration lock) {
    Held held = new Held(lock);
    taken.put(lock.getName(), held);
    return Optional.of(held);
  }

  private final class Held extends AbstractSimpleLock {
    private volatile Instant until;

    Held(LockConfiguration lock) {
      super(lock);
      until = lock.getLockAtMostUntil();
    }

    boolean isOver() {
      // The clock of ShedLock counts milliseconds.
      return until.toEpochMilli() <= ClockProvider.now().toEpochMilli();
    }

    @Override
    protected void doUnlock() {
      until = lockConfiguration.getLockAtLeastUntil();
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration longer) {
      synchronized (LocalLockProvider.this) {
        return isOver() ? Optional.empty() : take(longer);
      }
    }
  }
}

package dev.starling.spring;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * Gives all locks of ShedLock to the commander. It needs no database. {@code lockAtLeastFor} is
 * remembered by each instance for itself: after a change of the commander, a task may run again
 * sooner. {@code lockAtMostFor} has no effect, because a lock ends with the command.
 */
final class SwarmLockProvider implements LockProvider {
  private final CommanderGate gate;

  /** For each lock, until when it is taken. */
  private final Map<String, Instant> taken = new HashMap<>();

  SwarmLockProvider(CommanderGate gate) {
    this.gate = gate;
  }

  @Override
  public synchronized Optional<SimpleLock> lock(LockConfiguration lock) {
    Instant until = taken.get(lock.getName());
    if (gate.current() == null || (until != null && until.isAfter(ClockProvider.now()))) {
      return Optional.empty();
    }
    taken.put(lock.getName(), Instant.MAX);
    return Optional.of(
        new AbstractSimpleLock(lock) {
          @Override
          protected void doUnlock() {
            release(lock);
          }
        });
  }

  private synchronized void release(LockConfiguration lock) {
    taken.put(lock.getName(), lock.getUnlockTime());
  }
}

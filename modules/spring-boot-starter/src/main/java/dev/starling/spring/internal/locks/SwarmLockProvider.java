package dev.starling.spring.internal.locks;

import dev.starling.swarm.Swarm;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/** The provider for ShedLock as a bean. It stops waiting before the schedulers wait for it. */
public final class SwarmLockProvider
    implements ExtensibleLockProvider, ApplicationListener<ContextClosedEvent> {
  private final Swarm swarm;

  /** Null without a quorum, which only an application that uses ShedLock needs. */
  private final dev.starling.shedlock.@Nullable SwarmLockProvider locks;

  public SwarmLockProvider(Swarm swarm) {
    this.swarm = swarm;
    locks = QuorumCheck.refusalOf(swarm) == null ? create() : null;
  }

  private dev.starling.shedlock.SwarmLockProvider create() {
    return new dev.starling.shedlock.SwarmLockProvider(swarm);
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (locks != null) {
      locks.close();
    }
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration lock) {
    if (locks != null) {
      return locks.lock(lock);
    }
    try (var late = create()) { // Throws, unless the swarm has got voters since the start.
      return late.lock(lock);
    }
  }
}

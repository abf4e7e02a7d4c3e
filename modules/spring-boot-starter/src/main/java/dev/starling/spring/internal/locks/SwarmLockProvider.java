package dev.starling.spring.internal.locks;

import dev.starling.swarm.Swarm;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/** The provider for ShedLock as a bean. It stops waiting before the schedulers wait for it. */
public final class SwarmLockProvider
    implements ExtensibleLockProvider, ApplicationListener<ContextClosedEvent> {
  private final dev.starling.shedlock.SwarmLockProvider locks;

  public SwarmLockProvider(Swarm swarm) {
    locks = new dev.starling.shedlock.SwarmLockProvider(swarm);
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    locks.close();
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration lock) {
    return locks.lock(lock);
  }
}

package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Role;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/** What Spring Integration expects of the locks of a registry. */
class LockRegistryTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @RegisterExtension final Contexts contexts = new Contexts();

  record User(LockRegistry<DistributedLock> registry) {}

  private AnnotationConfigApplicationContext start(String... properties) {
    return contexts.start(
        "a", beans -> beans.register(User.class, SwarmLockAutoConfiguration.class), properties);
  }

  @Test
  void locksNeedNoBeanOfTheSoloNode() throws Exception {
    var context = start("starling.enabled=false", "starling.solo-bean=no");
    LockRegistry<?> registry = context.getBean(LockRegistry.class);
    assertEquals("ran", registry.executeLocked("report", PATIENCE, () -> "ran"));
    assertNull(context.getBeanProvider(Swarm.class).getIfAvailable());

    Swarm node = SoloNode.nodeOf(context);
    context.close();
    assertThrows(RuntimeException.class, node.lock("report")::tryAcquire, "the node is closed");
  }

  @Test
  void aDistributedLockHasItsTimeToLive() throws InterruptedException {
    var context = start("starling.enabled=false");
    Swarm swarm = context.getBean(Swarm.class);
    DistributedLock lock = context.getBean(User.class).registry().obtain("report");
    assertTrue(lock.tryLock(PATIENCE, Duration.ofHours(2)));
    lock.lock(Duration.ofHours(2));
    try {
      assertEquals(1, swarm.lock("report").leaseOfThread().orElseThrow().remaining().toHours());
    } finally {
      lock.unlock();
    }
    lock.unlock();
    assertThrows(IllegalMonitorStateException.class, lock::unlock);
  }

  @Test
  void withoutACommanderTryLockIsFalseOrWaitsForItsTime() throws Exception {
    var context = start("starling.discovery-grace=1ms");
    Swarm swarm = context.getBean(Swarm.class);
    LockRegistry<?> registry = context.getBean(LockRegistry.class);
    Lock lock = registry.obtain("report");
    await("it is ready", ((HostedNode) swarm)::keepsServing);
    swarm.topology().requestRole(Role.OBSERVER).toCompletableFuture().join();
    await("nobody commands", () -> swarm.topology().commander().isEmpty());

    assertFalse(lock.tryLock(1, TimeUnit.MILLISECONDS));
    Thread.currentThread().interrupt();
    assertFalse(lock.tryLock());
    assertTrue(Thread.interrupted());

    var waiting = new FutureTask<>(() -> registry.executeLocked("report", PATIENCE, () -> "ran"));
    new Thread(waiting).start();
    swarm.topology().requestRole(Role.AUTO).toCompletableFuture().join();
    assertEquals("ran", waiting.get());
    await("it is free", lock::tryLock);
    lock.unlock();
  }
}

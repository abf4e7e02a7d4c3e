package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Role;
import dev.starling.spring.internal.locks.RegistryLock;
import dev.starling.spring.internal.node.SoloNode;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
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

  /** Returns a lock whose commander answers too late for any request with a time. */
  private static Lock slowLock(Swarm swarm, Callable<Boolean> answer) {
    NamedLock named = swarm.lock("report");
    Lock slow =
        replace(
            named.asLock(),
            "tryLock",
            (proxy, method, arguments) -> arguments[0].equals(0L) && answer.call(),
            Lock.class);
    NamedLock slowNamed =
        replace(named, "asLock", (proxy, method, arguments) -> slow, NamedLock.class);
    return RegistryLock.of(
        replace(swarm, "lock", (proxy, method, arguments) -> slowNamed, Swarm.class), "report");
  }

  private static <T> T replace(T real, String name, InvocationHandler other, Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            real.getClass().getInterfaces(),
            (proxy, method, arguments) ->
                method.getName().equals(name)
                    ? other.invoke(proxy, method, arguments)
                    : method.invoke(real, arguments)));
  }

  @Test
  void tryLockWaitsForASlowCommanderUntilThatIsGone() {
    Swarm swarm = start("starling.discovery-grace=1ms").getBean(Swarm.class);
    await("it is ready", ((HostedNode) swarm)::keepsServing);
    await("it commands", () -> swarm.topology().commander().isPresent());
    assertTrue(slowLock(swarm, () -> true).tryLock());

    Callable<Boolean> resigns =
        () -> {
          var unused = swarm.topology().requestRole(Role.OBSERVER);
          return new CompletableFuture<Boolean>().get(90, TimeUnit.SECONDS);
        };
    assertFalse(slowLock(swarm, resigns).tryLock());
    assertFalse(Thread.interrupted());
  }
}

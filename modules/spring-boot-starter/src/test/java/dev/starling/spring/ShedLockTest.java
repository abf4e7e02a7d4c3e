package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Role;
import dev.starling.spring.internal.locks.SwarmLockProvider;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.ConfigurableApplicationContext;

/** ShedLock's contract, across instances. */
@Tag("slow")
class ShedLockTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration SHORT = Duration.ofMillis(50);

  @RegisterExtension final Contexts contexts = new Contexts();

  private static Optional<SimpleLock> lock(
      ConfigurableApplicationContext on, String name, Duration atLeast, Duration atMost) {
    return on.getBean(LockProvider.class)
        .lock(new LockConfiguration(Instant.now(), name, atMost, atLeast));
  }

  private static boolean isFree(ConfigurableApplicationContext on, String name) {
    Optional<SimpleLock> lock = lock(on, name, Duration.ZERO, HOUR);
    lock.ifPresent(SimpleLock::unlock);
    return lock.isPresent();
  }

  /** Takes locks on one context, and looks at them from the other. */
  private static void assertContract(
      ConfigurableApplicationContext one, ConfigurableApplicationContext other) {
    SimpleLock plain = lock(one, "plain", Duration.ZERO, HOUR).orElseThrow();
    assertFalse(isFree(one, "plain") || isFree(other, "plain"));
    assertTrue(isFree(other, "another"));
    plain.unlock();
    assertTrue(isFree(other, "plain"));

    lock(one, "least", HOUR, HOUR).orElseThrow().unlock();
    assertFalse(isFree(other, "least"));

    SimpleLock expired = lock(one, "most", Duration.ZERO, SHORT).orElseThrow();
    SimpleLock stale = lock(one, "stale", Duration.ZERO, SHORT).orElseThrow();
    await("lockAtMostFor ends the locks", () -> isFree(other, "most") && isFree(other, "stale"));
    assertEquals(Optional.empty(), expired.extend(HOUR, Duration.ZERO));
    assertTrue(lock(other, "stale", Duration.ZERO, HOUR).isPresent());
    stale.unlock();
    assertFalse(isFree(one, "stale"), "a late unlock does not free the next holder's lock");

    SimpleLock first = lock(one, "extended", Duration.ZERO, HOUR).orElseThrow();
    first.extend(HOUR, HOUR).orElseThrow().unlock();
    assertFalse(isFree(other, "extended"));
    assertThrows(IllegalStateException.class, first::unlock);
  }

  @Test
  @Tag("slow")
  void aTaskThatOverrunsItsLockReplacesNoLaterValue() {
    var context = contexts.start("solo", "starling.quorum-size=1");
    var stock = context.getBean(Swarm.class).map("stock", String.class, Integer.class);
    SimpleLock overrun = lock(context, "task", Duration.ZERO, Duration.ofSeconds(1)).orElseThrow();
    int bolts = stock.get("bolts").orElse(0);
    Runnable next =
        () -> {
          await("the lock has run out", () -> isFree(context, "task"));
          stock.put("bolts", 20).toCompletableFuture().join();
        };
    CompletableFuture.runAsync(next, task -> new Thread(task).start()).join();

    assertThrows(
        CompletionException.class, stock.put("bolts", bolts + 1).toCompletableFuture()::join);
    assertEquals(Optional.of(20), stock.get("bolts"));
    overrun.unlock();
    stock.put("bolts", 21).toCompletableFuture().join();
  }

  @Test
  @Tag("full")
  void locksHoldAcrossInstancesAndChangesOfTheCommander() {
    List<ConfigurableApplicationContext> all = new CopyOnWriteArrayList<>();
    all.add(contexts.start("a", "starling.voters=3"));
    var early = CompletableFuture.supplyAsync(() -> lock(all.get(0), "first", HOUR, HOUR));
    for (String name : List.of("b", "c")) {
      var context = contexts.start(name, "starling.voters=3");
      context.getBean(Swarm.class).connect("a@127.0.0.1").toCompletableFuture().join();
      all.add(context);
    }
    early.join().orElseThrow(() -> new AssertionError("it waits for the first election")).unlock();
    await(
        "all have a seat",
        () ->
            all.stream()
                .allMatch(
                    each -> each.getBean(Swarm.class).topology().voters().seats().size() == 3));
    var commander =
        all.stream()
            .filter(each -> each.getBean(Swarm.class).topology().role() == Role.COMMANDER)
            .findFirst()
            .orElseThrow();
    all.remove(commander);
    assertContract(all.get(0), all.get(1));

    SimpleLock running = lock(all.get(0), "running", Duration.ZERO, HOUR).orElseThrow();
    lock(commander, "hourly", HOUR, HOUR).orElseThrow().unlock();
    commander.close();
    await("there is a new commander", () -> isFree(all.get(1), "another"));
    assertFalse(isFree(all.get(1), "running"));
    assertFalse(isFree(all.get(1), "hourly"));
    running.unlock();
    assertTrue(isFree(all.get(1), "running"));
  }

  @Test
  @Tag("full")
  void aGrantThatTakesLongerThanTheMinimumIsGivenBack() {
    var context = contexts.start("a");
    Swarm swarm = context.getBean(Swarm.class);
    await("a commands", () -> swarm.topology().role() == Role.COMMANDER);
    MethodInterceptor slowLocks =
        call -> {
          if (call.getMethod().getName().equals("lock")) {
            Thread.sleep(1_200);
          }
          return call.proceed();
        };
    ProxyFactory slow = new ProxyFactory(Swarm.class, slowLocks);
    slow.setTarget(swarm);
    LockProvider locks = new SwarmLockProvider((Swarm) slow.getProxy());

    assertEquals(
        Optional.empty(), locks.lock(new LockConfiguration(Instant.now(), "late", HOUR, SHORT)));
    await("the lock is free", () -> isFree(context, "late"));
  }

  @Test
  void withoutANodeLocksHoldWithinTheContext() {
    var context = contexts.start("off", "starling.enabled=false");
    assertContract(context, context);
  }
}

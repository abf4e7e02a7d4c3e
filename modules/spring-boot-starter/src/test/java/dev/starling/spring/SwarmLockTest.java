package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Token;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** {@link SwarmLock} and the {@code LockRegistry}, on one node that all tests share. */
class SwarmLockTest {
  private static final Contexts CONTEXTS = new Contexts();
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private static AnnotationConfigApplicationContext context;
  private static Swarm swarm;
  private static Orders orders;
  private static FakeTransactions transactions;

  @EnableAsync
  @EnableTransactionManagement
  static class Features {}

  static class Orders {
    @SwarmLock(value = "'order-' + #id", waitFor = "${wait:1m}")
    @Transactional
    public <T> T ship(@Nullable Object id, Callable<T> work) throws Exception {
      return work.call();
    }

    @SwarmLock(value = "#p0", waitFor = "20ms")
    String hurry(@Nullable Object key) {
      return CurrentLock.token().toString();
    }

    @SwarmLock("billing")
    <T> T bill(Callable<T> work) throws Exception {
      return work.call();
    }

    @Async
    @SwarmLock("billing")
    CompletableFuture<Token> later(CompletableFuture<?> rest) {
      Token token = CurrentLock.token();
      return rest.thenApply(any -> token);
    }
  }

  private static AnnotationConfigApplicationContext start(String name, String... properties) {
    return CONTEXTS.start(
        name,
        beans ->
            beans.register(
                Features.class,
                FakeTransactions.class,
                Orders.class,
                SwarmLockAutoConfiguration.class),
        properties);
  }

  @BeforeAll
  static void start() throws InterruptedException {
    context = start("a", "starling.discovery-grace=1ms");
    swarm = context.getBean(Swarm.class);
    orders = context.getBean(Orders.class);
    transactions = context.getBean(FakeTransactions.class);
    swarm.lock("first").acquire(PATIENCE).close();
  }

  @AfterAll
  static void stop() {
    CONTEXTS.close();
  }

  @BeforeEach
  void forget() {
    transactions.steps.clear();
    transactions.atEachStep = () -> {};
  }

  private static boolean isFree(String name) {
    Optional<Lease> lease = swarm.lock(name).tryAcquire();
    lease.ifPresent(Lease::close);
    return lease.isPresent();
  }

  /** Ends the lease of this thread, as a partition would. */
  private static void lose(String name) {
    swarm.lock(name).leaseOfThread().orElseThrow().extend(Duration.ZERO, Duration.ofMillis(1));
  }

  @Test
  void theLockIsHeldAroundTheTransactionAndTokensRise() throws Exception {
    List<Boolean> free = new ArrayList<>();
    transactions.atEachStep = () -> free.add(isFree("order-7"));
    Token first = orders.ship(7, CurrentLock::token);
    assertThrows(ArithmeticException.class, () -> orders.ship(7, () -> Math.negateExact(1 << 31)));

    assertEquals(List.of("begin", "commit", "begin", "rollback"), transactions.steps);
    assertEquals(List.of(false, false, false, false), free);
    assertTrue(isFree("order-7"));
    assertTrue(orders.ship(7, CurrentLock::token).compareTo(first) > 0);
    assertThrows(IllegalStateException.class, CurrentLock::token);
    try (TestTerm term = TestTerm.begin(first)) {
      assertEquals(term.token(), new Orders().bill(CurrentLock::token));
    }
  }

  @Test
  void theTransactionOfTheCallerKeepsTheLockAndChecksIt() {
    TransactionTemplate outer = new TransactionTemplate(transactions);
    outer.executeWithoutResult(status -> {
      assertEquals(orders.hurry("kept"), orders.hurry("kept"));
      transactions.atEachStep = () -> assertFalse(isFree("kept"));
    });
    assertTrue(isFree("kept"));

    forget();
    AtomicBoolean returned = new AtomicBoolean();
    assertThrows(
        LockException.class,
        () ->
            outer.executeWithoutResult(status -> {
              orders.hurry("kept");
              lose("kept");
              await("the lease ends", () -> isFree("kept"));
              returned.set(true);
            }));
    assertTrue(returned.get(), "only the commit has failed");
    assertEquals(List.of("begin", "rollback"), transactions.steps);
    assertNotNull(orders.hurry("kept"));
  }

  @Test
  void aCallWaitsAndThenGivesUp() throws Exception {
    CompletableFuture<Token> waiting;
    try (Lease other = swarm.lock("billing").acquire(PATIENCE)) {
      LockException taken = assertThrows(LockException.class, () -> orders.hurry(other.name()));
      assertEquals(LockException.Reason.TAKEN, taken.reason());
      assertTrue(taken.toString().contains("Orders.hurry does not run"), taken::toString);
      waiting = orders.later(completedFuture("done"));
      await("it waits", () -> swarm.gauges().getOrDefault("locks_waiting", 0L) == 1);
      assertFalse(waiting.isDone());
    }
    assertNotNull(waiting.join());
  }

  @Test
  void anAsyncMethodHoldsTheLockUntilItsFutureIsDone() {
    CompletableFuture<String> rest = new CompletableFuture<>();
    CompletableFuture<Token> result = orders.later(rest);
    await("the method has run", () -> rest.getNumberOfDependents() > 0);
    assertThrows(LockException.class, () -> orders.hurry("billing"));
    rest.complete("done");
    result.join();
    assertTrue(isFree("billing"));
  }

  @Test
  void nestedCallsShareALockAndSeeTheInnermost() throws Exception {
    orders.bill(() -> {
      Token outer = CurrentLock.token();
      assertEquals(outer, orders.bill(CurrentLock::token));
      assertNotEquals(outer, orders.ship(1, CurrentLock::token));
      assertEquals(outer, CurrentLock.token());
      assertFalse(isFree("billing"));
      return outer;
    });
    assertTrue(isFree("billing"));
  }

  @Test
  void aLostLockInterruptsTheMethodAndPreventsTheCommit() {
    AtomicBoolean interrupted = new AtomicBoolean();
    Callable<Boolean> stubborn =
        () -> {
          assertThrows(
              InterruptedException.class,
              () -> {
                lose("order-9");
                Thread.sleep(PATIENCE.toMillis());
              });
          interrupted.set(true);
          Thread.currentThread().interrupt();
          return CurrentLock.isCurrent();
        };
    LockException lost = assertThrows(LockException.class, () -> orders.ship(9, stubborn));
    assertTrue(interrupted.get());
    assertTrue(lost.toString().contains("lost before the commit"), lost::toString);
    assertEquals(List.of("begin", "rollback"), transactions.steps);
    assertFalse(Thread.interrupted(), "the interrupt was meant for the method only");
  }

  @Test
  void aLossIsReportedAlsoWithoutATransaction() {
    Callable<String> sleeper =
        () -> {
          lose("billing");
          Thread.sleep(PATIENCE.toMillis());
          return "slept";
        };
    LockException lost = assertThrows(LockException.class, () -> orders.bill(sleeper));
    assertTrue(lost.getCause() instanceof InterruptedException, lost::toString);
  }

  record Wrapped(Object part) {}

  @Test
  void keysThatWouldNotExcludeAreRefused() {
    for (Object key : new Object[] {null, new Object(), new int[1], new Wrapped(new Object())}) {
      var whole = assertThrows(IllegalArgumentException.class, () -> orders.hurry(key));
      assertTrue(whole.toString().contains("Orders.hurry: the key"), whole::toString);
      assertThrows(IllegalArgumentException.class, () -> orders.ship(key, () -> "ran"));
    }
    assertThrows(IllegalArgumentException.class, () -> orders.hurry(""));
    assertNotNull(orders.hurry(new Wrapped("jane.Doe@abc.example")));
  }

  @Test
  void anyTextIsAKey() throws Exception {
    for (String key : List.of("ü".repeat(500), "two\nlines", "\ud800")) {
      orders.ship(
          key,
          () -> {
            Exception taken =
                supplyAsync(
                        () -> assertThrows(LockException.class, () -> orders.hurry("order-" + key)))
                    .join();
            supplyAsync(() -> orders.hurry("order-" + key + "!")).join();
            return taken;
          });
    }
  }

  @Test
  @SuppressWarnings({"rawtypes", "unchecked"}) // As with Spring Boot 3.
  void theRegistryHasTheSameLocks() throws Throwable {
    LockRegistry registry = context.getBean(LockRegistry.class);
    registry.executeLocked(
        "billing",
        () -> {
          assertTrue(orders.bill(CurrentLock::isCurrent));
          assertFalse(supplyAsync(() -> registry.obtain("billing").tryLock()).join());
        });
    try (Lease other = swarm.lock("42").acquire(PATIENCE)) {
      assertThrows(
          TimeoutException.class,
          () ->
              registry.executeLocked(Long.valueOf(other.name()), Duration.ofMillis(20), () -> {}));
    }
    assertTrue(isFree("billing"));
  }

  @Test
  void withoutANodeLocksHoldWithinTheContext() throws Exception {
    var off = start("off", "starling.enabled=false");
    Orders alone = off.getBean(Orders.class);
    LockRegistry<?> registry = off.getBean(LockRegistry.class);
    assertFalse(alone.bill(() -> supplyAsync(() -> registry.obtain("billing").tryLock()).join()));
    assertTrue(alone.ship(1, CurrentLock::token).compareTo(alone.ship(1, CurrentLock::token)) < 0);
  }
}

package dev.starling.testkit.locks;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.starling.core.api.HeldLock;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.VirtualSwarm;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The programs that users write first. */
class EverydayLocksTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
  private final List<Lease> received = new ArrayList<>();

  @BeforeEach
  void start() {
    swarm.add("a", "b", "c");
    swarm.start("a", "b", "c");
    swarm.advance(ofSeconds(20));
  }

  private NamedLock on(String node) {
    return swarm.node(node).lock("job");
  }

  private boolean isFree() {
    swarm.advance(ofSeconds(1));
    return await(swarm.node("c").locks()).isEmpty();
  }

  private <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    assertTrue(swarm.advanceUntil(future::isDone, ofSeconds(30)));
    return future.join();
  }

  @Test
  void waitingForACopyOfARequestLetsTimePass() throws Exception {
    on("a").acquireAsync(ofSeconds(5)).toCompletableFuture().get(2, TimeUnit.SECONDS).close();
    on("b").acquireAsync(ofSeconds(5)).toCompletableFuture().join().close();

    assertTrue(isFree());
  }

  @Test
  void aRequestThatMeetsAnElectionSaysSo() {
    String commander = swarm.node("a").topology().commander().orElseThrow().node();
    String other = commander.equals("c") ? "b" : "c";
    swarm.link(other).roundTrip(ofMillis(150)); // So that the election outlasts a request.
    swarm.kill(commander);
    swarm.advance(ofMillis(100));

    for (int attempt = 0; attempt < 100; attempt++) {
      try {
        on(other).acquire(ofMillis(attempt == 0 ? 200 : 2_000)).close();
        assertTrue(attempt > 0);
        return;
      } catch (LockException | InterruptedException e) {
        String why = String.valueOf(e.getMessage());
        assertTrue(why.matches(".*(elect|there is none).*") && !why.contains("right"), why);
      }
    }
    fail("the lock is never granted");
  }

  @Test
  void aWaitWhoseStagesAreAllGivenUpIsWithdrawn() {
    Lease first = on("a").tryAcquire().orElseThrow();
    on("b").acquireAsync(ofMinutes(1)).thenAccept(received::add).cancel(true);
    on("b")
        .acquireAsync(ofMinutes(1))
        .thenApply(received::add)
        .completeExceptionally(new TimeoutException());
    on("c").acquireAsync(ofMinutes(1)).thenApplyAsync(received::add).complete(false);
    swarm.advance(ofSeconds(1));
    first.close();
    assertTrue(isFree());
    assertEquals(List.of(), received);
  }

  @Test
  void aGrantWhoseFunctionStillWaitsForAThreadIsReleasedWhenThatIsGivenUp() {
    List<Runnable> queued = new ArrayList<>();
    CompletableFuture<Lease> grant = on("b").acquireAsync(ofMinutes(1));
    CompletableFuture<?> work = grant.thenAcceptAsync(received::add, queued::add);
    assertFalse(isFree());
    work.cancel(false);
    queued.forEach(Runnable::run);
    assertTrue(isFree());
    assertTrue(grant.isCancelled());
    assertEquals(List.of(), received);
  }

  @Test
  void aLeaseThatAnotherStageWantsOrAFunctionHasSeenIsKept() {
    Lease first = on("a").tryAcquire().orElseThrow();
    CompletableFuture<Lease> grant = on("b").acquireAsync(ofMinutes(1));
    CompletableFuture<Boolean> work =
        grant.thenCompose(lease -> {
          received.add(lease);
          return new CompletableFuture<Boolean>();
        });
    grant.thenAccept(received::add).cancel(false);
    first.close();
    assertFalse(isFree());
    work.cancel(false);
    assertFalse(isFree());
    assertEquals(List.of(true), received.stream().map(Lease::isCurrent).toList());
  }

  @Test
  void aLeaseThatIsClosedDuringAnOutageIsFreeOnceTheCommanderIsBack() {
    Lease lease = on("b").tryAcquire().orElseThrow();
    swarm.cut("a", "b");
    swarm.cut("a", "c");
    swarm.cut("b", "c");
    swarm.advance(ofSeconds(1));
    lease.close();
    swarm.advance(ofMinutes(2));
    swarm.healAll();
    assertTrue(
        swarm.advanceUntil(
            () ->
                swarm.nodes().stream()
                    .allMatch(node -> swarm.node(node).topology().commander().isPresent()),
            ofMinutes(2)));
    swarm.advance(ofSeconds(2));
    assertTrue(isFree());
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry") // Each call of unlock is under test.
  void theViewAsALockIsReentrantAndExcludesOthers() throws InterruptedException {
    Lock lock = on("b").asLock();
    lock.lock();
    assertTrue(on("b").asLock().tryLock());
    assertFalse(on("c").asLock().tryLock(2, TimeUnit.SECONDS));
    CompletableFuture<?> otherThread = CompletableFuture.runAsync(lock::unlock);
    Exception refused = assertThrows(RuntimeException.class, otherThread::join);
    assertTrue(refused.getCause() instanceof IllegalMonitorStateException, refused::toString);
    lock.unlock();
    assertFalse(isFree());
    lock.unlock();
    assertTrue(isFree());
    assertThrows(IllegalMonitorStateException.class, lock::unlock);
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry") // The state after unlock is under test.
  void theThreadThatHoldsTheViewGetsItsLease() {
    Lock lock = on("b").asLock();
    lock.lock();
    Token token = on("b").leaseOfThread().orElseThrow().token();
    assertEquals(token, await(swarm.node("c").locks()).get(0).token());
    assertTrue(CompletableFuture.supplyAsync(on("b")::leaseOfThread).join().isEmpty());
    lock.unlock();
    assertTrue(on("b").leaseOfThread().isEmpty());
  }

  @Test
  void unlockReportsALostLease() {
    Lock lock = on("b").atMost(ofSeconds(5)).asLock();
    lock.lock();
    swarm.advance(ofSeconds(6));
    assertThrows(LockException.class, lock::tryLock);
    LockException lost = assertThrows(LockException.class, lock::unlock);
    assertTrue(lost.toString().contains("maximum holding time"), lost::toString);
    assertTrue(lock.tryLock());
  }

  @Test
  void aThreadThatWaitsForItsOwnLeaseIsTold() {
    assertTrue(on("b").tryAcquire().isPresent());
    LockException taken = assertThrows(LockException.class, () -> on("b").acquire(ofSeconds(2)));
    assertTrue(taken.toString().contains("acquired it itself"), taken::toString);
  }

  @Test
  void aForcedReleaseFreesOnlyTheHolderOfThatToken() {
    Token gone = on("b").atLeast(ofHours(1)).atMost(ofHours(12)).tryAcquire().orElseThrow().token();
    swarm.cut("a", "b");
    swarm.cut("b", "c");
    swarm.advance(ofSeconds(30));
    CompletableFuture<Lease> waiter = on("a").acquireAsync(ofMinutes(1));
    assertTrue(await(on("c").forceRelease(gone)));
    Lease next = await(waiter);
    assertFalse(await(on("c").forceRelease(gone)));
    assertFalse(isFree());
    assertTrue(next.token().sortable().compareTo(gone.sortable()) > 0);

    assertTrue(await(on("c").forceRelease(next.token())));
    swarm.advance(ofSeconds(3));
    assertFalse(next.isCurrent());
  }

  @Test
  void theCommanderReportsATableThatIsNearlyFull() {
    VirtualSwarm withoutVoters = new VirtualSwarm(1, false, Quorum.ONE);
    withoutVoters.add("a");
    withoutVoters.start("a");
    Swarm commander = withoutVoters.node("a");
    int taken = 0;
    while (!commander.problems().toString().contains("nearly full")) {
      String text = String.valueOf(1_000 + taken++).repeat(32);
      NamedLock lock = commander.lock(text).ownedBy(text).atMost(ofMinutes(1));
      assertTrue(lock.tryAcquire().isPresent());
      withoutVoters.advance(ofMillis(20));
    }
    assertEquals(425, taken);
    assertTrue(commander.problems().toString().contains("With voters"));
    withoutVoters.advance(ofMinutes(2));
    assertEquals(List.of(), commander.problems());
  }

  @Test
  void aListOfSeveralPagesIsComplete() {
    List<String> names = IntStream.range(1_000, 1_256).mapToObj(i -> "order-" + i).toList();
    names.forEach(
        name -> swarm.node("a").lock(name).atLeast(ofHours(1)).tryAcquire().orElseThrow().close());
    assertEquals(names, await(swarm.node("b").locks()).stream().map(HeldLock::name).toList());
  }

  @Test
  void aLeaseLastsForNearlyItsWholeMaximum() {
    Lease lease = on("b").atMost(ofMinutes(5)).tryAcquire().orElseThrow();
    swarm.advance(ofMinutes(5).minusSeconds(2));
    assertTrue(lease.isCurrent());
  }

  @Test
  void theViewAsALockHasNoConditions() {
    Exception refused =
        assertThrows(UnsupportedOperationException.class, on("b").asLock()::newCondition);
    assertTrue(refused.toString().contains("conditions"), refused::toString);
  }

  @Test
  void aNodeThatLeavesSaysHowToDrainUnderLocks() {
    assertTrue(on("a").tryAcquire().isPresent());
    CompletableFuture<Lease> waiter = on("b").acquireAsync(ofMinutes(1));
    swarm.leave("b");
    Exception refused = assertThrows(RuntimeException.class, waiter::join);
    assertTrue(refused.toString().contains("handOverOnShutdown(false)"), refused::toString);
  }

  @Test
  void sortableTokensSortLikeTokens() {
    List<String> ascending =
        List.of("9.9.b", "9.10.a", "9." + Long.MAX_VALUE + ".a", "10.0.a").stream()
            .map(text -> Token.parse(text).sortable())
            .toList();
    assertEquals(ascending, ascending.stream().distinct().sorted().toList());
    assertEquals("00000000000000000090000000000000000010", ascending.get(1));
  }
}

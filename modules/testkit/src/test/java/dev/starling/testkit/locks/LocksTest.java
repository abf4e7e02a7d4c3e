package dev.starling.testkit.locks;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.HeldLock;
import dev.starling.core.api.LockException;
import dev.starling.core.api.LockException.Reason;
import dev.starling.core.api.Quorum;
import dev.starling.swarm.Fence;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.StaleTokenException;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Named locks as a program sees them. The node a commands at first. */
class LocksTest {
  private VirtualSwarm swarm = start(Quorum.majorityOf(3));
  private final List<String> lost = new ArrayList<>();

  private static VirtualSwarm start(Quorum quorum) {
    VirtualSwarm swarm = new VirtualSwarm(1, true, quorum);
    swarm.add("a", "b", "c");
    for (String node : swarm.nodes()) {
      swarm.start(node);
      swarm.advance(ofMillis(500));
    }
    swarm.advance(ofSeconds(20));
    assertEquals("a", swarm.node("c").topology().commander().orElseThrow().node());
    return swarm;
  }

  private NamedLock on(String node) {
    return swarm.node(node).lock("job");
  }

  private Lease take(NamedLock lock) {
    Lease lease = lock.tryAcquire().orElseThrow();
    lease.onLost(lost::add);
    return lease;
  }

  private void isolate(String node) {
    swarm.nodes().stream().filter(n -> !n.equals(node)).forEach(other -> swarm.cut(node, other));
  }

  private static void assertFails(Reason reason, String text, Executable request) {
    LockException e = assertThrows(LockException.class, request);
    assertEquals(reason, e.reason(), e::toString);
    assertTrue(String.valueOf(e.getMessage()).contains(text), e::toString);
  }

  @Test
  void oneLeaseHoldsALockAlsoOnOneNode() {
    Lease first = take(on("b").ownedBy("report"));
    assertTrue(on("b").tryAcquire().isEmpty());
    assertFails(Reason.TAKEN, "held by b (report)", () -> on("c").acquire(ofSeconds(7)));
    first.close();
    assertFalse(first.isCurrent());

    Lease second = take(on("c"));
    first.close();
    assertTrue(on("a").tryAcquire().isEmpty());
    Fence fence = Fence.inMemory();
    fence.run(second.token(), () -> {});
    assertThrows(StaleTokenException.class, () -> fence.run(first.token(), () -> {}));
    assertEquals(List.of(), lost);
  }

  @Test
  void waitersAreServedInOrderAndMayCancel() {
    Lease first = take(on("a"));
    List<CompletableFuture<Lease>> waiters = new ArrayList<>();
    for (String node : List.of("c", "a", "b")) {
      waiters.add(on(node).atLeast(ofSeconds(1)).acquireAsync(ofMinutes(5)));
      swarm.advance(ofSeconds(20));
    }
    waiters.get(1).cancel(false);
    first.close();
    swarm.advance(ofMillis(100));
    assertFalse(waiters.get(2).isDone());
    waiters.get(0).getNow(first).close();
    swarm.advance(ofSeconds(1));
    assertTrue(waiters.get(2).getNow(first).isCurrent());
  }

  @Test
  void aLeaseOutlastsTheCommander() {
    Lease lease = take(on("c"));
    isolate("a");
    swarm.advance(ofMinutes(1));
    assertTrue(lease.isCurrent());
    assertTrue(on("b").tryAcquire().isEmpty());
  }

  @Test
  void aRequestWaitsThroughASlowFirstStart() {
    swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
    swarm.add("a", "b", "c");
    swarm.start("a");
    swarm.advance(ofMinutes(1));
    CompletableFuture<Lease> waiter = on("a").acquireAsync(ofMinutes(5));
    swarm.advance(ofSeconds(1));
    assertFalse(waiter.isDone());
    swarm.start("b");
    swarm.start("c");
    swarm.advance(ofMinutes(1));
    assertTrue(waiter.isDone());
    assertTrue(waiter.join().isCurrent());
  }

  @Test
  void aMinorityLosesItsLeaseAndFailsAtOnce() throws InterruptedException {
    Lease lease = take(on("c"));
    isolate("c");
    assertTrue(on("b").acquire(ofSeconds(20)).isCurrent());
    assertFalse(lease.isCurrent());
    assertEquals(1, lost.size());
    assertTrue(lost.get(0).contains("missing: a, b"), lost::toString);

    Duration before = swarm.elapsed();
    assertFails(Reason.UNAVAILABLE, "missing: a, b", () -> on("c").acquire(ofHours(1)));
    lease.close();
    assertEquals(before, swarm.elapsed());
  }

  @Test
  void theMinimumHoldsAfterTheReleaseAndTheDeathOfHolderAndCommander() {
    take(on("a").atLeast(ofMinutes(2))).close();
    swarm.kill("a");
    swarm.advance(ofSeconds(119));
    assertFails(Reason.TAKEN, "minimum holding time", () -> on("b").acquire(ZERO));
    swarm.advance(ofMillis(1_100));
    assertTrue(on("b").tryAcquire().isPresent());
  }

  @Test
  void aLeaseWithAMaximumNeedsNoContactAndEndsInTime() {
    Lease lease = take(on("c").atMost(ofMinutes(2)));
    isolate("c");
    swarm.advance(ofSeconds(105));
    assertTrue(lease.isCurrent());
    swarm.advance(ofSeconds(14));
    assertEquals(List.of("it has reached its maximum holding time"), lost);
    assertFalse(lease.extend(ZERO, ofMinutes(1)));
    assertTrue(on("b").tryAcquire().isEmpty());
    swarm.advance(ofMillis(1_100));
    assertTrue(on("b").tryAcquire().isPresent());
  }

  @Test
  void aReleaseDuringAPartitionArrivesAfterIt() {
    Lease lease = take(on("c").atMost(ofHours(1)));
    isolate("c");
    lease.close();
    swarm.advance(ofSeconds(30));
    swarm.healAll();
    swarm.advance(ofSeconds(40));
    assertTrue(on("b").tryAcquire().isPresent());
  }

  @Test
  void extendReplacesBothTimes() {
    Lease lease = take(on("b").atMost(ofSeconds(2)).atLeast(ofSeconds(2)));
    assertTrue(lease.extend(ofSeconds(50), ofSeconds(60)));
    swarm.advance(ofSeconds(10));
    assertTrue(lease.extend(ofSeconds(3), ofSeconds(4)));
    assertTrue(lease.remaining().compareTo(ofSeconds(4)) < 0);
    lease.close();
    assertFalse(lease.extend(ZERO, ofSeconds(9)));
    assertTrue(on("c").tryAcquire().isEmpty());
    swarm.advance(ofSeconds(3));
    assertTrue(on("c").tryAcquire().isPresent());
  }

  @Test
  void extendToTheShortestMaximumFreesTheLock() {
    for (String node : List.of("a", "b")) {
      for (Duration minimum : List.of(ZERO, ofMillis(1))) {
        Lease lease = take(on(node).atMost(ofHours(1)).atLeast(ofHours(1)));
        assertFalse(lease.extend(minimum, ofMillis(1)));
        swarm.advance(ofSeconds(1));
        take(on("c")).close();
      }
    }
  }

  @Test
  void aLeaseThatIsShortenedDuringAPartitionFreesTheLockAfterIt() {
    Lease lease = take(on("c").atMost(ofHours(1)).atLeast(ofHours(1)));
    isolate("c");
    swarm.advance(ofMinutes(1));
    assertFalse(lease.extend(ZERO, ofMillis(1)));
    swarm.advance(ofMinutes(1));
    assertTrue(on("b").tryAcquire().isEmpty());
    swarm.healAll();
    swarm.advance(ofMinutes(2));
    assertTrue(on("b").tryAcquire().isPresent());
  }

  @Test
  void aGrantThatArrivesLateIsNotCurrent() {
    CompletableFuture<Lease> late = on("c").atMost(ofSeconds(2)).acquireAsync(ZERO);
    swarm.stop("c");
    swarm.advance(ofSeconds(3));
    take(on("b"));
    swarm.resume("c");
    assertTrue(late.isDone());
    assertFalse(late.join().isCurrent());
  }

  @Test
  void aSuspendedMachineLosesItsLease() {
    Lease lease = take(on("c"));
    swarm.stepClock("c", ofMinutes(1));
    assertFalse(lease.isCurrent());
    swarm.stepClock("c", ofMinutes(-1));
    swarm.advance(ofSeconds(16));
    assertFalse(lease.isCurrent());
    assertEquals(1, lost.size());
    assertTrue(on("b").tryAcquire().isPresent());
  }

  @Test
  void leavingWaitsForTheProgramAndReportsWhatStaysOpen() {
    CompletableFuture<Lease> closing = on("a").acquireAsync(ZERO);
    CompletableFuture<Lease> open = swarm.node("b").lock("open").acquireAsync(ZERO);
    swarm.advance(ofSeconds(1));
    closing.join().onLost(why -> closing.join().close());
    assertEquals(List.of(), swarm.node("a").leave().missed());
    assertTrue(on("c").tryAcquire().isPresent());

    assertTrue(swarm.node("b").leave().missed().get(0).contains("\"open\""));
    assertFalse(open.join().isCurrent());
    assertTrue(swarm.node("c").lock("open").tryAcquire().isEmpty());
  }

  @Test
  void theLeavingThreadFreesItsLeasesUnlessTheyHaveAMaximum() {
    take(on("b"));
    take(swarm.node("b").lock("fixed").atMost(ofHours(1)));
    assertEquals(List.of(), swarm.node("b").leave().missed());
    assertTrue(on("c").tryAcquire().isPresent());
    assertTrue(swarm.node("c").lock("fixed").tryAcquire().isEmpty());
    assertEquals(2, lost.size());
  }

  @Test
  void aTaskMayBlockAndAListenerIsToldWhatToUse() {
    List<String> steps = new ArrayList<>();
    Lease first = take(on("b"));
    swarm
        .node("a")
        .topology()
        .whileCommander(term -> steps.add(on("a").acquire(ofMinutes(1)).name()));
    swarm.advance(ofSeconds(10));
    var unused =
        first
            .closeAsync()
            .thenRun(() ->
                steps.add(
                    assertThrows(IllegalStateException.class, () -> on("c").tryAcquire())
                        .getMessage()));
    swarm.advance(ofSeconds(1));
    assertTrue(steps.contains("job") && steps.toString().contains("acquireAsync"), steps::toString);
  }

  @Test
  void listsTheHolders() {
    Lease lease = take(on("b").ownedBy("report"));
    take(swarm.node("c").lock("done").atLeast(ofHours(1))).close();
    take(swarm.node("c").lock("free")).close();
    CompletableFuture<List<HeldLock>> asked = swarm.node("c").locks().toCompletableFuture();
    swarm.advance(ofSeconds(1));
    assertEquals(
        List.of("done c  true", "job b report false"),
        asked.join().stream()
            .map(it -> it.name() + " " + it.node() + " " + it.owner() + " " + it.released())
            .toList());
    assertEquals(lease.token(), asked.join().get(1).token());
  }

  @Test
  void withoutVotersEachSideGrantsAndOneLosesAfterwards() {
    swarm = start(Quorum.ONE);
    take(swarm.node("a").lock("kept").atLeast(ofHours(1)));
    isolate("a");
    swarm.advance(ofSeconds(40));
    assertTrue(swarm.node("b").lock("kept").tryAcquire().isEmpty());
    List<Lease> both = List.of(take(on("a")), take(on("c")));
    swarm.healAll();
    swarm.advance(ofSeconds(60));
    assertEquals(1, both.stream().filter(Lease::isCurrent).count());
  }

  @Test
  void withoutVotersTheTableIsSmall() {
    swarm = start(Quorum.ONE);
    List<Lease> leases = new ArrayList<>();
    assertFails(
        Reason.FULL,
        "too many locks",
        () -> {
          for (int i = 0; i < 1_000; i++) {
            String text = "%0128d".formatted(i);
            leases.add(take(swarm.node("b").lock(text).ownedBy(text).atMost(ofHours(1))));
          }
        });
    assertEquals(200_000 / (128 + 128 + 1 + 120), leases.size());
    leases.get(0).close();
    assertTrue(on("c").tryAcquire().isPresent());
  }

  @Test
  @Tag("slow")
  void theWaitersAreBounded() {
    take(on("c"));
    List<CompletableFuture<Lease>> waiters = new ArrayList<>();
    for (int name = 0; name < 64; name++) {
      take(swarm.node("c").lock("n" + name));
      for (int i = 0; i < 64; i++) {
        waiters.add(swarm.node("a").lock("n" + name).acquireAsync(ofMinutes(1)));
      }
    }
    NamedLock crowded = swarm.node("a").lock("n0");
    for (int i = 0; i < 65_536; i++) {
      waiters.add(crowded.acquireAsync(ofMinutes(1)));
    }
    assertFails(Reason.FULL, "wait behind others", () -> crowded.acquire(ofSeconds(1)));
    assertFails(Reason.FULL, "this node already", () -> on("a").acquire(ofSeconds(1)));
    assertFails(Reason.FULL, "too many locks", () -> on("b").acquire(ofSeconds(1)));
    assertTrue(waiters.stream().noneMatch(CompletableFuture::isDone));
  }

  @Test
  void refusesUnusableArguments() {
    for (Executable wrong :
        List.<Executable>of(
            () -> swarm.node("a").lock(""),
            () -> swarm.node("a").lock("a\tb"),
            () -> swarm.node("a").lock("\ud800"),
            () -> swarm.node("a").lock("é".repeat(65)),
            () -> on("a").ownedBy("\n"),
            () -> on("a").atMost(ZERO),
            () -> on("a").atLeast(ofSeconds(Long.MAX_VALUE)),
            () -> on("a").atMost(ofSeconds(1)).atLeast(ofSeconds(2)),
            () -> on("a").acquire(ofSeconds(-1)))) {
      assertThrows(IllegalArgumentException.class, wrong);
    }
  }
}

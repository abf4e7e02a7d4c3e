package dev.starling.testkit.locks;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.lock.client.Claim;
import dev.starling.core.message.LockMessage;
import dev.starling.swarm.Lease;
import dev.starling.swarm.TaskTerm;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.CoreInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The node {@code b} holds or awaits many locks or shards, and {@code a} commands. */
@Tag("full")
class LockRenewalsTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
  private final List<Lease> leases = new ArrayList<>();
  private final List<TaskTerm> terms = new ArrayList<>();
  private final VirtualLink link;

  LockRenewalsTest() {
    swarm.add("a", "b", "c");

    link = swarm.link("a", "b").rate(1_000_000_000).roundTrip(ofMillis(1));
    swarm.start("a", "b", "c");
    swarm.advance(ofSeconds(20));
    assertTrue(worldOf(swarm).requireProcess("a").core().topology().commands());
  }

  private Lease await(CompletableFuture<Lease> lease) {
    assertTrue(swarm.advanceUntil(lease::isDone, ofSeconds(60)));
    return lease.join();
  }

  private Lease acquire(String node, String name) {
    return await(swarm.node(node).lock(name).acquireAsync(ofSeconds(30)));
  }

  private void hold(int count) {
    while (leases.size() < count) {
      leases.add(acquire("b", "device-" + leases.size()));
    }
    swarm.advance(ofSeconds(10));
  }

  private long bytesWhileAllLast(Duration time) {
    long before = link.bytes();
    swarm.advance(time);
    assertTrue(leases.stream().allMatch(Lease::isCurrent));
    return link.bytes() - before;
  }

  @Test
  void tenTimesTheLocksCostTheSameBytes() {
    hold(100);
    long few = bytesWhileAllLast(ofSeconds(30));
    hold(1_000);
    long many = bytesWhileAllLast(ofSeconds(30));
    assertTrue(many <= 1.2 * few, many + " bytes instead of " + few);
  }

  /** The kit fails if a node wakes for each of them. */
  @Test
  void locksThatWereTakenInARowShareOneTimer() {
    for (int i = 0; i < 1_000; i++) {
      var unused =
          swarm.node("b").lock("device-" + i).acquireAsync(ofSeconds(5)).thenAccept(leases::add);
      swarm.advance(ofMillis(2));
    }
    bytesWhileAllLast(ofSeconds(20));
    assertEquals(1_000, leases.size());
  }

  @Test
  void locksOutlastLostMessagesAndTheirCommander() {
    hold(50);
    for (String node : List.of("a", "b")) {
      worldOf(swarm).requireProcess(node).lose((to, message) -> message instanceof LockMessage);
      bytesWhileAllLast(ofSeconds(3));
      worldOf(swarm).requireProcess(node).lose((to, message) -> false);
      bytesWhileAllLast(ofSeconds(20));
    }
    swarm.kill("a");
    bytesWhileAllLast(ofSeconds(40));
  }

  @Test
  void locksOutlastARoundTripOfMoreThanTheirInterval() {
    hold(50);
    link.roundTrip(ofSeconds(3));
    for (int i = 0; i < 10; i++) {
      leases.add(acquire("b", "late-" + i));
    }
    bytesWhileAllLast(ofSeconds(30));
  }

  @Test
  void theLocksOfAFrozenNodeAreFreeAfterThreeLeases() {
    hold(50);
    swarm.stop("b");
    Duration since = swarm.elapsed();
    acquire("c", "device-7");
    assertTrue(swarm.elapsed().minus(since).toMillis() <= 15_100);
    assertTrue(leases.stream().noneMatch(Lease::isCurrent));
  }

  @Test
  void aLockWhoseReleaseIsLostIsNotRenewedWithTheOthers() {
    hold(5);
    worldOf(swarm)
        .requireProcess("b")
        .lose((to, message) -> message instanceof LockMessage.Request);
    var unused = leases.remove(0).closeAsync();
    assertTrue(acquire("c", "device-0").isCurrent());
    bytesWhileAllLast(ofSeconds(20));
  }

  @Test
  void aHolderThatMissesAForcedReleaseLearnsOfItWithTheNextRound() {
    hold(5);
    worldOf(swarm)
        .requireProcess("a")
        .lose(
            (to, message) -> message instanceof LockMessage.Answer answer && answer.number() == 0);
    Lease forced = leases.remove(0);
    worldOf(swarm)
        .requireProcess("c")
        .input(
            CoreInput.of(CoreInput.Kind.CALL, "force"),
            (core, now) ->
                core.locks()
                    .client(now)
                    .force(now, forced.name(), forced.token().sortable(), Claim.Caller.NONE));
    bytesWhileAllLast(ofSeconds(3));
    assertFalse(forced.isCurrent());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void aLeaseBesideOthersGetsNearlyAllOfItsMaximumAndNoMore(int takenBefore) {
    hold(takenBefore);
    Lease limited =
        await(swarm.node("b").lock("job").atMost(ofSeconds(600)).acquireAsync(ofSeconds(5)));
    hold(5);
    swarm.advance(ofSeconds(490));
    assertTrue(limited.remaining().toSeconds() >= 88, limited.remaining()::toString);
    swarm.advance(ofSeconds(98));
    assertTrue(limited.isCurrent());
    bytesWhileAllLast(ofSeconds(2));
    assertFalse(limited.isCurrent());
  }

  private CompletableFuture<Lease> waitFor(String node, String name, int seconds) {
    CompletableFuture<Lease> lease = swarm.node(node).lock(name).acquireAsync(ofSeconds(seconds));
    swarm.advance(ofMillis(20));
    return lease;
  }

  private long bytesOfWaitingFor(int count) {
    while (leases.size() < count) {
      String name = "device-" + leases.size();
      leases.add(acquire("c", name));
      assertFalse(waitFor("b", name, 600).isDone());
    }
    swarm.advance(ofSeconds(10));
    return bytesWhileAllLast(ofSeconds(30));
  }

  @Test
  void waitingForTenTimesTheLocksCostsTheSameBytes() {
    long few = bytesOfWaitingFor(20);
    long many = bytesOfWaitingFor(200);
    assertTrue(many <= 1.2 * few, many + " bytes instead of " + few);
  }

  @Test
  void waitersKeepTheirOrderAndLearnOfTheNextHolder() {
    Lease first = acquire("a", "job");
    CompletableFuture<Lease> second = waitFor("b", "job", 600);
    swarm.advance(ofSeconds(30));
    CompletableFuture<Lease> third = waitFor("c", "job", 40);
    swarm.advance(ofSeconds(30));
    var unused = first.closeAsync();
    assertTrue(swarm.advanceUntil(second::isDone, ofMillis(100)));
    String why = assertThrows(CompletionException.class, () -> await(third)).toString();
    assertTrue(why.contains("is held by b"), why);
  }

  @Test
  void aWaiterThatMissesItsTurnGetsTheLockWithTheNextRound() {
    Lease first = acquire("c", "job");
    CompletableFuture<Lease> second = waitFor("b", "job", 600);
    swarm.advance(ofSeconds(30));
    loseTurns();
    var unused = first.closeAsync();
    assertTrue(swarm.advanceUntil(second::isDone, ofMillis(2_600)));
    assertTrue(second.join().isCurrent());
  }

  private void loseTurns() {
    worldOf(swarm)
        .requireProcess("a")
        .lose((to, message) ->
            message instanceof LockMessage.Answer answer
                && answer.result() == LockMessage.Result.TURN);
  }

  private void join(int firstGroup, int endGroup, String... nodes) {
    for (String node : nodes) {
      for (int i = firstGroup; i < endGroup; i++) {
        swarm.node(node).shards("group-" + i, 3).whileOwner((shard, term) -> terms.add(term));
      }
    }
    swarm.advance(ofSeconds(5));
  }

  private List<TaskTerm> currentTerms() {
    return terms.stream().filter(TaskTerm::isCurrent).toList();
  }

  @Test
  void tenTimesTheGroupsOfShardsCostTheSameBytes() {
    join(0, 5, "a", "b", "c");
    long few = bytesWhileAllLast(ofSeconds(30));
    join(5, 50, "a", "b", "c");
    List<TaskTerm> before = currentTerms();
    long many = bytesWhileAllLast(ofSeconds(30));
    assertEquals(150, before.size());
    assertEquals(before, currentTerms());
    assertTrue(many <= 1.2 * few, many + " bytes instead of " + few);
  }

  @Test
  void theNextCommanderContinuesTheLeasesOfAllGroups() {
    join(0, 20, "a", "b", "c");
    swarm.advance(ofSeconds(30));
    List<TaskTerm> others =
        currentTerms().stream().filter(term -> !term.token().node().equals("a")).toList();
    swarm.kill("a");
    swarm.advance(ofSeconds(10));
    assertEquals(40, others.size());
    assertTrue(others.stream().allMatch(TaskTerm::isCurrent));
    assertEquals(60, currentTerms().size());
  }

  @Test
  void shardsMoveAlthoughTheirOwnerMissesItsTurn() {
    join(0, 2, "b");
    loseTurns();
    join(0, 1, "c");
    assertEquals(1, swarm.node("c").shards("group-0", 3).owned().size());
  }

  private List<String> lossesOfB() {
    return swarm.node("b").problems().stream()
        .filter(problem -> problem.code().equals("lease-lost"))
        .map(Problem::about)
        .toList();
  }

  @Test
  void lostLocksAndShardsAreOneProblemEach() {
    hold(150);
    join(0, 5, "a", "b", "c");
    worldOf(swarm).requireProcess("b").lose((to, message) -> message instanceof LockMessage);
    swarm.advance(ofSeconds(20));
    assertEquals(List.of("locks", "shards"), lossesOfB());
    assertTrue(leases.stream().noneMatch(Lease::isCurrent));
    swarm.advance(ofSeconds(125));
    assertEquals(List.of(), lossesOfB());
  }

  @Test
  void leasesThatEndAsPlannedAreNoProblem() {
    Lease lease =
        await(swarm.node("b").lock("job").atMost(ofSeconds(2)).acquireAsync(ofSeconds(5)));
    join(0, 5, "b");
    join(0, 5, "a", "c");
    swarm.advance(ofSeconds(30));
    assertFalse(lease.isCurrent());
    assertEquals(List.of(), lossesOfB());
  }
}

package dev.starling.core.topology;

import static dev.starling.core.topology.TopologyBench.ELDER;
import static dev.starling.core.topology.TopologyBench.SELF;
import static dev.starling.core.topology.TopologyBench.YOUNGER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent.CommanderChanged;
import dev.starling.core.api.SwarmEvent.RoleChanged;
import dev.starling.core.api.SwarmEvent.StatusChange;
import dev.starling.core.api.Token;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.JoinState;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.Vote;
import dev.starling.core.message.VoteMemory;
import dev.starling.core.message.VoteMessage;
import dev.starling.core.message.VoteMessage.TermReleased;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class TopologyManagerTest {
  private static final Duration LEASE = HealthConfig.DEFAULT.suspectAfter();
  private static final Vote KEPT = new Vote(5, "a", 1);

  @Test
  void theOldestKnownNodeDoesNotCommandWhileALargeSwarmForms() {
    TopologyBench node = new TopologyBench(1, Vote.NONE, true);
    node.isLearning = true;
    node.joinYounger("y");

    node.advance(Duration.ofSeconds(30));
    assertFalse(node.topology.commands());

    node.isLearning = false;
    node.topology.decide(node.now());
    assertTrue(node.topology.commands());
  }

  @Test
  void theFirstNodeIsCommander() {
    TopologyBench bench = new TopologyBench(1, Vote.NONE, true);
    bench.join("z", ELDER);
    Commander z = new Commander(1, new Token(9, ELDER, "z"));
    bench.receive("z", TopologyBench.state(ELDER, JoinState.JOINED, 0, z));
    assertEquals(z, bench.topology.commander());

    bench.die("z");
    assertEquals(SELF, commander(bench).node());
    assertTrue(commander(bench).token().term() > 9, "the token increases");
  }

  /**
   * Otherwise each would repeatedly choose a term above the other's until their births are final.
   */
  @Test
  void twoCommandersThatConnectDoNotOutbidEachOther() {
    TopologyBench bench = new TopologyBench(1, Vote.NONE, true);
    bench.advance(TopologyConfig.DEFAULT.discoveryGrace().plusSeconds(1));
    assertEquals(SELF, commander(bench).node());
    bench.connect("b");
    for (long term = 1L << 42; term < (1L << 42) + 5; term++) {
      Commander b = new Commander(1, new Token(term, YOUNGER, "b"));
      bench.receive("b", TopologyBench.state(YOUNGER, JoinState.LONE, 1, b));
      bench.advance(Duration.ofMillis(20));
    }
    assertEquals(1, changes(bench), bench.events.toString());
    bench.advance(Duration.ofSeconds(1));
    assertEquals(2, changes(bench), bench.events.toString());
    assertEquals((1L << 42) + 5, commander(bench).token().term());
  }

  @Test
  void aNodeWithoutQuorumFollowsTheCommanderThatOthersElected() {
    TopologyBench bench = new TopologyBench(1, Vote.NONE, true);
    bench.advance(TopologyConfig.DEFAULT.discoveryGrace().plusSeconds(1));
    assertEquals(SELF, commander(bench).node());
    bench.join("b", YOUNGER);
    Commander b = new Commander(1, new Token(1L << 42, YOUNGER, "b"));
    bench.receive(
        "b",
        new VoteMessage.Request(
            1L << 42, 1, YOUNGER, true, 0, null, VoteMessage.Verdict.NONE, false));
    bench.receive("b", TopologyBench.state(YOUNGER, JoinState.JOINED, 0, b));
    assertEquals(b, commander(bench));
    bench.advance(Duration.ofMinutes(1));
    assertEquals(b, commander(bench));
  }

  @Test
  void theFirstStateOfAMemberIsNoRoleChange() {
    TopologyBench bench = new TopologyBench(1, Vote.NONE, true);
    bench.connect("b");
    bench.topology.decide(bench.now());
    bench.receive("b", TopologyBench.state(YOUNGER, JoinState.JOINED, 0, null));
    assertEquals(Role.WINGMATE, bench.topology.snapshot(bench.now()).role("b", 0));
    assertTrue(bench.events.stream().noneMatch(RoleChanged.class::isInstance));
  }

  @Test
  void aSnapshotShowsAnExpiredLeaseEvenIfNothingRan() {
    TopologyBench bench = new TopologyBench(2, KEPT, true);
    bench.joinYounger("b");
    bench.advance(LEASE.plus(LEASE.dividedBy(10)).plusMillis(10));
    VoteMessage.Request claim = last(bench.sent(VoteMessage.Request.class));
    bench.receive("b", new VoteMessage.Granted(claim.term(), claim.number(), 0, 0, 0));
    TopologySnapshot published = bench.topology.snapshot(bench.now());
    assertEquals(commander(bench), published.commander(bench.now().nanos()));
    assertEquals(SELF, commander(bench).node());
    long sentNanos = bench.now().nanos();

    bench.stall(LEASE.multipliedBy(2));
    assertNull(published.commander(bench.now().nanos()));
    assertNull(published.commander(sentNanos + LEASE.toNanos()));
  }

  @Test
  void aCommanderGivesUpAfterItsMachineWasSuspended() {
    TopologyBench bench = new TopologyBench(2, KEPT, true);
    bench.joinYounger("b");
    bench.advance(LEASE.plus(LEASE.dividedBy(10)).plusMillis(10));
    VoteMessage.Request claim = last(bench.sent(VoteMessage.Request.class));
    bench.receive("b", new VoteMessage.Granted(claim.term(), claim.number(), 0, 0, 0));
    assertEquals(SELF, commander(bench).node());

    bench.suspendMachine(LEASE.multipliedBy(2));
    bench.topology.decide(bench.now());
    assertNull(bench.topology.commander());
    assertEquals(claim.term(), last(bench.sent(TermReleased.class)).term());
  }

  @Test
  void aVoteIsSentOnlyOnceItIsStored() {
    TopologyBench bench = new TopologyBench(2, KEPT, false);
    bench.join("b", ELDER);
    bench.advance(LEASE.multipliedBy(2));
    bench.receive(
        "b",
        new VoteMessage.Request(
            1L << 42, 1, ELDER, false, 0, null, VoteMessage.Verdict.NONE, false));
    assertEquals(new Vote(1L << 42, "b", 1, LEASE.toMillis(), 0, null), last(bench.beingKept));
    assertEquals(List.of(), bench.sent(VoteMessage.Granted.class));
    bench.kept();
    assertEquals(
        List.of(new VoteMessage.Granted(1L << 42, 1, 0, 0, 0)),
        bench.sent(VoteMessage.Granted.class));
  }

  /**
   * The candidate may count on the vote for the duration of a lease, even if the voter has
   * restarted.
   */
  @Test
  void aStoredVoteBindsForALeaseAfterARestart() {
    TopologyBench bench = new TopologyBench(2, KEPT, true);
    bench.join("b", ELDER);
    bench.advance(LEASE);
    bench.receive(
        "b",
        new VoteMessage.Request(
            1L << 42, 1, ELDER, false, 0, null, VoteMessage.Verdict.NONE, false));
    assertEquals(1, bench.sent(VoteMessage.Denied.class).size());
    bench.advance(LEASE.dividedBy(10));
    bench.receive(
        "b",
        new VoteMessage.Request(
            1L << 42, 2, ELDER, false, 0, null, VoteMessage.Verdict.NONE, false));
    assertEquals(1, bench.sent(VoteMessage.Granted.class).size());
  }

  @Test
  void dueActionsDoNotWaitForTheNextPing() {
    TopologyBench bench = new TopologyBench(2, KEPT, true);
    bench.joinYounger("b");
    bench.advance(LEASE.plus(LEASE.dividedBy(10)).minusMillis(1));
    assertEquals(List.of(), bench.sent(VoteMessage.Request.class));
    bench.advance(Duration.ofMillis(1));
    assertEquals(1, bench.sent(VoteMessage.Request.class).size());
  }

  /** The stored vote may be that of an old backup, so a later incarnation proves nothing. */
  @Test
  void aRestartedVoterWaitsForALeaseEvenIfItsStoredVoteHasEnded() {
    TopologyBench bench = new TopologyBench(2, new Vote(5, "a", 0), true);
    bench.join("a", YOUNGER);
    bench.join("b", ELDER);
    bench.receive(
        "b",
        new VoteMessage.Request(
            1L << 42, 1, ELDER, false, 0, null, VoteMessage.Verdict.NONE, false));
    assertEquals(1, bench.sent(VoteMessage.Denied.class).size());
    bench.advance(LEASE.plus(LEASE.dividedBy(10)));
    bench.receive(
        "b",
        new VoteMessage.Request(
            1L << 42, 2, ELDER, false, 0, null, VoteMessage.Verdict.NONE, false));
    assertEquals(1, bench.sent(VoteMessage.Granted.class).size());
  }

  @Test
  void aRestartedVoterRenewsItsVoteForTheCommander() {
    TopologyBench bench = new TopologyBench(2, KEPT, true);
    bench.join("a", ELDER);
    bench.receive(
        "a",
        new VoteMessage.Request(
            KEPT.term(), 1, ELDER, true, 0, null, VoteMessage.Verdict.NONE, false));
    assertEquals(1, bench.sent(VoteMessage.Granted.class).size());
  }

  @Test
  void aVoteThatCannotBeStoredIsNotSent() {
    TopologyBench bench = new TopologyBench(2, KEPT, false);
    bench.advance(LEASE.multipliedBy(2));
    bench.join("b", ELDER);
    int before = bench.beingKept.size();
    for (int number = 1; number <= 3; number++) {
      bench.receive(
          "b",
          new VoteMessage.Request(
              1L << 42, number, ELDER, true, 0, null, VoteMessage.Verdict.NONE, false));
      assertEquals(before + number, bench.beingKept.size());
      assertEquals(List.of(), bench.sent(VoteMessage.Granted.class));
      if (number < 3) {
        bench.topology.handleVoteNotStored(bench.now(), last(bench.beingKept));
      }
    }
    bench.kept();
    assertEquals(3, last(bench.sent(VoteMessage.Granted.class)).number());
  }

  /** A firewall that rejects packets looks the same, while the commander is alive and cut off. */
  @Test
  void aRefusedConnectionDoesNotEndTheLeaseOfACommander() {
    TopologyBench bench = new TopologyBench(2, KEPT, true);
    bench.advance(LEASE.multipliedBy(2));
    bench.join("b", ELDER);
    bench.join("c", ELDER + 1);
    bench.receive(
        "b",
        new VoteMessage.Request(
            1L << 42, 1, ELDER, true, 0, null, VoteMessage.Verdict.NONE, false));
    assertEquals("b", commander(bench).node());
    bench.die("b");
    assertNull(bench.topology.commander());
    VoteMessage.Request request =
        new VoteMessage.Request(
            (1L << 42) + 1, 1, ELDER + 1, false, 0, null, VoteMessage.Verdict.NONE, false);
    bench.receive("c", request);
    assertEquals(1, bench.sent(VoteMessage.Granted.class).size());
    bench.advance(LEASE.plus(LEASE.dividedBy(10)));
    bench.receive("c", request);
    assertEquals(2, bench.sent(VoteMessage.Granted.class).size());
  }

  /** The process that was thought dead is the same one, so its incarnation has not changed. */
  @Test
  void aCommanderWhoseConnectionWasRefusedIsFollowedAgain() {
    TopologyBench bench = new TopologyBench(2, KEPT, true);
    bench.advance(LEASE.multipliedBy(2));
    bench.join("b", ELDER);
    bench.receive(
        "b",
        new VoteMessage.Request(
            1L << 42, 1, ELDER, true, 0, null, VoteMessage.Verdict.NONE, false));
    bench.die("b");
    assertNull(bench.topology.commander());
    bench.join("b", ELDER);
    bench.receive(
        "b",
        new VoteMessage.Request(
            1L << 42, 2, ELDER, true, 0, null, VoteMessage.Verdict.NONE, false));
    assertEquals("b", commander(bench).node());
  }

  /** A firewall separates it from this node for good, and another member still reaches it. */
  @Test
  void aCommanderWhoseConnectionWasRefusedIsFollowedThroughOthers() {
    TopologyBench bench = new TopologyBench(2, KEPT, true);
    bench.join("b", ELDER);
    bench.join("c", YOUNGER);
    bench.die("b");
    Commander b = new Commander(1, new Token(1L << 42, ELDER, "b"));
    bench.receive(
        "c",
        new TopologyMessage.State(
            1, YOUNGER, JoinState.JOINED, 0, Role.AUTO, 1, VoteMemory.KEPT, null, b, List.of("b")));
    assertNull(bench.topology.commander());
    bench.topology.handleMemberChanged(
        bench.now(), new StatusChange(1, "b", NodeStatus.DOWN, NodeStatus.HEALTHY));
    bench.topology.decide(bench.now());
    assertEquals(b, commander(bench));
  }

  /** Accepted, it would leave no higher term for any later election. */
  @Test
  void aTermFarInTheFutureIsIgnoredFromPeersAndFromTheDisk() {
    TopologyBench bench = new TopologyBench(2, new Vote(1L << 62, "a", 1), true);
    bench.joinYounger("b");
    for (long promised : new long[] {1L << 46, (1L << 62) - 1, Long.MAX_VALUE}) {
      bench.receive("b", new VoteMessage.Denied(1, 1, promised, null));
    }
    bench.advance(LEASE.multipliedBy(2));
    bench.receive(
        "b",
        new VoteMessage.History(
            last(bench.sent(VoteMessage.HistoryRequest.class)).number(), 7, VoteMemory.KEPT, 2));
    bench.advance(Duration.ofSeconds(1));
    assertTrue(last(bench.sent(VoteMessage.Request.class)).term() < 1L << 42);
  }

  private static Commander commander(TopologyBench bench) {
    return Objects.requireNonNull(bench.topology.commander(), "there is no commander");
  }

  private static long changes(TopologyBench bench) {
    return bench.events.stream().filter(CommanderChanged.class::isInstance).count();
  }

  private static <T> T last(List<T> list) {
    assertTrue(!list.isEmpty(), "the list is empty");
    return list.get(list.size() - 1);
  }
}

package dev.starling.core.topology;

import static dev.starling.core.topology.SeatsBench.BOUND;
import static dev.starling.core.topology.SeatsBench.LEASE;
import static dev.starling.core.topology.SeatsBench.OLD_TERM;
import static dev.starling.core.topology.SeatsBench.TERM;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Token;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.Vote;
import dev.starling.core.message.VoteMessage;
import dev.starling.core.message.VoterSet;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules by which a node leads before the lease of the last leader, {@code a}, has ended. */
class DebtsTest {
  private static final VoterSet THREE = SeatsBench.voters("abm");
  private static final VoterSet FIVE = SeatsBench.voters("abcdm");
  private static final Commander FIRST = new Commander(1, new Token(OLD_TERM, 'a', "a"));

  /** Returns a voter whose leader has just renewed its lease. */
  private static SeatsBench follower(VoterSet voters, String elders) {
    SeatsBench bench = SeatsBench.voter(voters, elders);
    assertEquals("granted", bench.renew("a", OLD_TERM, voters));
    return bench;
  }

  /** Returns a node that has given up its leader, and asks these younger nodes for their votes. */
  private static SeatsBench successor(VoterSet voters, String others) {
    SeatsBench bench = SeatsBench.restarted(voters, LockKeeper.NONE);
    others.chars().forEach(name -> bench.joinYounger(Character.toString(name), name));
    assertFalse(bench.request().won());
    return bench;
  }

  private static void renewWaiting(SeatsBench bench, String from, long term) {
    bench.node.receive(
        from,
        new VoteMessage.Request(
            term,
            2,
            from.charAt(0),
            true,
            LEASE.toMillis(),
            THREE.inTerm(term),
            VoteMessage.Verdict.NONE,
            true));
  }

  private static Duration lastDebt(SeatsBench bench) {
    return ofMillis(bench.node.sent(VoteMessage.Granted.class).getLast().debtMillis());
  }

  /** Lets these voters, which owe nothing any more, renew their votes for a while. */
  private static void support(SeatsBench bench, String voters, Duration time) {
    for (long left = time.toMillis(); left > 0; left -= 100) {
      bench.answer(voters);
      bench.advance(ofMillis(Math.min(100, left)));
    }
  }

  @Test
  void aVoterGivesUpALeaderThatRefusesAndNamesItsDebtEachTime() {
    SeatsBench bench = follower(THREE, "ab");
    bench.advance(ofSeconds(1));
    bench.node.die("a");

    assertEquals("granted", bench.ask("b", TERM + 1, THREE));
    assertEquals(BOUND.minusSeconds(1), lastDebt(bench));
    bench.advance(ofSeconds(1));
    renewWaiting(bench, "b", TERM + 1);
    assertEquals(BOUND.minusSeconds(2), lastDebt(bench));
    assertNull(bench.node.topology.commander());
    assertEquals(new Commander(1, new Token(TERM + 1, 'b', "b")), bench.mandate().leader());
  }

  @Test
  void aVoterThatStillHearsItsLeaderOwesWhenItSupportsTheNext() {
    SeatsBench bench = follower(THREE, "ab");
    renewWaiting(bench, "b", TERM);
    assertEquals(BOUND, lastDebt(bench));
  }

  @Test
  void aNodeStandsEarlyOnlyIfAMajoritySayThatTheyHaveNoLeader() {
    SeatsBench bench = follower(THREE, "a");
    bench.joinYounger("b", 'b');
    bench.follow("b", FIRST);
    bench.node.die("a");
    bench.advance(ofSeconds(3));
    assertEquals(List.of(), bench.node.sent(VoteMessage.Request.class));

    bench.follow("b", null);
    assertFalse(bench.request().won());
  }

  @Test
  void aLeaderCommandsWhenTheDebtsOfAMajorityHaveRunOut() {
    SeatsBench bench = successor(FIVE, "bcd");
    bench.grant("b", bench.request(), ofSeconds(2));
    bench.grant("c", bench.request(), ofSeconds(9));
    assertTrue(bench.request().won() && bench.request().waits());
    assertEquals(ofSeconds(9).toNanos(), bench.mandate().untilCommandNanos(bench.now()));
    bench.grant("d", bench.request(), ofSeconds(1));
    assertEquals(BOUND.toNanos(), bench.mandate().untilCommandNanos(bench.now()));

    support(bench, "bd", BOUND.minusMillis(1));
    assertFalse(bench.commands());
    assertTrue(bench.node.sent(TopologyMessage.State.class).getLast().waits());
    bench.advance(ofMillis(1));
    assertTrue(bench.commands());
    assertFalse(bench.request().waits());
  }

  @Test
  void aLeaderCommandsAtOnceWhenAllSeatsSupportIt() {
    SeatsBench bench = successor(THREE, "ab");
    bench.grant("b", bench.request(), BOUND);
    assertFalse(bench.commands());
    bench.grant("a", bench.request(), BOUND);
    assertTrue(bench.commands());
  }

  @Test
  void aSingleSeatIsNotEnoughForThat() {
    SeatsBench bench =
        SeatsBench.restarted(SeatsBench.voters("m").withWanted(3, 3), LockKeeper.NONE);
    bench.advance(BOUND.minusMillis(1));
    assertTrue(bench.node.topology.leads());
    assertFalse(bench.commands());
    bench.advance(ofMillis(1));
    assertTrue(bench.commands());
  }

  @Test
  void aReleaseEndsNoDebtButTheRenewalOfACommanderDoes() {
    SeatsBench bench = follower(THREE, "ab");
    bench.node.die("a");
    renewWaiting(bench, "b", TERM);
    bench.node.receive("b", new VoteMessage.TermReleased(TERM));
    assertEquals("granted", bench.ask("b", TERM + 1, THREE.inTerm(TERM)));
    assertEquals(BOUND, lastDebt(bench));

    assertEquals("granted", bench.renew("b", TERM + 1, THREE.inTerm(TERM + 1)));
    assertEquals(Duration.ZERO, lastDebt(bench));
  }

  @Test
  void noSeatChangesWhileTheLeaderWaits() {
    SeatsBench bench = successor(THREE, "bc");
    support(bench, "bc", BOUND.minusMillis(100));
    assertEquals(THREE.seats(), bench.written().seats());

    support(bench, "bc", ofSeconds(1));
    assertTrue(bench.written().hasSeat('c'));
  }

  @Test
  void aVoterStoresTheLongerLeaseWhileItOwes() {
    SeatsBench bench = SeatsBench.voter(THREE, "ab");
    bench.node.receive(
        "a",
        new VoteMessage.Request(
            OLD_TERM, 1, 'a', true, 30_000, THREE, VoteMessage.Verdict.NONE, false));
    bench.node.die("a");
    renewWaiting(bench, "b", TERM);
    Vote stored = bench.lastVote();
    assertEquals("b", stored.node());

    SeatsBench restarted = new SeatsBench(3, stored, LockKeeper.NONE);
    restarted.joinElder("b", 1);
    renewWaiting(restarted, "b", TERM);
    assertEquals(ofSeconds(33), lastDebt(restarted));
    restarted.renew("b", TERM, THREE.inTerm(TERM));
    assertEquals(LEASE.toMillis(), restarted.lastVote().leaseMillis());
  }

  @Test
  void aVoterDoesNotGiveUpALeaderWhoseSetItLacks() {
    VoterSet earlier = THREE.inTerm(OLD_TERM - 1);
    SeatsBench bench = SeatsBench.voter(earlier, "ab");
    assertEquals("granted", bench.renew("a", OLD_TERM, earlier));
    bench.node.die("a");
    assertEquals("LEASE_RUNNING", bench.ask("b", TERM, earlier));
  }

  @Test
  void aRestartedVoterVotesAtOnceAndOwesTheRestOfALease() {
    SeatsBench bench = SeatsBench.restarted(THREE, LockKeeper.NONE);
    bench.joinElder("b", 1);
    bench.advance(ofMillis(300));
    assertEquals("granted", bench.ask("b", TERM, THREE));
    assertEquals(BOUND.minusMillis(300), lastDebt(bench));
  }

  @Test
  void aVoterThatRestartsBeforeItHasTheSetOfTheWinnerOwesWhenItRenewsItsVote() {
    Vote stored = new Vote(TERM, "b", 1, LEASE.toMillis(), 'm', THREE);
    SeatsBench bench = new SeatsBench(3, stored, LockKeeper.NONE);
    bench.joinElder("b", 1);
    renewWaiting(bench, "b", TERM);
    assertEquals(BOUND, lastDebt(bench));
  }

  @Test
  void aCandidateOfProtocol3GetsNoVoteWhileADebtRuns() {
    SeatsBench bench = SeatsBench.restarted(THREE, LockKeeper.NONE);
    bench.node.older.add("b");
    bench.joinElder("b", 1);
    assertEquals("LEASE_RUNNING", bench.ask("b", TERM, THREE));
    bench.advance(BOUND);
    assertEquals("granted", bench.ask("b", TERM + 1, THREE));
  }

  @Test
  void aVoterOfProtocol3MakesNoEarlyCandidate() {
    SeatsBench bench = SeatsBench.restarted(THREE, LockKeeper.NONE);
    bench.node.older.add("b");
    bench.joinYounger("b", 'b');
    bench.advance(BOUND.minusMillis(1));
    assertEquals(List.of(), bench.node.sent(VoteMessage.Request.class));
    bench.advance(ofMillis(1));
    assertFalse(bench.request().won());
  }

  @Test
  void aLeaderThatWaitsNeitherAsksNorReadsANodeOfProtocol3() {
    SeatsBench bench = SeatsBench.restarted(FIVE, LockKeeper.NONE);
    bench.node.older.add("d");
    "dbc".chars().forEach(name -> bench.joinYounger(Character.toString(name), name));
    bench.grant("d", bench.request());
    bench.grant("b", bench.request(), BOUND);
    assertTrue(bench.request().waits());
    assertTrue(bench.mandate().hasPromised("b"));
    assertFalse(bench.mandate().hasPromised("d"));
    assertEquals(0, renewalsTo(bench, "d"));

    support(bench, "bc", BOUND);
    assertTrue(renewalsTo(bench, "d") > 0);
    assertTrue(bench.mandate().hasPromised("d"));
  }

  private static long renewalsTo(SeatsBench bench, String node) {
    return bench.node.sent.stream()
        .filter(sent -> sent.to().equals(node))
        .filter(sent -> sent.message() instanceof VoteMessage.Request request && request.won())
        .count();
  }
}

package dev.starling.core.topology;

import static dev.starling.core.topology.SeatsBench.BOUND;
import static dev.starling.core.topology.SeatsBench.LEASE;
import static dev.starling.core.topology.SeatsBench.OLD_TERM;
import static dev.starling.core.topology.SeatsBench.TERM;
import static dev.starling.core.topology.SeatsBench.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.Vote;
import dev.starling.core.message.VoteMemory;
import dev.starling.core.message.VoteMessage;
import dev.starling.core.message.VoteMessage.Request;
import dev.starling.core.message.VoteRule;
import dev.starling.core.message.VoterSet;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** What keeps out a second commander, and is not in the model: clocks, delays and lost memory. */
class ElectionSafetyTest {
  private static final VoterSet SET = voters("mab");
  private static final Duration MOMENT = Duration.ofMillis(1);

  @Test
  void aLeaseCountsFromTheRequestAndEndsWithTheVoteThatDecides() {
    SeatsBench bench = SeatsBench.commander(voters("mabcd"), "abc", LockKeeper.NONE);
    bench.advance(Duration.ofSeconds(1));
    Request first = bench.request();
    bench.advance(Duration.ofSeconds(2));
    bench.grant("a", first);
    bench.answer("b");

    bench.node.stall(LEASE.minusSeconds(2).minus(MOMENT));
    assertTrue(bench.commands());
    bench.node.stall(MOMENT);
    assertFalse(bench.commands());
  }

  @Test
  void aCommanderCountsOnNoLongerALeaseThanTheVoterGrants() {
    SeatsBench bench = SeatsBench.candidate(SET, "a", LockKeeper.NONE);
    Request claim = bench.request();
    bench.node.receive("a", new VoteMessage.Granted(claim.term(), claim.number(), 500, 'a', 0));
    assertTrue(bench.commands());

    bench.node.stall(Duration.ofMillis(500));
    assertFalse(bench.commands());
  }

  @Test
  void aLateVoteDoesNotRenewALeaseThatHasEnded() {
    SeatsBench bench = SeatsBench.commander(SET, "ab", LockKeeper.NONE);
    bench.advance(LEASE.minus(MOMENT));
    bench.node.stall(MOMENT);
    bench.grant("a", bench.request());

    assertFalse(bench.commands());
  }

  @Test
  void aVoteForAnotherTermOrRequestDoesNotCount() {
    SeatsBench bench = SeatsBench.candidate(SET, "a", LockKeeper.NONE);
    Request claim = bench.request();
    bench.node.receive("a", new VoteMessage.Granted(claim.term() - 1, claim.number(), 0, 'a', 0));
    bench.node.receive("a", new VoteMessage.Granted(claim.term(), claim.number() + 1, 0, 'a', 0));

    assertFalse(bench.commands());
  }

  @Test
  void theVoteOfAProcessThatWasReplacedDoesNotCount() {
    SeatsBench bench = SeatsBench.commander(SET, "a", LockKeeper.NONE);
    bench.node.die("a");
    bench.joinElder("a", 2);

    assertFalse(bench.commands());
  }

  @Test
  void aCandidateWhoseVoteCannotBeStoredNeverAsks() {
    SeatsBench bench = SeatsBench.restarted(SET, LockKeeper.NONE);
    bench.node.keepsAtOnce = false;
    bench.joinYounger("a", 'a');
    bench.advance(BOUND);
    Vote refused = bench.lastVote();
    bench.node.topology.handleVoteNotStored(bench.now(), refused);
    bench.advance(Duration.ofMillis(500));

    assertEquals(List.of(), bench.node.sent(Request.class));
    assertTrue(bench.lastVote().term() > refused.term(), "it tries again in another term");
  }

  @Test
  void withoutSeatsAFormerCommanderSupportsNoEarlierTerm() {
    TopologyBench bench = commanderWithoutSeats();
    long term = bench.sent(Request.class).get(0).term();
    bench.stall(BOUND);
    bench.topology.decide(bench.now());

    assertEquals(VoteRule.LATER_TERM, denial(bench, term - 1, true));
  }

  @Test
  void withoutSeatsACommanderThatFollowsALaterOneFreesItsVoters() {
    TopologyBench bench = commanderWithoutSeats();
    bench.receive(
        "a",
        new Request(
            TERM, 1, TopologyBench.YOUNGER, true, 0, null, VoteMessage.Verdict.NONE, false));

    assertEquals(1, bench.sent(VoteMessage.TermReleased.class).size());
  }

  private static TopologyBench commanderWithoutSeats() {
    TopologyBench bench = new TopologyBench(2, new Vote(OLD_TERM, "a", 1), true);
    bench.joinYounger("a");
    bench.advance(BOUND);
    Request claim = bench.sent(Request.class).get(0);
    bench.receive("a", new VoteMessage.Granted(claim.term(), claim.number(), 0, 0, 0));
    assertTrue(bench.topology.commands());
    return bench;
  }

  @Test
  void aCommanderThatJoinsALaterSetFreesItsVoters() {
    SeatsBench bench = SeatsBench.commander(SET, "ab", LockKeeper.NONE);
    bench.renew("a", TERM, new VoterSet(4, TERM, 1, 3, 3, voters("a").seats()));

    assertFalse(bench.commands());
    assertEquals(2, bench.node.sent(VoteMessage.TermReleased.class).size());
  }

  @Test
  void aNodeLearnsANewerSetFromTheStateOfAMember() {
    VoterSet newer = voters(OLD_TERM, 2, "ab");
    SeatsBench bench = SeatsBench.restarted(SET, LockKeeper.NONE);
    bench.reported = newer;
    bench.joinYounger("a", 'a');

    assertEquals(newer, bench.written());
  }

  @Test
  void aCandidateAsksOnlyWhenItsOwnVoteIsStored() {
    SeatsBench bench = SeatsBench.restarted(SET, LockKeeper.NONE);
    bench.node.keepsAtOnce = false;
    bench.joinYounger("a", 'a');
    bench.advance(BOUND);
    assertEquals(List.of(), bench.node.sent(Request.class));

    bench.node.kept();
    assertFalse(bench.request().won());
  }

  @Test
  void aNodeThatIsBoundByItsVoteIsNoCandidate() {
    SeatsBench bench = SeatsBench.voter(SET, "a");
    assertEquals("granted", bench.ask("a", TERM, SET));
    bench.advance(BOUND.minus(MOMENT));
    assertEquals(List.of(), bench.node.sent(Request.class));

    bench.advance(LEASE);
    assertTrue(bench.request().term() > TERM);
  }

  @Test
  void aVoteBindsFromWhenItIsSent() {
    SeatsBench bench = SeatsBench.voter(SET, "ab");
    bench.node.keepsAtOnce = false;
    bench.ask("a", TERM, SET);
    bench.advance(Duration.ofSeconds(2));
    bench.node.kept();
    bench.advance(BOUND.minus(MOMENT));

    assertEquals("LEASE_RUNNING", bench.ask("b", TERM + 1, SET));
  }

  @Test
  void aCandidateThatLearnsOfANewerSetLosesItsVotes() {
    SeatsBench bench = SeatsBench.candidate(SET, "ab", LockKeeper.NONE);
    Request claim = bench.request();
    VoterSet newer = voters(OLD_TERM, 2, "mab");
    assertEquals("TERM_USED", bench.ask("b", OLD_TERM, newer));
    bench.grant("a", claim);

    assertFalse(bench.commands());
    assertEquals(newer, bench.written());
  }

  @Test
  void aCommanderGivesUpWhenAVoterIsInALaterTerm() {
    SeatsBench bench = SeatsBench.commander(SET, "ab", LockKeeper.NONE);
    Request renewal = bench.request();
    bench.node.receive(
        "a", new VoteMessage.Denied(renewal.term(), renewal.number(), TERM, VoteRule.LATER_TERM));
    assertFalse(bench.commands());

    bench.advance(Duration.ofMillis(500));
    assertTrue(bench.request().term() > TERM);
  }

  @Test
  void aCommanderDoesNotFollowAnotherOfItsOwnOrAnEarlierTerm() {
    SeatsBench bench = SeatsBench.commander(SET, "ab", LockKeeper.NONE);
    long term = bench.request().term();

    assertEquals("LATER_TERM", bench.renew("a", term, bench.written()));
    assertEquals("LATER_TERM", bench.renew("a", term - 1, SET));
    assertTrue(bench.commands());
  }

  @Test
  void foundingNeedsTheVotesOfAllThatTheCandidateSees() {
    SeatsBench bench = new SeatsBench(3, Vote.NONE, LockKeeper.NONE);
    List.of("a", "b", "c").forEach(name -> bench.joinYounger(name, name.charAt(0)));
    bench.advance(Duration.ofSeconds(6));
    Request claim = bench.request();
    bench.grant("a", claim);
    bench.grant("b", claim);
    assertFalse(bench.commands());

    bench.grant("c", claim);
    assertTrue(bench.commands());
    assertEquals(List.of("m", "a", "b"), bench.written().names());
  }

  @Test
  void aVoterJoinsOnlyTheCommanderOfALaterSetAndLeavesItsSeat() {
    SeatsBench bench = SeatsBench.voter(SET, "a");
    List<VoterSet.Seat> seats = voters("a").seats();
    assertEquals("OTHER_VOTERS", bench.renew("a", TERM, new VoterSet(2, TERM, 1, 3, 3, seats)));

    VoterSet later = new VoterSet(4, TERM, 1, 3, 3, seats);
    assertEquals("granted", bench.renew("a", TERM, later));
    assertEquals(later, bench.written());
    assertNotEquals('m', bench.lastVote().voter());
  }

  @Test
  void aNodeOnTheCopyOfADataDirectoryLeavesItsSeatToTheOriginal() {
    VoterSet original =
        SET.withSeats(List.of(new VoterSet.Seat("x", 'm'), SET.seats().get(1), SET.seats().get(2)));
    SeatsBench copy = SeatsBench.restarted(original, LockKeeper.NONE);
    copy.joinYounger("x", 'm');

    assertNotEquals('m', copy.lastVote().voter());
    assertEquals(original, copy.written());
  }

  @Test
  void aChangeNeedsAnswersToARequestThatFollowsItsPlan() {
    SeatsBench bench = SeatsBench.commander(voters("mabc"), "abc", LockKeeper.NONE);
    bench.answer("abc");
    bench.resize(3);
    assertEquals(4, bench.written().wanted());
    Request plan = bench.request();
    bench.grant("a", plan);
    bench.grant("b", plan);
    assertEquals(3, bench.written().wanted());
    assertEquals(4, bench.written().seats().size());
  }

  @Test
  void aNodeGetsASeatOnlyWhenItHasAnsweredThePlan() {
    SeatsBench bench = SeatsBench.commander(SET.withWanted(4, 3), "abx", LockKeeper.NONE);
    bench.grant("x", bench.request());
    bench.answer("ab");
    assertEquals(3, bench.written().seats().size());

    bench.answer("x");
    assertEquals(4, bench.written().seats().size());
  }

  /** Of three voters, either of the other two may hold the only other copy of a lost vote. */
  @Test
  void withoutSeatsAVoterThatLostItsMemoryAsksEnoughOthersForItsTerms() {
    TopologyBench bench = new TopologyBench(2, Vote.NONE, true);
    bench.join("a", TopologyBench.ELDER);
    bench.join("b", TopologyBench.ELDER);
    bench.receive("b", new VoteMessage.History(1, 7, VoteMemory.KEPT, 3)); // Too early.
    bench.advance(BOUND);
    assertEquals(2, bench.sent(VoteMessage.HistoryRequest.class).size());
    bench.receive("b", new VoteMessage.History(2, 7, VoteMemory.KEPT, 3));
    bench.receive("b", new VoteMessage.History(1, 7, VoteMemory.FRESH, 3));
    bench.receive("b", new VoteMessage.History(1, 7, VoteMemory.KEPT, 0));
    bench.receive("a", new VoteMessage.History(1, TERM, VoteMemory.KEPT, 3));
    assertEquals(VoteRule.JUST_STARTED, denial(bench, TERM + 1, false));

    bench.receive("b", new VoteMessage.History(1, 7, VoteMemory.KEPT, 3));
    assertEquals(TERM, bench.beingKept.get(0).term());
    assertEquals(VoteRule.TERM_USED, denial(bench, TERM, false));
    assertEquals(VoteRule.LATER_TERM, denial(bench, TERM - 1, true));
  }

  private static VoteRule denial(TopologyBench bench, long term, boolean won) {
    bench.sent.clear();
    bench.receive(
        "a",
        new Request(term, 1, TopologyBench.ELDER, won, 0, null, VoteMessage.Verdict.NONE, false));
    return Objects.requireNonNull(bench.sent(VoteMessage.Denied.class).get(0).rule());
  }
}

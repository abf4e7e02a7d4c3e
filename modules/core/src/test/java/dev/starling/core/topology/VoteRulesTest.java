package dev.starling.core.topology;

import static dev.starling.core.topology.SeatsBench.BOUND;
import static dev.starling.core.topology.SeatsBench.OLD_TERM;
import static dev.starling.core.topology.SeatsBench.TERM;
import static dev.starling.core.topology.SeatsBench.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.Vote;
import dev.starling.core.message.VoteMessage;
import dev.starling.core.message.VoteMessage.Request;
import dev.starling.core.message.VoteMessage.TermReleased;
import dev.starling.core.message.VoterSet;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * The rules that {@code docs/internals/protocols/model/voters.pml} names, in its order. The name of
 * each test begins with its rule. Without any one of them, the model has two commanders.
 */
class VoteRulesTest {
  private static final VoterSet SET = voters("mab");
  private static final Duration MOMENT = Duration.ofMillis(1);

  @Test
  void otherVoters_aNodeThatKnowsASetVotesInNoOther() {
    SeatsBench bench = SeatsBench.voter(SET, "a");
    VoterSet other = new VoterSet(9, 9, 1, 3, 3, SET.seats());
    VoterSet proposal = new VoterSet(TERM, TERM, 0, 3, 3, SET.seats());

    assertEquals("OTHER_VOTERS", bench.ask("a", TERM, other));
    assertEquals("OTHER_VOTERS", bench.ask("a", TERM, proposal));
    assertEquals("OTHER_VOTERS", bench.ask("a", TERM, null));
    assertEquals("granted", bench.ask("a", TERM, SET));
  }

  @Test
  void otherVoters_aNodeThatKnowsASetFoundsNoOther() {
    SeatsBench bench = SeatsBench.restarted(SET, LockKeeper.NONE);
    bench.joinYounger("c", 'c');
    bench.joinYounger("d", 'd');
    bench.advance(Duration.ofMinutes(2));

    assertEquals(List.of(), bench.node.sent(Request.class));
  }

  @Test
  void olderVoters_aCandidateWithAnOlderSetGetsNoVote() {
    SeatsBench bench = SeatsBench.voter(voters(OLD_TERM, 2, "mab"), "a");

    assertEquals("OLDER_VOTERS", bench.ask("a", TERM, voters(OLD_TERM, 1, "mabc")));
    assertEquals("granted", bench.ask("a", TERM, voters(OLD_TERM, 2, "mab")));
  }

  @Test
  void olderVoters_aCommanderWhoseSetWasReplacedInALaterTermGetsNoSupport() {
    SeatsBench bench = SeatsBench.voter(voters(7, 1, "mab"), "a");

    assertEquals("OLDER_VOTERS", bench.renew("a", 6, voters(6, 1, "mab")));
    assertEquals("granted", bench.renew("a", 7, voters(7, 1, "mab")));
  }

  @Test
  void justStarted_aRestartedVoterWithoutTheSetOfItsVoteWaitsForThatLease() {
    SeatsBench bench = SeatsBench.restarted(SET.inTerm(OLD_TERM - 1), LockKeeper.NONE);
    bench.joinElder("b", 1);
    bench.advance(BOUND.minus(MOMENT));
    assertEquals("JUST_STARTED", bench.ask("b", TERM, SET));

    bench.advance(MOMENT);
    assertEquals("granted", bench.ask("b", TERM, SET));
  }

  @Test
  void justStarted_suchAVoterSupportsOnlyTheCommanderOfItsStoredVote() {
    VoterSet earlier = SET.inTerm(OLD_TERM - 1);
    SeatsBench bench = SeatsBench.restarted(earlier, LockKeeper.NONE);
    bench.joinElder("a", 1);
    bench.joinElder("b", 1);

    assertEquals("granted", bench.renew("a", OLD_TERM, earlier));
    assertEquals("JUST_STARTED", bench.renew("b", TERM, SET.inTerm(TERM)));
  }

  @Test
  void termUsed_aVoterVotesOnlyAboveAllItsEarlierTerms() {
    SeatsBench bench = SeatsBench.voter(SET, "a");
    assertEquals("TERM_USED", bench.ask("a", OLD_TERM, SET));
    assertEquals("granted", bench.ask("a", TERM, SET));
    bench.node.receive("a", new TermReleased(TERM));

    assertEquals("TERM_USED", bench.ask("a", TERM, SET));
    assertEquals("TERM_USED", bench.ask("a", TERM - 1, SET));
    assertEquals("granted", bench.ask("a", TERM + 1, SET));
  }

  @Test
  void termUsed_aVoterRepeatsOnlyItsLastVote() {
    SeatsBench bench = votedForA();
    assertEquals("TERM_USED", bench.askAgain("b", TERM, SET));
    assertEquals("granted", bench.askAgain("a", TERM, SET));

    assertEquals("granted", bench.renew("b", TERM + 1, SET.inTerm(TERM + 1)));
    assertEquals("TERM_USED", bench.askAgain("a", TERM, SET.inTerm(TERM + 1)));
  }

  @Test
  void leaseRunning_aRepeatedVoteBindsAnew() {
    SeatsBench bench = votedForA();
    bench.advance(BOUND.dividedBy(2));
    assertEquals("granted", bench.askAgain("a", TERM, SET));
    bench.advance(BOUND.minus(MOMENT));

    assertEquals("LEASE_RUNNING", bench.askAgain("b", TERM + 1, SET));
  }

  @Test
  void leaseRunning_aVoteBindsForLongerThanItsCandidateCountsOnIt() {
    SeatsBench bench = votedForA();
    bench.advance(BOUND.minus(MOMENT));
    assertEquals("LEASE_RUNNING", bench.ask("b", TERM + 1, SET));

    bench.advance(MOMENT);
    assertEquals("b", bench.lastVote().node());
  }

  @Test
  void leaseRunning_aCommanderKeepsItsOwnVote() {
    SeatsBench bench = SeatsBench.commander(SET, "ab", LockKeeper.NONE);

    assertEquals("LEASE_RUNNING", bench.ask("a", TERM, bench.written()));
    assertTrue(bench.commands());
  }

  @Test
  void laterTerm_aVoterDoesNotSupportTheCommanderOfAnEarlierTerm() {
    SeatsBench bench = votedForA();

    assertEquals("LATER_TERM", bench.renew("b", TERM - 1, SET.inTerm(TERM - 1)));
  }

  @Test
  void laterTerm_alsoHoldsForTheVoteOfAnEarlierProcess() {
    SeatsBench bench = SeatsBench.voter(voters(4, 1, "mab"), "b");

    assertEquals("LATER_TERM", bench.renew("b", 4, voters(4, 1, "mab")));
  }

  @Test
  void releaseFirst_aCandidateThatVotesForAnotherCannotWinAnyMore() {
    SeatsBench bench = SeatsBench.candidate(SET, "b", LockKeeper.NONE);
    Request claim = bench.request();
    bench.joinElder("a", 1);
    assertEquals("granted", bench.ask("a", TERM, SET));
    assertEquals(claim.term(), bench.node.sent(TermReleased.class).get(0).term());

    bench.grant("b", claim);
    assertFalse(bench.commands());
  }

  @Test
  void releaseFirst_aCommanderThatSupportsALaterOneFreesItsVoters() {
    SeatsBench bench = SeatsBench.commander(SET, "ab", LockKeeper.NONE);
    VoterSet own = bench.written();

    assertEquals("granted", bench.renew("a", TERM, own.inTerm(TERM)));
    assertFalse(bench.commands());
    assertEquals(own.term(), bench.node.sent(TermReleased.class).get(0).term());
  }

  @Test
  void holderReleases_neitherAnotherNodeNorAnEarlierTermEndsALease() {
    SeatsBench bench = votedForA();
    bench.node.receive("b", new TermReleased(TERM));
    bench.node.receive("a", new TermReleased(TERM - 1));
    assertEquals("LEASE_RUNNING", bench.ask("b", TERM + 1, SET));

    bench.node.receive("a", new TermReleased(TERM));
    assertEquals("granted", bench.ask("a", TERM + 2, SET));
  }

  @Test
  void holderReleases_neitherItsDeathNorAProcessWithItsNameEndsALease() {
    SeatsBench bench = votedForA();
    bench.node.die("a");
    assertEquals("LEASE_RUNNING", bench.ask("b", TERM + 1, SET));

    bench.joinElder("a", 2);
    bench.node.receive("a", new TermReleased(TERM));
    assertEquals("LEASE_RUNNING", bench.ask("a", TERM + 2, SET));
  }

  @Test
  void voteOnDisk_aVoteLeavesOnlyWhenItIsStored() {
    SeatsBench bench = SeatsBench.voter(SET, "a");
    bench.node.keepsAtOnce = false;
    assertEquals("no answer", bench.ask("a", TERM, SET));

    bench.node.kept();
    assertEquals(TERM, bench.node.sent(VoteMessage.Granted.class).get(0).term());
  }

  @Test
  void setOnDisk_aVoterConfirmsASetOnlyWhenItIsStored() {
    SeatsBench bench = SeatsBench.voter(SET, "a");
    assertEquals("granted", bench.renew("a", TERM, voters(TERM, 1, "mab")));
    bench.node.keepsAtOnce = false;
    assertEquals("no answer", bench.renew("a", TERM, voters(TERM, 2, "mabc")));
    assertEquals(voters(TERM, 2, "mabc"), bench.written());

    bench.node.kept();
    assertEquals(2, bench.node.sent(VoteMessage.Granted.class).size());
  }

  @Test
  void setOnDisk_aCommanderCountsItselfOnlyWhenItHasStoredTheSet() {
    SeatsBench bench = SeatsBench.candidate(SET, "ab", LockKeeper.NONE);
    bench.node.keepsAtOnce = false;
    bench.answer("ab");
    bench.resize(5);
    bench.answer("ab");
    assertEquals(3, bench.written().wanted());

    bench.node.kept();
    assertEquals(5, bench.written().wanted());
  }

  @Test
  void seatOfMemory_aVoterThatHasLostItsVotesDoesNotCount() {
    SeatsBench bench = SeatsBench.candidate(SET, "b", LockKeeper.NONE);
    bench.joinYounger("a", 1_000);
    bench.grant("a", bench.request());
    assertFalse(bench.commands());

    bench.grant("b", bench.request());
    assertTrue(bench.commands());
  }

  @Test
  void seatOfMemory_aNodeThatHasLostItsVotesIsNoCandidate() {
    SeatsBench bench = new SeatsBench(3, Vote.NONE.with(1_000, SET), LockKeeper.NONE);
    bench.joinYounger("a", 'a');
    bench.joinYounger("b", 'b');
    bench.advance(Duration.ofMinutes(2));

    assertEquals(List.of(), bench.node.sent(Request.class));
  }

  @Test
  void seatsCount_eachSeatCountsOnceAndOtherNodesDoNot() {
    SeatsBench bench = SeatsBench.candidate(voters("mabcd"), "abx", LockKeeper.NONE);
    Request claim = bench.request();
    bench.joinYounger("y", 'a');
    List.of("a", "x", "y").forEach(node -> bench.grant(node, claim));
    assertFalse(bench.commands());

    bench.grant("b", claim);
    assertTrue(bench.commands());
  }

  @Test
  void oneSeat_eachChangeAddsOrRemovesOneSeat() {
    SeatsBench bench = SeatsBench.commander(voters("mabcd"), "abuvwx", LockKeeper.NONE);
    bench.answer("abuvwx");
    bench.resize(7);
    bench.answer("abuvwx");
    assertEquals(Set.of("m", "a", "b", "u", "v", "w", "x"), Set.copyOf(bench.written().names()));
    bench.resize(3);
    bench.answer("abuvwx");
    assertEquals(3, bench.written().seats().size());

    VoterSet before = voters("mabcd");
    for (Vote vote : bench.node.beingKept) {
      VoterSet after = Objects.requireNonNull(vote.voters());
      long kept = before.seats().stream().filter(after.seats()::contains).count();
      long changed = before.seats().size() + after.seats().size() - 2 * kept;
      assertTrue(changed <= 1, before + " became " + after);
      before = after;
    }
  }

  /** Two of the next three seats would be a majority, but two of the present four are none. */
  @Test
  void committed_aSetChangesOnlyWhenItsOwnMajorityHasAnswered() {
    VoterSet four = voters("mabc").withWanted(3, 3);
    SeatsBench bench = SeatsBench.commander(four, "ab", LockKeeper.NONE);
    bench.answer("a");
    assertEquals(four.seats(), bench.written().seats());

    bench.answer("b");
    assertEquals(List.of("m", "a", "b"), bench.written().names());
  }

  @Test
  void committed_aVoterIsDismissedOnlyWhenAMajorityHasTheSetWithoutIt() {
    SeatsBench bench = SeatsBench.commander(SET, "abx", LockKeeper.NONE);
    bench.leave("x");
    bench.answer("x");
    assertFalse(isAnyoneDismissed(bench));

    bench.answer("a");
    assertTrue(isAnyoneDismissed(bench));
  }

  @Test
  void ownTerm_aWinnerWritesAndSendsTheSetInItsTerm() {
    SeatsBench bench = SeatsBench.commander(SET, "ab", LockKeeper.NONE);
    Request renewal = bench.request();
    VoterSet expected = voters(renewal.term(), 1, "mab");

    assertEquals(expected, bench.written());
    assertEquals(expected, renewal.voters());
  }

  @Test
  void termFirst_aHigherVersionOfAnEarlierTermIsOlder() {
    VoterSet abandoned = voters(4, 9, "mabc");

    assertEquals("OLDER_VOTERS", SeatsBench.voter(SET, "a").ask("a", TERM, abandoned));
    SeatsBench behind = SeatsBench.voter(abandoned, "a");
    assertEquals("granted", behind.ask("a", TERM, SET));
    assertEquals(SET, behind.written());
  }

  private static SeatsBench votedForA() {
    SeatsBench bench = SeatsBench.voter(SET, "ab");
    assertEquals("granted", bench.ask("a", TERM, SET));
    return bench;
  }

  private static boolean isAnyoneDismissed(SeatsBench bench) {
    return bench.node.sent(Request.class).stream()
        .anyMatch(request -> request.verdict() == VoteMessage.Verdict.DISMISSED);
  }
}

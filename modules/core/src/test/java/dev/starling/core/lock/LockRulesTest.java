package dev.starling.core.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Token;
import dev.starling.core.lock.table.Replication;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockEntry;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.LockMessage.Action;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.LockMessage.Result;
import dev.starling.core.message.LockMessage.Store;
import dev.starling.core.message.LockMessage.Stored;
import dev.starling.core.topology.SeatsBench;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules by which a commander and the voters keep one lock from having two holders. */
class LockRulesTest {
  private static final long LEASE_MILLIS = 11_000;
  private static final LockChanges EMPTY = new LockChanges(0, 0, true, List.of());
  private static final List<Result> NOTHING = List.of();
  private static final List<Result> DONE = List.of(Result.DONE);
  private static final List<Result> TAKEN = List.of(Result.TAKEN);
  private static final List<Result> GONE = List.of(Result.GONE);

  private LockBench bench = new LockBench("mab", "abxy", EMPTY);
  private long number;

  @Test
  void aNewCommanderAnswersOnlyWhenItHasReadAMajorityInItsTerm() {
    ask("x", Action.LIST);
    bench.copy("y", EMPTY);
    bench.receive("a", new LockMessage.Copy(bench.term - 1, EMPTY));
    bench.copy("a", new LockChanges(0, 0, false, List.of()));
    assertEquals(NOTHING, results("x"));

    bench.copy("a", EMPTY);
    assertEquals(DONE, results("x"));
  }

  /** A member can read the new holder in a lease store before that node has its own answer. */
  @Test
  void aRequestThatArrivesJustBeforeTheTermIsAnswered() {
    bench =
        new LockBench(
            "mab",
            "abxy",
            EMPTY,
            early -> {
              early.greet("x");
              early.locks.handleMessage(early.now(), "x", request(early.term, 1, 1, Action.LIST));
            });
    bench.copy("a", EMPTY);

    assertEquals(DONE, results("x"));
  }

  @Test
  void aNewCommanderTakesTheTableOfTheLatestTerm() {
    bench = new LockBench("mabcd", "abxy", new LockChanges(3, 9, true, List.of()));
    bench.copy("a", heldByX(4, 2, LEASE_MILLIS));
    bench.copy("b", new LockChanges(4, 1, true, List.of()));
    ask("y", Action.TRY);
    assertEquals(NOTHING, results("y"), "no majority has that table in the new term");

    bench.confirm("a");
    bench.confirm("b");
    assertEquals(TAKEN, results("y"));
  }

  @Test
  void aLateCopyDoesNotReplaceTheTable() {
    grantToX();
    bench.copy("b", new LockChanges(bench.term, 99, true, List.of()));

    assertEquals(TAKEN, confirmed("y", Action.TRY));
  }

  @Test
  void aNewCommanderStartsEachLeaseAgain() {
    bench.copy("a", heldByX(4, 1, 0));
    bench.advance(Duration.ofMillis(LEASE_MILLIS - 1));
    assertEquals(TAKEN, confirmed("y", Action.TRY));

    bench.advance(Duration.ofMillis(1));
    assertEquals(DONE, confirmed("y", Action.TRY));
  }

  @Test
  void aCommanderWhoseTermIsNotAboveThatOfATableGivesUp() {
    bench.copy("a", new LockChanges(bench.term, 1, true, List.of()));
    assertEquals(NOTHING, confirmed("x", Action.TRY));

    bench.election.advance(Duration.ofMillis(1));
    assertEquals(0, bench.election.mandate().ownTerm(bench.now()));
  }

  @Test
  void aGrantLeavesOnlyWhenAMajorityOfSeatsHasStoredIt() {
    bench.copy("a", EMPTY);
    bench.receive("a", new Stored(bench.term, 99));
    ask("x", Action.TRY);
    long version = bench.locks.image().version();
    bench.confirm("y");
    bench.receive("a", new Stored(bench.term, version - 1));
    bench.receive("a", new Stored(bench.term - 1, version));
    assertEquals(NOTHING, results("x"));

    bench.confirm("a");
    Answer grant = bench.take("x", Answer.class).get(0);
    assertEquals(bench.term, grant.locks().entries().get(0).token().term());
    assertEquals(10_000, grant.validMillis(), "the clock of another copy may be 10 % faster");
  }

  @Test
  void whatAVoterHadStoredDoesNotCountForItsNextProcess() {
    bench = new LockBench("mabcd", "abxy", EMPTY);
    bench.copy("a", EMPTY);
    bench.copy("b", EMPTY);
    ask("x", Action.TRY);
    bench.confirm("a");
    bench.locks.handleDisconnected(bench.now(), "a");
    bench.connect("a");
    bench.confirm("b");
    assertEquals(NOTHING, results("x"));

    bench.confirm("a");
    assertEquals(DONE, results("x"));
  }

  @Test
  void aGrantDoesNotLeaveAfterTheLeaseOfTheCommander() {
    bench.copy("a", EMPTY);
    ask("x", Action.TRY);
    bench.election.advance(SeatsBench.LEASE);
    bench.confirm("a");

    assertEquals(NOTHING, results("x"));
  }

  @Test
  void aRequestForAnotherTermIsIgnored() {
    bench.copy("a", EMPTY);
    bench.receive("x", request(bench.term - 1, 1, 1, Action.TRY));

    assertEquals(DONE, confirmed("y", Action.TRY));
  }

  @Test
  void theVotersChangeOnlyWhenTheirMajorityHasTheTable() {
    bench.election.resize(5);
    bench.election.answer("ab");
    assertEquals(3, bench.election.written().wanted(), "the tables are not read");
    bench.copy("a", heldByX(4, 1, LEASE_MILLIS));
    bench.election.answer("ab");
    assertEquals(3, bench.election.written().wanted(), "the table is not stored in this term");

    bench.confirm("a");
    bench.election.advance(Duration.ZERO);
    assertEquals(5, bench.election.written().wanted());
  }

  @Test
  void onlyTheHolderRenewsOrReleases() {
    grantToX();
    assertEquals(GONE, confirmed("y", Action.RENEW));
    assertEquals(GONE, confirmed("y", Action.EXTEND));
    confirmed("y", Action.RELEASE);
    bench.receive("x", request(bench.term, 2, ++number, Action.RELEASE));
    assertEquals(TAKEN, confirmed("y", Action.TRY));

    confirmed("x", Action.RELEASE);
    assertEquals(DONE, confirmed("y", Action.TRY));
  }

  @Test
  void aReleaseThatALaterRequestHasOvertakenIsIgnored() {
    grantToX();
    bench.receive("x", request(bench.term, 1, number, Action.RELEASE));

    assertEquals(TAKEN, confirmed("y", Action.TRY));
  }

  @Test
  void aRenewalKeepsTheLockForAWholeLeaseAndTheNextTokenIsHigher() {
    Token first = grantToX();
    bench.advance(Duration.ofSeconds(5));
    assertEquals(DONE, confirmed("x", Action.RENEW));
    bench.advance(Duration.ofMillis(LEASE_MILLIS - 1));
    assertEquals(TAKEN, confirmed("y", Action.TRY));

    bench.advance(Duration.ofMillis(1));
    assertHolderIsTold();
    assertEquals(GONE, confirmed("x", Action.RENEW));
    assertEquals(DONE, confirmed("y", Action.TRY));
    assertTrue(bench.locks.image().entries().get(0).token().compareTo(first) > 0);
  }

  @Test
  void theVotersGetEachChangeInOrderAndTheWholeTableIfTheyAreStuck() {
    assertEquals(
        List.of(new LockMessage.Fetch(bench.term, 0, 0)), bench.take("b", LockMessage.Fetch.class));
    grantToX();
    assertEquals(List.of("2 whole"), stores("a"));
    assertEquals(List.of("2 whole"), stores("b"));
    ask("x", Action.RELEASE);
    assertEquals(List.of(), stores("a"), "a release waits for others to share a sync");
    bench.advance(Duration.ofNanos(Replication.SHARE_NANOS));
    assertEquals(List.of("3"), stores("a"));
    bench.confirm("a");
    bench.advance(Duration.ofNanos(Replication.SHARE_NANOS));
    assertEquals(List.of("3"), stores("b"));

    bench.advance(Duration.ofSeconds(3));
    assertEquals(List.of(), stores("a"));
    assertEquals(List.of("3 whole"), stores("b"));
    assertEquals(List.of(), stores("y"), "it has no seat");
  }

  private List<String> stores(String to) {
    return bench.take(to, Store.class).stream()
        .map(store -> store.locks().version() + (store.locks().whole() ? " whole" : ""))
        .toList();
  }

  @Test
  void aLeaseThatHasRunOutCannotBeExtended() {
    grantToX();
    assertEquals(DONE, confirmed("x", Action.EXTEND));
    bench.advance(Duration.ofMillis(LEASE_MILLIS));
    assertHolderIsTold();

    assertEquals(GONE, confirmed("x", Action.EXTEND));
  }

  private void assertHolderIsTold() {
    bench.confirm("a");
    assertEquals(GONE, results("x"));
  }

  @Test
  void aVoterStoresNoChangeAfterAGapAndNoOlderTable() {
    long later = SeatsBench.TERM;
    bench.receive("a", new Store(heldByX(later, 5, LEASE_MILLIS)));
    assertEquals(List.of(new Stored(later, 5)), bench.take("a", Stored.class));

    bench.receive("a", new Store(new LockChanges(later, 7, false, List.of())));
    bench.receive("a", new Store(new LockChanges(later + 1, 6, false, List.of())));
    bench.receive("a", new Store(new LockChanges(later, 4, true, List.of())));
    bench.receive("b", new Store(new LockChanges(later - 1, 9, true, List.of())));
    assertEquals(List.of(), bench.take("a", Stored.class));
    assertEquals(List.of(new Stored(later, 0)), bench.take("b", Stored.class));
    assertEquals(heldByX(later, 5, LEASE_MILLIS), bench.locks.image());

    bench.receive("a", new Store(new LockChanges(later, 6, false, List.of())));
    assertEquals(List.of(new Stored(later, 6)), bench.take("a", Stored.class));
  }

  @Test
  void aCommanderGivesUpWhenAVoterHasTheTableOfALaterTerm() {
    grantToX();
    bench.receive("b", new Stored(bench.term + 1, 0));
    bench.election.advance(Duration.ZERO);

    assertEquals(0, bench.election.mandate().ownTerm(bench.now()));
  }

  private Token grantToX() {
    bench.copy("a", EMPTY);
    assertEquals(DONE, confirmed("x", Action.TRY));
    return bench.locks.image().entries().get(0).token();
  }

  private static LockChanges heldByX(long term, long version, long leftMillis) {
    LockEntry entry =
        new LockEntry("door", "", new Token(term, 1, "x"), 1, 0, LEASE_MILLIS, leftMillis, 0);
    return new LockChanges(term, version, true, List.of(entry));
  }

  /** Asks, lets the voter {@code a} store what follows, and returns the answers. */
  private List<Result> confirmed(String from, Action action) {
    ask(from, action);
    bench.confirm("a");
    return results(from);
  }

  private void ask(String from, Action action) {
    bench.receive(from, request(bench.term, 1, ++number, action));
  }

  private static LockMessage.Request request(long term, long claim, long number, Action action) {
    return new LockMessage.Request(
        term, claim, number, action, "door", "", LEASE_MILLIS, 0, action == Action.LIST ? 128 : 0);
  }

  private List<Result> results(String to) {
    return bench.take(to, Answer.class).stream().map(Answer::result).toList();
  }
}

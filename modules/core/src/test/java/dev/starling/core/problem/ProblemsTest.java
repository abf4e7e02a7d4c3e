package dev.starling.core.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Problem.Kind;
import dev.starling.core.message.ProblemMessage.Entry;
import dev.starling.core.port.Now;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProblemsTest {
  private final Problems problems = new Problems();

  @Test
  void aProblemLastsUntilItIsSolved() {
    problems.report(5, ProblemCause.PEER, "b@h", "no answer");
    problems.report(9, ProblemCause.PEER, "b@h", "the cookies differ");
    problems.report(7, ProblemCause.DISK, "b@h", "full");

    problems.solved(ProblemCause.DISK, "b@h");

    assertEquals(
        List.of(new Problem(5, Kind.PEER, "peer", "b@h", "the cookies differ")), problems.all());
  }

  @Test
  void repeatedReportsChangeNothing() {
    problems.report(5, ProblemCause.PEER, "b@h", "no answer");
    List<Problem> before = problems.all();

    problems.report(6, ProblemCause.PEER, "b@h", "no answer");
    problems.solved(ProblemCause.PEER, "c@h");

    assertSame(before, problems.all());
  }

  @Test
  void aCauseWithACodeBeginsAndEndsOnItsOwn() {
    ProblemCause slow = ProblemCause.STALLS;
    problems.report(5, ProblemCause.PEER, "b@h", "no answer");
    problems.report(6, slow, "b@h", "too slow");
    problems.occurred(after(Duration.ZERO), slow, "c@h", 1, "too slow");
    assertEquals(List.of("peer of b@h", "stalls of b@h", "stalls of c@h"), codes());

    problems.solved(ProblemCause.PEER, "b@h");
    problems.advance(after(Problems.QUIET));
    assertEquals(List.of(new Problem(6, Kind.PEER, "stalls", "b@h", "too slow")), problems.all());

    problems.solved(slow, "b@h");
    assertEquals(List.of(), problems.all());
  }

  @Test
  void aNameThatEndsLikeACodeIsNone() {
    problems.occurred(
        after(Duration.ZERO), ProblemCause.STATE_COLLECTION, "orders [old]", 1, "wrong type");
    assertEquals(List.of("state of orders [old]"), codes());

    problems.solved(ProblemCause.STATE_COLLECTION, "orders [old]");
    assertEquals(List.of(), problems.all());
  }

  @Test
  void aBaseReadsTheCodeAndTheNameThatItsLeafSends() {
    problems.report(0, ProblemCause.STATE_COLLECTION, "orders [lease-lost]", "wrong type");
    problems.report(0, ProblemCause.LEASE_LOST, "orders", "outdated");
    problems.report(0, ProblemCause.STATE_COLLECTION, "prices", "wrong type");

    List<Entry> sent =
        problems.all().stream()
            .map(it -> new Entry(0, it.kind(), it.about() + Entry.suffixOf(it), it.text()))
            .toList();

    assertEquals(
        List.of("orders [lease-lost]", "orders [lease-lost] [state]", "prices"),
        sent.stream().map(Entry::subject).toList());
    assertEquals(problems.all(), sent.stream().map(entry -> entry.toProblem(0)).toList());
  }

  @Test
  void aBaseCanReadEachCodeBack() {
    for (ProblemCause cause : ProblemCause.values()) {
      Problem problem = new Problem(0, cause.kind(), cause.code(), "b@h", "text");
      Entry sent = new Entry(0, cause.kind(), "b@h" + Entry.suffixOf(problem), "text");

      assertEquals(problem, sent.toProblem(0));
    }
  }

  private List<String> codes() {
    return problems.all().stream().map(it -> it.code() + " of " + it.about()).toList();
  }

  private static Now after(Duration time) {
    return new Now(time.toNanos(), time.toMillis());
  }

  @Test
  void whatOccursAgainAndAgainLastsUntilItNoLongerDoes() {
    problems.occurred(after(Duration.ZERO), ProblemCause.STATE_COLLECTION, "b@h", 1, "refused: x");
    problems.occurred(
        after(Duration.ofSeconds(100)), ProblemCause.STATE_COLLECTION, "b@h", 1, "refused: y");
    problems.advance(after(Duration.ofSeconds(219)));
    assertEquals(List.of(new Problem(0, Kind.STATE, "state", "b@h", "refused: y")), problems.all());

    problems.advance(after(Duration.ofSeconds(220)));
    assertEquals(List.of(), problems.all());
  }

  @Test
  void whatMayHappenOnceIsAProblemWhenItHappensOften() {
    for (int minute : List.of(0, 3, 4)) {
      problems.advance(after(Duration.ofMinutes(minute)));
      problems.occurred(
          after(Duration.ofMinutes(minute)), ProblemCause.PROCESS_ERLANG, "rex", 3, "restarted");
    }
    assertEquals(List.of(), problems.all());
    problems.occurred(
        after(Duration.ofMinutes(5)), ProblemCause.PROCESS_ERLANG, "rex", 3, "restarted");
    assertEquals(1, problems.all().size());
  }

  @Test
  void whatLastsIsNotEndedByTime() {
    problems.report(5, ProblemCause.CANDIDATE, "b@h", "no answer");
    problems.occurred(
        after(Duration.ZERO), ProblemCause.CANDIDATE, "b@h", 1, "it has another cookie");
    problems.occurred(
        after(Duration.ZERO), ProblemCause.CANDIDATE, "c@h", 1, "it has another cookie");
    problems.report(9, ProblemCause.CANDIDATE, "c@h", "no answer");

    problems.advance(after(Duration.ofDays(1)));

    assertEquals(
        List.of("no answer", "no answer"), problems.all().stream().map(Problem::text).toList());
  }

  @Test
  void aCauseWithACodeDoesNotCrowdOutOthersOfItsKind() {
    ProblemCause cause = ProblemCause.LINK_OVERLOADED;
    for (int i = 0; i < 1_000; i++) {
      problems.report(i, cause, "n" + i + "@h", "full");
    }
    problems.report(0, ProblemCause.PEER, "gone@h", "no answer");

    assertTrue(problems.has(ProblemCause.PEER, "gone@h"));
    assertEquals(Problems.MAX_OF_A_KIND + 1, problems.all().size());
  }

  @Test
  void theOccurrencesOfAFleetHideNoOtherKind() {
    for (int i = 0; i < 2_000; i++) {
      problems.occurred(after(Duration.ZERO), ProblemCause.CANDIDATE, "n" + i + "@h", 1, "refused");
    }
    problems.occurred(after(Duration.ZERO), ProblemCause.STATE_COLLECTION, "writes", 1, "failed");

    assertEquals(Problems.MAX_OF_A_KIND + 1, problems.all().size());
  }

  @Test
  void eachKindHasItsOwnLimit() {
    for (int i = 0; i < 1_000; i++) {
      problems.report(i, ProblemCause.PEER, "n" + i + "@h", "no answer");
    }
    problems.report(0, ProblemCause.DISK, "data directory", "full");

    assertEquals(Problems.MAX_OF_A_KIND + 1, problems.all().size());
  }
}

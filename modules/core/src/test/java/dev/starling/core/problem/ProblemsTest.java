package dev.starling.core.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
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
    problems.report(5, Kind.PEER, "b@h", "no answer");
    problems.report(9, Kind.PEER, "b@h", "the cookies differ");
    problems.report(7, Kind.DISK, "b@h", "full");

    problems.solved(Kind.DISK, "b@h");

    assertEquals(
        List.of(new Problem(5, Kind.PEER, "peer", "b@h", "the cookies differ")), problems.all());
  }

  @Test
  void repeatedReportsChangeNothing() {
    problems.report(5, Kind.PEER, "b@h", "no answer");
    List<Problem> before = problems.all();

    problems.report(6, Kind.PEER, "b@h", "no answer");
    problems.solved(Kind.PEER, "c@h");

    assertSame(before, problems.all());
  }

  @Test
  void aCauseWithACodeBeginsAndEndsOnItsOwn() {
    Problems.Cause slow = new Problems.Cause(Kind.PEER, "slow-link");
    problems.report(5, Kind.PEER, "b@h", "no answer");
    problems.report(6, slow, "b@h", "too slow");
    problems.occurred(after(Duration.ZERO), slow, "c@h", 1, "too slow");
    assertEquals(List.of("peer of b@h", "slow-link of b@h", "slow-link of c@h"), codes());

    problems.solved(Kind.PEER, "b@h");
    problems.advance(after(Problems.QUIET));
    assertEquals(
        List.of(new Problem(6, Kind.PEER, "slow-link", "b@h", "too slow")), problems.all());

    problems.solved(slow, "b@h");
    assertEquals(List.of(), problems.all());
  }

  @Test
  void aNameThatEndsLikeACodeIsNone() {
    problems.occurred(after(Duration.ZERO), Kind.STATE, "orders [old]", 1, "wrong type");
    assertEquals(List.of("state of orders [old]"), codes());

    problems.solved(Kind.STATE, "orders [old]");
    assertEquals(List.of(), problems.all());
  }

  @Test
  void aBaseReadsTheCodeAndTheNameThatItsLeafSends() {
    problems.report(0, Kind.STATE, "orders [old]", "wrong type");
    problems.report(0, new Problems.Cause(Kind.STATE, "old"), "orders", "outdated");
    problems.report(0, Kind.STATE, "prices", "wrong type");

    List<Entry> sent =
        problems.all().stream()
            .map(it -> new Entry(0, it.kind(), it.about() + Entry.suffixOf(it), it.text()))
            .toList();

    assertEquals(
        List.of("orders [old]", "orders [old] [state]", "prices"),
        sent.stream().map(Entry::subject).toList());
    assertEquals(problems.all(), sent.stream().map(entry -> entry.toProblem(0)).toList());
  }

  @Test
  void aCodeThatCannotBeReadBackIsRefused() {
    for (String code : List.of("", "Slow", "slow link", "a] [b")) {
      assertThrows(IllegalArgumentException.class, () -> new Problems.Cause(Kind.PEER, code));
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
    problems.occurred(after(Duration.ZERO), Kind.STATE, "b@h", 1, "refused: x");
    problems.occurred(after(Duration.ofSeconds(100)), Kind.STATE, "b@h", 1, "refused: y");
    problems.advance(after(Duration.ofSeconds(219)));
    assertEquals(List.of(new Problem(0, Kind.STATE, "state", "b@h", "refused: y")), problems.all());

    problems.advance(after(Duration.ofSeconds(220)));
    assertEquals(List.of(), problems.all());
  }

  @Test
  void whatMayHappenOnceIsAProblemWhenItHappensOften() {
    for (int minute : List.of(0, 3, 4)) {
      problems.advance(after(Duration.ofMinutes(minute)));
      problems.occurred(after(Duration.ofMinutes(minute)), Kind.PROCESS, "rex", 3, "restarted");
    }
    assertEquals(List.of(), problems.all());
    problems.occurred(after(Duration.ofMinutes(5)), Kind.PROCESS, "rex", 3, "restarted");
    assertEquals(1, problems.all().size());
  }

  @Test
  void whatLastsIsNotEndedByTime() {
    problems.report(5, Kind.CANDIDATE, "b@h", "no answer");
    problems.occurred(after(Duration.ZERO), Kind.CANDIDATE, "b@h", 1, "it has another cookie");
    problems.occurred(after(Duration.ZERO), Kind.CANDIDATE, "c@h", 1, "it has another cookie");
    problems.report(9, Kind.CANDIDATE, "c@h", "no answer");

    problems.advance(after(Duration.ofDays(1)));

    assertEquals(
        List.of("no answer", "no answer"), problems.all().stream().map(Problem::text).toList());
  }

  @Test
  void aCauseWithACodeDoesNotCrowdOutOthersOfItsKind() {
    Problems.Cause cause = new Problems.Cause(Kind.PEER, "link-overloaded");
    for (int i = 0; i < 1_000; i++) {
      problems.report(i, cause, "n" + i + "@h", "full");
    }
    problems.report(0, Kind.PEER, "gone@h", "no answer");

    assertTrue(problems.has(Kind.PEER, "gone@h"));
    assertEquals(Problems.MAX_OF_A_KIND + 1, problems.all().size());
  }

  @Test
  void theOccurrencesOfAFleetHideNoOtherKind() {
    for (int i = 0; i < 2_000; i++) {
      problems.occurred(after(Duration.ZERO), Kind.CANDIDATE, "n" + i + "@h", 1, "refused");
    }
    problems.occurred(after(Duration.ZERO), Kind.STATE, "writes", 1, "failed");

    assertEquals(Problems.MAX_OF_A_KIND + 1, problems.all().size());
  }

  @Test
  void eachKindHasItsOwnLimit() {
    for (int i = 0; i < 1_000; i++) {
      problems.report(i, Kind.PEER, "n" + i + "@h", "no answer");
    }
    problems.report(0, Kind.DISK, "data directory", "full");

    assertEquals(Problems.MAX_OF_A_KIND + 1, problems.all().size());
  }
}

package dev.starling.simulator;

import dev.starling.simulator.scenario.AtomicScenario;
import dev.starling.simulator.scenario.AtomicScenario.Trouble;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Each switches off one rule of {@code docs/internals/protocols/atomic.md}. As a function, it runs
 * the scenario of a seed, and returns what the callers' own record shows to be wrong, or null.
 */
public enum AtomicBug implements LongFunction<@Nullable String> {
  /** A call misses the plain writes of a majority. */
  CALL_WITHOUT_SURVEY(0, Trouble.CUT, withoutSurveyOfCalls()),

  /** So does a term, with the writes of the last one. */
  TERM_WITHOUT_SURVEY(
      0,
      Trouble.BACKLOG,
      withoutSurveyOfCalls(),
      leader("AtomicServer", "own == null && surveys.isComplete(opening)", "own == null")),

  CONFIRMS_WHEN_DEPOSED(
      0,
      Trouble.CUT,
      new Patch(
          "atomic/AtomicManager",
          "leader.token().term() != server.term",
          "term != 0 && term != server.term"),
      leader("Batches", "safe != null && commands ?", "safe != null ?"),
      leader("Batches", "if (leader == null || leader.token().term() != term) {", "if (false) {")),

  NO_RESERVATION(
      7,
      Trouble.CUT,
      leader(
          "EarlierTerms", "terms.stream().mapToLong(TermEntry::reservation).max().orElse(0)", "0"),
      leader(
          "KeyWriter",
          "earlier.isInDoubt() && present.stamp() <= term.first",
          "earlier.isInDoubt() && !present.dot().replica().equals(term.writer)"),
      leader("KeyWriter", "term.repeatStamp()", "term.nextStamp(copies.swarmStamp(now))")),

  READ_IS_NOT_WRITTEN_AGAIN(
      0,
      Trouble.CUT,
      leader("KeyWriter", "earlier.isInDoubt() && present.stamp() <= term.first", "false")),

  NO_MARKERS(0, Trouble.CUT, leader("EarlierTerms", "return epoch > 0", "return false")),

  NO_RECEIPTS(0, Trouble.DEAF, leader("KeyWriter", "items.add(caller.receipts.toItem(term));", "")),

  /** A write that is sent again fails, while its twin can still count. */
  FAILS_UNSETTLED(
      2, Trouble.CUT, leader("KeyWriter", "} else if (hasTwin) {", "} else if (false) {"));

  /** It has found the bug last time. The search begins there, which only saves time. */
  final int firstSeed;

  @SuppressWarnings("ImmutableEnumChecker") // An unmodifiable list of records.
  final List<Patch> patches;

  private final Trouble trouble;

  AtomicBug(int firstSeed, Trouble trouble, Patch... patches) {
    this.firstSeed = firstSeed;
    this.trouble = trouble;
    this.patches = List.of(patches);
  }

  private static Patch leader(String file, String snippet, String replacement) {
    return new Patch("atomic/leader/" + file, snippet, replacement);
  }

  private static Patch withoutSurveyOfCalls() {
    return leader("AtomicServer", "proven ? 0 : nextSurvey();", "0;");
  }

  @Override
  public @Nullable String apply(long seed) {
    try {
      new AtomicScenario(seed).run(List.of(trouble));
      return null;
    } catch (AssertionError e) {
      String sign = this == CALL_WITHOUT_SURVEY ? "misses the confirmed put" : "no order explains";
      return String.valueOf(e.getMessage()).contains(sign) ? e.getMessage() : null;
    }
  }
}

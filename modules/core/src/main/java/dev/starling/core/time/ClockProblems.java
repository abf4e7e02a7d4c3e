package dev.starling.core.time;

import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.List;
import java.util.Map;

/** Tells that this node's clock is overruled, or that clocks differ and nothing decides. */
public final class ClockProblems {
  private static final String OWN = "wall clock";
  private static final String OTHERS = "other clocks";
  private static final int MAX_NAMED = 3;

  /** The offset that the listed problem tells; its text does not follow each small change. */
  private long toldMillis;

  /** Lists or removes both problems. */
  public void update(Now now, SwarmTime time, Problems problems) {
    long offset = time.millis(now) - now.epochMillis();
    if (offset == 0) {
      problems.solved(ProblemCause.CLOCK, OWN);
      toldMillis = 0;
    } else if (!SwarmTime.agree(offset, toldMillis)) {
      problems.report(now.epochMillis(), ProblemCause.CLOCK, OWN, overruled(now, time, offset));
      toldMillis = offset;
    }
    boolean undecided = offset == 0 && time.certainty(now) == SwarmTime.Certainty.ASSUMED;
    List<String> others = undecided ? differing(time.peerOffsetsMillis(now)) : List.of();
    if (others.isEmpty()) {
      problems.solved(ProblemCause.CLOCKS_DIFFER, OTHERS);
    } else {
      String text =
          String.join(", ", others)
              + "; this node keeps its own time; "
              + ProblemCause.CLOCKS_DIFFER.advice();
      problems.report(now.epochMillis(), ProblemCause.CLOCKS_DIFFER, OTHERS, text);
    }
  }

  private static List<String> differing(Map<String, Long> offsets) {
    return offsets.entrySet().stream()
        .filter(peer -> !SwarmTime.agree(peer.getValue(), 0))
        .limit(MAX_NAMED)
        .map(peer -> "the clock of " + peer.getKey() + " is " + lead(peer.getValue()) + " this one")
        .toList();
  }

  private static String overruled(Now now, SwarmTime time, long offsetMillis) {
    if (!SwarmTime.isDate(now.epochMillis())) {
      return "the wall clock of this node is not set, so it uses the time of other nodes; set the"
          + " clock or run NTP";
    }
    List<String> sources =
        time.peerOffsetsMillis(now).entrySet().stream()
            .filter(peer -> SwarmTime.agree(peer.getValue(), offsetMillis))
            .limit(MAX_NAMED)
            .map(Map.Entry::getKey)
            .toList();
    return "the wall clock of this node is "
        + lead(-offsetMillis)
        + " the time of "
        + (sources.isEmpty() ? "the swarm" : String.join(", ", sources))
        + ", which it uses instead; "
        + ProblemCause.CLOCK.advice();
  }

  private static String lead(long millis) {
    double minutes = Math.abs(millis) / 60_000.0;
    String amount;
    if (minutes < 1.5) {
      amount = "over a minute";
    } else if (minutes < 100.5) {
      amount = Math.round(minutes) + " minutes";
    } else if (minutes < 47.5 * 60) {
      amount = Math.round(minutes / 60) + " hours";
    } else {
      amount = Math.round(minutes / (24 * 60)) + " days";
    }
    return amount + (millis > 0 ? " ahead of" : " behind");
  }
}

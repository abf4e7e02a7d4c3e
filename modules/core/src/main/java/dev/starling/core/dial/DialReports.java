package dev.starling.core.dial;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.EventSink;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.function.BooleanSupplier;

/** Tells users of the dials that fail, unless that is to be expected. */
public final class DialReports {
  private static final String CROWDED_TEXT =
      "no connection in time; it is out of reach, or the channel is too crowded for a handshake";

  final Departures departures = new Departures();
  private final MembershipView members;
  private final BooleanSupplier isCrowded;
  private final Problems problems;
  private final EventSink events;

  /** Creates the reports. {@code isCrowded} tells whether the channel may explain a timeout. */
  public DialReports(
      MembershipView members, BooleanSupplier isCrowded, Problems problems, EventSink events) {
    this.members = members;
    this.isCrowded = isCrowded;
    this.problems = problems;
    this.events = events;
  }

  /** A dial has failed, and the candidate has not counted that yet. */
  void handleFailed(Now now, Candidate candidate, DialFailure failure, String detail) {
    String node = candidate.node;
    boolean expected = failure == DialFailure.SUPERSEDED || departures.explains(now, node, failure);
    String strategy = candidate.sighting.strategy();
    if (strategy != null && failure != candidate.attempts.failure() && !expected) {
      events.emit(new SwarmEvent.DiscoveryFailed(now.epochMillis(), strategy, node, detail));
    }
    boolean isStranger = candidate.isStranger() && !candidate.sighting.isConfigured();
    if (isUnmissed(now, candidate, failure)) {
      solved(node);
    } else if (!expected
        && (!candidate.isOnlyRecalled() || failure == DialFailure.REJECTED)
        && !candidate.is(Candidate.Standing.REMEMBERED)
        && !candidate.is(Candidate.Standing.UNNEEDED)
        && (!isStranger || candidate.attempts.keepFailing())) {
      problems.report(
          now.epochMillis(),
          isStranger ? ProblemCause.CANDIDATE : ProblemCause.PEER,
          node,
          failure.mayBeOutage() && isCrowded.getAsBoolean() ? CROWDED_TEXT : detail);
    }
  }

  /** A BEAM node cannot announce that it leaves, and takes no shared data with it. */
  private boolean isUnmissed(Now now, Candidate candidate, DialFailure failure) {
    Sighting sighting = candidate.sighting;
    boolean isGoneBeam = members.isBeam(candidate.node) && failure != DialFailure.REJECTED;
    return sighting.holds(now)
        ? isGoneBeam && !sighting.isNamed()
        : isGoneBeam || members.isReplaced(candidate.node);
  }

  void solved(String node) {
    problems.solved(ProblemCause.PEER, node);
    problems.solved(ProblemCause.CANDIDATE, node);
  }
}

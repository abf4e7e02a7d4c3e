package dev.starling.core;

import dev.starling.core.api.Problem;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.monitor.Connector;
import dev.starling.core.monitor.Membership;
import dev.starling.core.monitor.Punctuality;
import dev.starling.core.port.EventSink;
import dev.starling.core.port.Now;
import dev.starling.core.port.Transport;
import dev.starling.core.problem.Problems;

/** Dials for the {@link Connector}, and shows nodes that cannot be connected as problems. */
final class ConnectorEffects implements Connector.Effects {
  private final Transport transport;
  private final EventSink events;
  private final Problems problems;
  private final Membership members;
  private final Punctuality punctuality;

  ConnectorEffects(
      Transport transport,
      EventSink events,
      Problems problems,
      Membership members,
      Punctuality punctuality) {
    this.punctuality = punctuality;
    this.members = members;
    this.transport = transport;
    this.events = events;
    this.problems = problems;
  }

  @Override
  public void dial(String node) {
    transport.dial(node);
  }

  @Override
  public void failing(Now now, String node, boolean isStranger, String detail) {
    Problem.Kind kind = isStranger ? Problem.Kind.CANDIDATE : Problem.Kind.PEER;
    problems.report(now.epochMillis(), kind, node, detail);
  }

  @Override
  public void noLongerFailing(String node) {
    problems.solved(Problem.Kind.PEER, node);
    problems.solved(Problem.Kind.CANDIDATE, node);
  }

  @Override
  public boolean isReplaced(String node) {
    return members.isReplaced(node);
  }

  @Override
  public boolean isLagging() {
    return punctuality.isLagging();
  }

  @Override
  public void emit(SwarmEvent event) {
    events.emit(event);
  }
}

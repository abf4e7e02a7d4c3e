package dev.starling.core.comms;

import dev.starling.core.api.Right;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;

/**
 * Does through relays what the hello does on a connection: tells a process that an earlier one of
 * its name had a higher incarnation. Until it has raised its own, no critical message passes.
 *
 * <p>Each message of a critical session names the incarnation of its receiver, so any of them tells
 * it. The <i>reminder</i> is an acknowledgement that belongs to no session.
 */
final class RelayedIncarnations {
  private static final long FIRST_PAUSE_NANOS = 1_000_000_000;
  private static final int MAX_DOUBLINGS = 5;

  /** No process has this incarnation. */
  private static final long NO_SESSION = 0;

  private static final String OUTDATED_TEXT =
      "it has restarted behind a relay with an earlier clock, and no critical"
          + " message passes; "
          + ProblemCause.INCARNATION_OUTDATED.advice();

  private record Reminders(int count, long nextNanos) {}

  private final Relays relays;
  private final Outbound outbound;
  private final PeerView connected;
  private final MembershipView members;
  private final ToLongFunction<String> ofSessions;
  private final Problems problems;

  /** Only for nodes with a route, so the routes bound its size. */
  private final Map<String, Reminders> outdated = new HashMap<>();

  private ObjLongConsumer<Now> raiseAbove = (now, seen) -> {};

  RelayedIncarnations(
      Relays relays,
      Outbound outbound,
      PeerView connected,
      MembershipView members,
      ToLongFunction<String> ofSessions,
      Problems problems) {
    this.relays = relays;
    this.outbound = outbound;
    this.connected = connected;
    this.members = members;
    this.ofSessions = ofSessions;
    this.problems = problems;
  }

  void raiseWith(ObjLongConsumer<Now> action) {
    raiseAbove = action;
  }

  /**
   * Reminds the nodes that relays report with a lower incarnation than this node has known.
   *
   * @param visited the nodes whose entries in rosters may have changed
   */
  void remindOutdated(Now now, List<String> visited) {
    Map<String, Reminders> before = new HashMap<>(outdated);
    outdated.clear();
    Map<String, Route> routes = new LinkedHashMap<>(relays.routes().all());
    if (relays.rosterRoutes().size() <= connected.slices().few()) {
      routes.putAll(relays.rosterRoutes());
    } else {
      Set<String> nodes = new TreeSet<>(visited);
      nodes.addAll(before.keySet());
      nodes.addAll(routes.keySet());
      for (String node : nodes) {
        Route listed = relays.rosterRoutes().get(node);
        if (listed != null) {
          routes.put(node, listed);
        }
      }
    }
    for (Route route : routes.values()) {
      String node = route.node();
      long seen = Math.max(ofSessions.applyAsLong(node), members.incarnation(node).orElse(0));
      if (route.incarnation() < seen
          && !(relays.rosterRoutes().containsKey(node) && members.isReachable(node))) {
        Reminders sent = before.getOrDefault(node, new Reminders(0, now.nanos()));
        outdated.put(
            node, now.nanos() - sent.nextNanos() < 0 ? sent : remind(now, route, seen, sent));
        before.remove(node);
      }
    }
    before.keySet().forEach(node -> problems.solved(ProblemCause.INCARNATION_OUTDATED, node));
  }

  private Reminders remind(Now now, Route route, long seen, Reminders sent) {
    CommsMessage.CriticalAck reminder = new CommsMessage.CriticalAck(seen, NO_SESSION, 0, 0);
    relays.answer(route.node(), outbound.incarnation(), reminder, route.via());
    if (sent.count() == MAX_DOUBLINGS) {
      problems.report(
          now.epochMillis(), ProblemCause.INCARNATION_OUTDATED, route.node(), OUTDATED_TEXT);
    }
    return new Reminders(
        Math.min(sent.count() + 1, MAX_DOUBLINGS),
        now.nanos() + (FIRST_PAUSE_NANOS << sent.count()));
  }

  /**
   * A relayed message has arrived. As with a hello, only nodes that may write are believed, because
   * a commander with a new incarnation steps down.
   */
  void handleRelayed(Now now, String relay, CommsMessage.Relayed message) {
    long seen = addressee(message.payload());
    if (seen > outbound.incarnation()
        && !members.isReachable(message.origin())
        && connected.may(relay, Right.WRITE)
        && connected.rights().allows(message.origin(), Right.WRITE)) {
      raiseAbove.accept(now, seen);
    }
  }

  /** Returns the incarnation that a message is meant for, or the lowest value if it names none. */
  private static long addressee(CommsMessage.Relayable message) {
    if (message instanceof CommsMessage.Topical topical) {
      return addressee(topical.payload());
    } else if (message instanceof CommsMessage.Critical critical) {
      return critical.receiver();
    } else if (message instanceof CommsMessage.CriticalProbe probe) {
      return probe.receiver();
    }
    return message instanceof CommsMessage.CriticalAck ack ? ack.session() : Long.MIN_VALUE;
  }
}

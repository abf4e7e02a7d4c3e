package dev.starling.core.session;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.monitor.Membership;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.Now;
import dev.starling.core.port.Timed;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Keeps out the younger of two processes that run under one name. See {@code
 * docs/internals/protocols/health.md}.
 *
 * <p>A new process under a known name is usually a restart, so it takes the place of the earlier
 * one. Only a process that connects again after it has lost its place proves that both have run at
 * the same time. Every member then refuses the one that started later, until the other one is down.
 */
final class Twins implements Timed {
  /** Maximum number of processes that are remembered for one name. */
  private static final int MAX_PROCESSES = 8;

  private static final int MAX_REFUSERS = 64;

  /** A refused process gets this time to read why, and to close the connection itself. */
  private static final long CLOSE_AFTER_NANOS = 1_000_000_000L;

  /** A refusal counts for longer than the longest pause between two dials. */
  private static final long REFUSED_NANOS = 360_000_000_000L;

  private record Known(long startedMicros) {}

  private final String self;
  private final Membership members;
  private final Sessions sessions;
  private final LinkScheduler links;
  private final Problems problems;

  /** The latest processes of each member, by creation. */
  private final Map<String, Map<Long, Known>> processes = new HashMap<>();

  /** When to close the connections of refused processes, earliest first. */
  private final Map<String, Long> closeNanos = new LinkedHashMap<>();

  /** The members that have refused this process. */
  private final Set<String> refusers = new HashSet<>();

  private long refusedUntilNanos;

  Twins(
      String self, Membership members, Sessions sessions, LinkScheduler links, Problems problems) {
    this.self = self;
    this.members = members;
    this.sessions = sessions;
    this.links = links;
    this.problems = problems;
  }

  /**
   * A member has sent an incarnation that it has or had. The lowest one is the time of its start.
   */
  void handleIncarnation(Session session, long incarnation) {
    if (!session.member) {
      return;
    }
    Map<Long, Known> known =
        processes.computeIfAbsent(session.node(), none -> new LinkedHashMap<>(2));
    Known before = known.remove(session.peer.creation());
    long started = before == null ? incarnation : Math.min(before.startedMicros(), incarnation);
    known.put(session.peer.creation(), new Known(started));
    if (known.size() > MAX_PROCESSES) {
      known.remove(known.keySet().iterator().next());
    }
  }

  void handleForgotten(String node) {
    processes.remove(node);
  }

  /**
   * Refuses a process that has just connected if it is the younger twin, and returns whether it
   * did.
   */
  boolean refuse(Now now, ConnectedPeer peer) {
    String node = peer.node();
    closeNanos.remove(node);
    Map<Long, Known> known = processes.getOrDefault(node, Map.of());
    Known returning = known.get(peer.creation());
    NodeHealth member = returning == null ? null : members.health(now, node);
    Known holder =
        member == null || member.status() == NodeStatus.DOWN ? null : known.get(member.creation());
    if (returning == null
        || holder == null
        || holder.startedMicros() >= returning.startedMicros()) {
      return false;
    }
    problems.occurred(
        now,
        ProblemCause.PEER_TWIN,
        "twin of " + node,
        1,
        "two running processes are named "
            + node
            + ", and the one that started later is refused; stop it, or give it another --name");
    // Closing at once could reset the connection before the message is read.
    links.send(node, new SessionMessage.Twin());
    closeNanos.put(node, now.nanos() + CLOSE_AFTER_NANOS);
    return true;
  }

  /** A member has refused this process. */
  void handleRefused(Now now, String by) {
    if (refusers.size() < MAX_REFUSERS) {
      refusers.add(by);
    }
    refusedUntilNanos = now.nanos() + REFUSED_NANOS;
    sessions.setTwinRefusal(refusal());
    problems.report(now.epochMillis(), ProblemCause.PEER_TWIN, self, refusal());
  }

  /** A member has greeted this process, which it does not do while it refuses it. */
  void handleGreeted(String by) {
    if (refusers.contains(by)) {
      admitted();
    }
  }

  private void admitted() {
    refusers.clear();
    sessions.setTwinRefusal(null);
    problems.solved(ProblemCause.PEER_TWIN, self);
  }

  boolean isRefused() {
    return !refusers.isEmpty();
  }

  String refusal() {
    return "an older running process has the name of this one, "
        + self
        + ", so the members refuse this one; stop one of them, or give this one another --name";
  }

  @Override
  public void advance(Now now) {
    if (isRefused() && now.nanos() - refusedUntilNanos >= 0) {
      admitted();
    }
    while (untilCloseNanos(now) <= 0) {
      String node = closeNanos.keySet().iterator().next();
      closeNanos.remove(node);
      if (!sessions.isConnected(node)) {
        links.disconnect(node);
      }
    }
  }

  /** The connection of a refused process may have ended. */
  void handleDisconnected(String node) {
    closeNanos.remove(node);
  }

  private long untilCloseNanos(Now now) {
    return closeNanos.isEmpty()
        ? Long.MAX_VALUE
        : closeNanos.values().iterator().next() - now.nanos();
  }

  @Override
  public long untilNextNanos(Now now) {
    return Math.min(
        untilCloseNanos(now), isRefused() ? refusedUntilNanos - now.nanos() : Long.MAX_VALUE);
  }
}

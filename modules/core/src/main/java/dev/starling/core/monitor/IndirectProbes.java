package dev.starling.core.monitor;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.port.SlownessView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Asks other members to ping a node that does not answer this one, and answers such requests. See
 * SWIM (Das et al. 2002).
 */
final class IndirectProbes {
  static final int HELPERS = 2;
  static final int MAX_PROBERS = 16;

  private final MemberList members;
  private final WatchSchedule schedule;
  private final PeerView peers;
  private final RandomGenerator random;
  private final ProtocolEffects effects;

  IndirectProbes(
      MemberList members,
      WatchSchedule schedule,
      PeerView peers,
      RandomGenerator random,
      ProtocolEffects effects) {
    this.members = members;
    this.schedule = schedule;
    this.peers = peers;
    this.random = random;
    this.effects = effects;
  }

  /**
   * Asks helpers once per interval, starting one interval before the member becomes suspect. A slow
   * node asks less often, and alerts nobody else.
   */
  void askIfDue(Now now, MonitoredNode silent, SlownessView slowness) {
    if (silent.deadlines().untilProbeNanos(silent, now.nanos()) <= 0) {
      silent.silence.probeAgainAt(
          now.nanos() + silent.deadlines().intervalNanos + slowness.patienceNanos());
      boolean firstToNotice =
          silent.status() == NodeStatus.HEALTHY
              && !silent.silence.isAlerted()
              && !slowness.isSlow();
      if (!peers.joinsMesh() && !silent.isConnected()) {
        return; // Its bases report their links anyway.
      }
      ask(
          now,
          silent,
          (schedule.isSparse() || silent.isAlwaysWatched()) && firstToNotice
              ? Integer.MAX_VALUE
              : HELPERS);
    }
  }

  private void ask(Now now, MonitoredNode silent, int most) {
    List<String> helpers = new ArrayList<>();
    for (MonitoredNode other : members.withoutLeaves()) {
      if (other != silent
          && other.isConnected()
          && !isClogged(now, other)
          && peers.probesForOthers(other.node)
          && other.kind() == PeerKind.STARLING
          && other.status() == NodeStatus.HEALTHY) {
        helpers.add(other.node);
      }
    }
    int asked = Math.min(most, helpers.size());
    for (int i = 0; i < asked; i++) {
      Collections.swap(helpers, i, i + random.nextInt(helpers.size() - i));
      effects.send(helpers.get(i), new SessionMessage.Probe(silent.node));
    }
  }

  /** Returns whether requests would pile up on the link to a helper, and prolong a jam. */
  private static boolean isClogged(Now now, MonitoredNode helper) {
    return helper.pings.isJammed()
        || (helper.deadlines().isStretched()
            && helper.silence.nanos(now.nanos()) > helper.deadlines().intervalNanos);
  }

  /**
   * A member asks this node to ping {@code target}.
   *
   * @return whether to ping it now
   */
  boolean handleRequest(Now now, String asker, MonitoredNode target) {
    if (!target.isConnected() || target.probers.size() >= MAX_PROBERS) {
      return false;
    }
    if (!target.probers.contains(asker)) {
      target.probers.add(asker);
    }
    alert(now, target);
    return !target.pings.awaitsAnswer(now.nanos() - target.deadlines().intervalNanos / 2);
  }

  /**
   * Another member finds {@code member} silent, which this node did not watch. The silence is
   * assumed to be as long as members wait before they ask for probes, unless this node has seen a
   * later sign of life.
   */
  private void alert(Now now, MonitoredNode member) {
    if (schedule.isSilenceKnown(member)) {
      return;
    }
    long sinceNanos = now.nanos() - member.deadlines().probeAfterNanos;
    member.silence.beginNoLaterThan(member.silence.alert(sinceNanos));
    member.pings.sendNextNoLaterThan(now.nanos() + member.deadlines().intervalNanos);
    schedule.touch(member);
  }

  /** A member has answered this node. Reports that to those that asked. */
  void handleAnswered(MonitoredNode member) {
    for (String asker : member.probers) {
      effects.send(asker, new SessionMessage.Probed(member.node));
    }
    member.probers.clear();
  }
}

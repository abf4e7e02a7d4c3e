package dev.starling.core.lifecycle;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.core.dial.Connector;
import dev.starling.core.message.Feature;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.port.Now;
import dev.starling.core.session.Session;
import dev.starling.core.session.Sessions;
import dev.starling.core.topology.Participation;
import dev.starling.core.topology.TopologyManager;
import dev.starling.crdt.Write;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a start waits for once the first data have arrived: the other members, the commander that
 * they follow, and the results of atomic calls. Each of these waits has an end, and none fails.
 */
public final class Arrival {
  /** How long members have to answer. A firewall may keep them from this node for good. */
  private static final long ANSWER_NANOS = 3_000_000_000L;

  /** Their time if dials are slow. It suffices for those to which a faster path leads. */
  private static final long BRIEF_ANSWER_NANOS = 1_000_000_000L;

  /** How long the list of members may take. On a radio, that of a large swarm needs seconds. */
  private static final long LIST_NANOS = 15_000_000_000L;

  private static final int SETTLING_LEASES = 3;

  /** What this node waits for, in this order. */
  private enum Phase {
    DATA,
    /** The swarm is new, and can choose no voters before this node has searched. */
    SEARCH,
    LIST,
    MEMBERS,
    PROPOSALS,
    DONE
  }

  private final Introductions introductions;
  private final Sessions sessions;
  private final MembershipView members;
  private final Connector connector;
  private final TacticalOverlay overlay;
  private final TopologyManager topology;
  private Phase phase;

  /** When the phase ends at the latest; null if it has no timer. */
  private @Nullable Long endNanos;

  /** In {@link Phase#MEMBERS}, those whose answer is on its way. */
  private final SortedSet<String> unheard = new TreeSet<>();

  /** In {@link Phase#PROPOSALS}, the writes that may be confirmed calls which no map shows yet. */
  private List<Write<OverlayKey, Value.Dictionary>> unsettled = List.of();

  /** Creates the arrival of a node that starts. A leaf waits for nothing but its data. */
  public Arrival(
      Introductions introductions,
      Sessions sessions,
      MembershipView members,
      Connector connector,
      TacticalOverlay overlay,
      TopologyManager topology) {
    this.introductions = introductions;
    this.sessions = sessions;
    this.members = members;
    this.connector = connector;
    this.overlay = overlay;
    this.topology = topology;
    this.phase = sessions.isLeaf() ? Phase.DONE : Phase.DATA;
  }

  boolean isOver() {
    return phase == Phase.DONE;
  }

  /**
   * The connected members have changed, or more of their data have arrived.
   *
   * @param hasMetElder whether this node lacks the data of a member that has run for longer
   */
  void handleLooked(Now now, boolean hasMetElder) {
    if (hasMetElder && isOver() && !sessions.isLeaf()) {
      introductions.forgetAnswer();
      phase = Phase.DATA;
    }
    if (!isOver()) {
      introductions.askServingPeer(now);
    }
  }

  /** Passes all phases whose wait is over. Call it after each input. */
  void advance(Now now, boolean lacksData) {
    while (!isOver() && (isLate(now) || !mustWait(now, lacksData))) {
      enterNextPhase(now);
    }
  }

  private boolean isLate(Now now) {
    return endNanos != null && now.nanos() - endNanos >= 0;
  }

  private boolean mustWait(Now now, boolean lacksData) {
    Participation own = topology.participation(now);
    return switch (phase) {
      case DATA -> lacksData;
      case SEARCH -> !own.hasSearched() && lacksVoters();
      case LIST -> {
        introductions.askAnyPeer(now);
        String asked = introductions.asked();
        yield asked != null && members.isReachable(asked);
      }
      case MEMBERS -> {
        unheard.removeIf(node -> !isAnswering(own, node));
        yield !unheard.isEmpty() || introductions.lacksLeaves() || own.lacksCommanderOfOthers();
      }
      case PROPOSALS -> {
        unsettled.removeIf(each -> !overlay.copies().atomicEntries().hasProposal(each));
        // Nodes must be able to start one by one, so this one waits only beside a majority.
        yield !unsettled.isEmpty() && (topology.leader() != null || own.reachesQuorum());
      }
      case DONE -> false;
    };
  }

  private void enterNextPhase(Now now) {
    endNanos = null;
    unheard.clear();
    unsettled = List.of();
    phase =
        switch (phase) {
          case DATA -> Phase.SEARCH;
          case SEARCH -> {
            endNanos = now.nanos() + LIST_NANOS;
            yield Phase.LIST;
          }
          case LIST -> {
            unheard.addAll(introductions.healthy());
            sessions.unrestricted().stream()
                .filter(Session::isGreeted)
                .forEach(each -> unheard.add(each.node()));
            endNanos = now.nanos() + (awaitsOnlySlowDials(now) ? BRIEF_ANSWER_NANOS : ANSWER_NANOS);
            yield Phase.MEMBERS;
          }
          case MEMBERS -> {
            unsettled = overlay.copies().atomicEntries().proposals();
            endNanos = now.nanos() + SETTLING_LEASES * topology.mandate(now).leaseNanos();
            yield Phase.PROPOSALS;
          }
          case PROPOSALS, DONE -> Phase.DONE;
        };
  }

  private boolean awaitsOnlySlowDials(Now now) {
    Participation own = topology.participation(now);
    return introductions.dialNanos() > ANSWER_NANOS
        && !own.lacksCommanderOfOthers()
        && unheard.stream().noneMatch(node -> sessions.isConnected(node) && isAnswering(own, node));
  }

  private boolean lacksVoters() {
    return topology.leader() == null
        && topology.voterNames().isEmpty()
        && topology.announcedVoterNames().isEmpty()
        && topology.needsVoters(_ -> true);
  }

  /** Returns whether this node dials a member, or waits for its first messages. */
  private boolean isAnswering(Participation own, String node) {
    Session session = sessions.get(node);
    if (session == null) {
      return connector.selection().awaitsFirstDial(node);
    } else if (!session.isGreeted()) {
      return !members.isBeam(node);
    } else if (sessions.isLeaf(node) || members.isSuspect(node)) {
      return false;
    }
    boolean isSource = session.supports(Feature.OVERLAY) && session.may(Right.WRITE);
    return own.stageOf(node) == null
        || !members.isReachable(node)
        || (isSource && !overlay.hasDataOf(node));
  }

  /** Returns what this node waits for, unless the arrival {@link #isOver}. */
  String waitingFor() {
    return switch (phase) {
      case DATA, DONE -> "this node does not have the shared data of the other nodes yet";
      case SEARCH -> "this node is still looking for other nodes, which may have voters";
      case LIST -> "this node does not know the other members yet";
      case MEMBERS ->
          unheard.isEmpty()
              ? introductions.lacksLeaves()
                  ? "this node does not know all leaves yet"
                  : "this node has not heard from the commander yet"
              : "this node has not heard from " + unheard.first() + " yet";
      case PROPOSALS -> "this node waits for a leader to show the results of the last atomic calls";
    };
  }

  long untilNextNanos(Now now) {
    return endNanos == null ? Long.MAX_VALUE : endNanos - now.nanos();
  }
}

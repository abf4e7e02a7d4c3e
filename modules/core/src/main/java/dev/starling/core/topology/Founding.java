package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import dev.starling.core.message.Profile.Beginning;
import dev.starling.core.port.LastReady;
import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node without voters may command although it has met no commander. A join-only
 * node must not found a swarm, but has to resume its own after a stop of all nodes.
 *
 * <p>The eldest node commands, and that may be one that has to wait. So a node tells the others
 * when it may begin, which lets them go on, too.
 */
final class Founding {
  private static final String NO_SWARM =
      "this node has found no swarm, and may not found one (join-only); ";

  /** One {@code downAfter} for the observer, one for the link to it, and one to spare. */
  private static final int STALE_TIMEOUTS = 3;

  private final Electorate electorate;
  private final String swarm;
  private final @Nullable LastReady last;

  /** Whether this node has been allowed to command in a swarm that has had a commander. */
  private boolean joined;

  /** Since when it has followed a commander without a break; null if it follows none. */
  private @Nullable Long followsNanos;

  /**
   * Starts with what the data directory remembers.
   *
   * @param swarm the name with which this node is configured
   */
  Founding(Electorate electorate, String swarm, @Nullable LastReady last) {
    this.electorate = electorate;
    this.swarm = swarm;
    this.last = last;
  }

  boolean isAllowed() {
    return joined || own() == Beginning.ALLOWED || ofMembers() == Beginning.ALLOWED;
  }

  /**
   * Notes whether this node has joined. A new one must meet the commander, or a member that could
   * take over: an observer or a leaf also tells of a commander that runs behind a partition. An
   * observer stops that when it finds the commander down, so a word that lasts is enough, too.
   */
  void update(Now now) {
    if (!joined && electorate.highest() != null) {
      long staleNanos = STALE_TIMEOUTS * electorate.health.downAfter().toNanos();
      joined =
          isAllowed()
              || (followsNanos != null && now.nanos() - followsNanos > staleNanos)
              || own() == Beginning.RETURNED
              || electorate.peers.live().stream().anyMatch(this::isAtCommander);
    }
  }

  void setFollowing(Now now, boolean follows) {
    if (!follows) {
      followsNanos = null;
    } else if (followsNanos == null) {
      followsNanos = now.nanos();
    }
  }

  private boolean isAtCommander(PeerState peer) {
    Commander followed = peer.state.commander();
    return electorate.isVoter(peer)
        && followed != null
        && followed.token().term() > 0
        && peer.state.path().size() <= 1;
  }

  /** Returns what the members should know: nothing while a running swarm may still be found. */
  Beginning announced(boolean commanded) {
    if (commanded || !electorate.search.isOver() || !electorate.selfVotes()) {
      return Beginning.NONE;
    }
    return joined ? Beginning.ALLOWED : own();
  }

  private Beginning own() {
    if (!electorate.config.joinOnly()) {
      return Beginning.ALLOWED;
    } else if (last == null || !last.swarm().equals(swarm)) {
      return Beginning.NONE;
    }
    return last.hadPartners() && ofMembers() == Beginning.NONE
        ? Beginning.RETURNED
        : Beginning.ALLOWED;
  }

  private Beginning ofMembers() {
    Beginning best = Beginning.NONE;
    for (PeerState peer : electorate.peers.all()) {
      Beginning theirs = peer.notes().beginning();
      if (peer.connected && electorate.isVoter(peer) && theirs.compareTo(best) > 0) {
        best = theirs;
      }
    }
    return best;
  }

  /** Says why this node waits, and how to go on. */
  String refusal() {
    if (last == null) {
      return NO_SWARM
          + "check discovery and the swarm name. If no node of the swarm runs or will return, start"
          + " one node once without that option, and with a swarm name";
    } else if (!last.swarm().equals(swarm)) {
      return NO_SWARM
          + "it was last ready under the swarm name \"%s\", and now has \"%s\". Check discovery and correct the name, or rename the swarm by starting one node once without that option"
              .formatted(last.swarm(), swarm);
    }
    return NO_SWARM
        + "it last ran with other nodes, which may be running without it. Start one of them with"
        + " its data directory, or restore the network. If they are gone for good, start this node"
        + " once without that option";
  }
}

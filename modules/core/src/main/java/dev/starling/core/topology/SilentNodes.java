package dev.starling.core.topology;

import dev.starling.core.dial.Connector;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The listed nodes that may be running, and that this node does not hear. They may be a swarm
 * behind a partition, so new nodes found a set of voters only if they outnumber them. Of two groups
 * with the same list, at most one can do that.
 */
final class SilentNodes {
  private static final int MAX_NAMED = 10;

  /** The arrival of bytes is no input, so a candidate looks for it this often. */
  private static final long LOOK_NANOS = 50_000_000;

  private final Electorate electorate;
  private final Contacts contacts;
  private final ToLongFunction<String> silentNanos;

  /** Whether each listed node may be running. */
  private final Map<String, Boolean> listed = new TreeMap<>();

  private @Nullable String objection;

  /** Since when this node could found a set; null if it cannot. */
  private @Nullable Long ableNanos;

  SilentNodes(Electorate electorate, Contacts contacts, ToLongFunction<String> silentNanos) {
    this.electorate = electorate;
    this.contacts = contacts;
    this.silentNanos = silentNanos;
  }

  /** Counts anew if this node could help to found a set. */
  void update(Now now, boolean mayFound) {
    // The partition may also hide the name server, and the names that it gave expire.
    if (!mayFound || !contacts.isLookupFailing() || listed.size() > Connector.MAX_CANDIDATES) {
      listed.clear();
    }
    if (mayFound) {
      listed.putAll(contacts.listed(now));
    }
    objection = mayFound && !areOutnumbered(this::hears) ? describe(silent(this::hears)) : null;
  }

  /**
   * Returns whether a candidate may ask its founders. A member seems reachable for some seconds
   * after a cut, so one that need not vote counts only once it has been heard again.
   *
   * @param founders empty if this node cannot found a set now
   */
  boolean allowCandidacy(Now now, List<PeerState> founders) {
    if (founders.isEmpty()) {
      ableNanos = null;
      return false;
    }
    ableNanos = ableNanos == null ? now.nanos() : ableNanos;
    long ageNanos = now.nanos() - ableNanos;
    Set<PeerState> voting = new HashSet<>(founders);
    return areOutnumbered(peer ->
        voting.contains(peer)
            || (hears(peer) && (!peer.connected || silentNanos.applyAsLong(peer.node) < ageNanos)));
  }

  long untilNextNanos() {
    return ableNanos == null ? Long.MAX_VALUE : LOOK_NANOS;
  }

  private boolean areOutnumbered(Predicate<PeerState> isHeard) {
    // The node of a command such as "starling doctor" must not decide it.
    long heard =
        electorate.peers.all().stream()
            .filter(peer -> electorate.isVoter(peer) || listed.containsKey(peer.node))
            .filter(isHeard)
            .count();
    return 1 + heard > silent(isHeard).size();
  }

  private List<String> silent(Predicate<PeerState> isHeard) {
    List<String> silent = new ArrayList<>();
    listed.forEach((node, mayRun) -> {
      PeerState peer = electorate.peers.get(node);
      if (mayRun && (peer == null || !isHeard.test(peer))) {
        silent.add(node);
      }
    });
    return silent;
  }

  /** A large swarm knows most members only from their records, which have no profile. */
  private boolean hears(PeerState peer) {
    return electorate.peers.isReachable(peer)
        || (peer.state.profile() == null && electorate.peers.isLive(peer));
  }

  private static String describe(List<String> silent) {
    int named = Math.min(silent.size(), MAX_NAMED);
    return ("this node waits for %s%s, which discovery lists and which may be a running swarm. New"
            + " nodes start a swarm only if they outnumber the listed nodes that they cannot reach."
            + " Restore the network, start more nodes, or take those that are gone off the list")
        .formatted(
            String.join(", ", silent.subList(0, named)),
            named < silent.size() ? " and %s more".formatted(silent.size() - named) : "");
  }

  /** Returns for whom this node waits before it helps to found a set; null if for nobody. */
  @Nullable String objection() {
    return objection;
  }
}

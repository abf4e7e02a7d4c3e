package dev.starling.core.comms;

import dev.starling.core.config.WaitForAbsent;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.SwarmSize;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The names that critical messages wait for even while they are not in the list of members. A name
 * that this node has never heard of is not among them, so a misspelled one is still rejected.
 */
final class AwaitedNames {
  /** Beyond this, the name is dropped whose node came or went longest ago. */
  static final int MAX = SwarmSize.NODES;

  private final PeerView peers;
  private final Set<String> met = new LinkedHashSet<>();
  private WaitForAbsent setting = WaitForAbsent.WITH_LEAVES;
  private Predicate<String> isKnown = node -> false;

  AwaitedNames(PeerView peers) {
    this.peers = peers;
  }

  void configure(WaitForAbsent which, Predicate<String> known) {
    setting = which;
    isKnown = known;
  }

  boolean contains(String node) {
    return met.contains(node) || (waitsForAll() && isKnown.test(node));
  }

  /** Returns whether messages wait for any absent node. */
  boolean isInUse() {
    return waitsForAll() || !met.isEmpty();
  }

  private boolean waitsForAll() {
    return setting == WaitForAbsent.ALWAYS
        || (setting == WaitForAbsent.WITH_LEAVES && peers.isLeaf());
  }

  /** A member is up. Once it is gone, nothing else tells whether it was a leaf. */
  void handleMet(String node) {
    met.remove(node);
    if (waitsForAll() || (setting == WaitForAbsent.WITH_LEAVES && peers.isLeaf(node))) {
      met.add(node);
      if (met.size() > MAX) {
        met.remove(met.iterator().next());
      }
    }
  }

  void handleForgotten(String node) {
    if (met.remove(node)) {
      met.add(node);
    }
  }
}

package dev.starling.core.topology;

import dev.starling.core.slice.Fanout;
import dev.starling.core.slice.Slices;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The connected Starling members. */
final class ConnectedMembers {
  /** From this number of members on, work that takes time for each of them is done less often. */
  private static final int MANY = 16;

  /** Number of members that receive what the others usually know already. */
  private static final int FEW = 8;

  private final PeerStates states;
  private final RandomGenerator random;
  private final Set<String> nodes = new LinkedHashSet<>();

  /** Those that have not sent a state with a final birth. */
  private final Set<String> unsettled = new LinkedHashSet<>();

  private final Fanout leaves;

  ConnectedMembers(PeerStates states, RandomGenerator random, Slices slices) {
    this.leaves = new Fanout(slices);
    this.states = states;
    this.random = random;
  }

  void add(String node) {
    nodes.add(node);
    stateChanged(node);
  }

  boolean remove(String node) {
    unsettled.remove(node);
    return nodes.remove(node);
  }

  boolean contains(String node) {
    return nodes.contains(node);
  }

  /** The state of a node in {@link PeerStates} was replaced or removed. */
  void stateChanged(String node) {
    PeerState peer = states.get(node);
    if (peer != null && peer.isSettled()) {
      unsettled.remove(node);
    } else if (nodes.contains(node)) {
      unsettled.add(node);
    }
  }

  boolean areAllSettled() {
    return unsettled.isEmpty();
  }

  /** Returns the number of members, including those that are known from their records. */
  int known() {
    return Math.max(nodes.size(), states.all().size());
  }

  boolean areMany() {
    return known() >= MANY;
  }

  Collection<String> all() {
    return nodes;
  }

  /** Returns the leaves, for changing. They are told the result, and count nowhere else. */
  Fanout leaves() {
    return leaves;
  }

  /** Calls an action for all members and leaves. For many leaves, that takes several steps. */
  void tellAll(Consumer<String> tell) {
    nodes.forEach(tell);
    leaves.announce(tell);
  }

  /** Returns a few random members if there are many, and otherwise all. */
  Collection<String> some() {
    if (nodes.size() < MANY) {
      return nodes;
    }
    List<String> some = new ArrayList<>(nodes);
    for (int i = 0; i < FEW; i++) {
      Collections.swap(some, i, i + random.nextInt(some.size() - i));
    }
    return some.subList(0, FEW);
  }
}

package dev.starling.core.session;

import dev.starling.core.monitor.MemberPlaces;
import dev.starling.core.port.LeafRoom;
import dev.starling.core.port.SwarmSize;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides whether a base has room for a leaf that connects. Those that it serves always stay. */
final class LeafPlaces {

  /** Part of the protocol: a leaf recognizes the reason by it. */
  static final String FULL = "it is full: ";

  private final MemberPlaces members;
  private final Set<String> connected = new HashSet<>();
  private LeafRoom room = leaves -> null;

  LeafPlaces(MemberPlaces members) {
    this.members = members;
  }

  void limit(LeafRoom ofProcess) {
    room = ofProcess;
  }

  /** Gives a leaf a place until {@link #release}, and returns null; otherwise returns why not. */
  @Nullable String take(String node) {
    if (!members.admitsLeaf(node)) {
      return FULL
          + "it lists "
          + members.maxLeaves()
          + " leaves; "
          + (members.maxLeaves() < SwarmSize.LEAVES
              ? "give the base more heap"
              : "divide the fleet into several swarms");
    }
    String lack = connected.contains(node) ? null : room.lack(connected.size());
    if (lack != null) {
      return FULL + lack;
    }
    connected.add(node);
    return null;
  }

  void release(String node) {
    connected.remove(node);
  }
}

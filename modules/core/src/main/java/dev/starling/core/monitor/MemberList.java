package dev.starling.core.monitor;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.PeerKind;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** All members by name, and an immutable list of them that is rebuilt only after a change. */
final class MemberList {
  /** The position of a member in the last snapshot. */
  static final class Position {
    private int index;
  }

  private final Map<String, MonitoredNode> members = new HashMap<>();

  /** Sorted by name, except for those that were added last. Sorting that takes linear time. */
  private final List<MonitoredNode> inOrder = new ArrayList<>();

  /** The members sorted by name; null if the list has to be rebuilt. */
  private @Nullable List<MonitoredNode> sorted;

  /** The connected members sorted by name; null if the list has to be rebuilt. */
  private @Nullable List<MonitoredNode> connected;

  private @Nullable List<NodeHealth> snapshot = List.of();

  /** The entries of the last snapshot; null if members were added or removed since then. */
  private NodeHealth @Nullable [] entries;

  /** The positions of the members that have changed since the last snapshot. */
  private final BitSet outdated = new BitSet();

  private final Predicate<String> isLeaf;

  MemberList(Predicate<String> isLeaf) {
    this.isLeaf = isLeaf;
  }

  /** Leaves come and go. They are not missed, and replace nobody. */
  boolean counts(MonitoredNode member, PeerKind kind) {
    return member.kind() == kind && !isLeaf.test(member.node);
  }

  @Nullable MonitoredNode get(String node) {
    return members.get(node);
  }

  int size() {
    return members.size();
  }

  /** Adds a member. It replaces one with the same name. */
  void put(MonitoredNode member) {
    connected = null;
    MonitoredNode replaced = members.put(member.node, member);
    if (replaced != null) {
      inOrder.remove(replaced);
    }
    inOrder.add(member);
    entries = null;
    sorted = null;
    snapshot = null;
  }

  void remove(MonitoredNode member) {
    inOrder.remove(members.remove(member.node));
    entries = null;
    connected = null;
    sorted = null;
    snapshot = null;
  }

  /** The state of a member has changed. */
  void changed(MonitoredNode member) {
    member.changed();
    outdated.set(member.position.index);
    snapshot = null;
  }

  List<MonitoredNode> sorted() {
    List<MonitoredNode> current = sorted;
    if (current == null) {
      inOrder.sort((a, b) -> a.node.compareTo(b.node));
      current = List.copyOf(inOrder);
      sorted = current;
    }
    return current;
  }

  /** A member was connected or disconnected. */
  void connectionChanged() {
    connected = null;
  }

  List<MonitoredNode> connected() {
    if (connected == null) {
      connected = sorted().stream().filter(member -> member.isConnected()).toList();
    }
    return connected;
  }

  /** Returns the number of members of a kind that are not down. */
  int live(PeerKind kind) {
    int live = 0;
    for (MonitoredNode member : inOrder) {
      live += counts(member, kind) && !member.isDown() ? 1 : 0;
    }
    return live;
  }

  List<NodeHealth> snapshot(Now now) {
    List<NodeHealth> current = snapshot;
    if (current == null) {
      List<MonitoredNode> all = sorted();
      NodeHealth[] next = entries == null ? new NodeHealth[all.size()] : entries.clone();
      if (entries == null) {
        outdated.set(0, next.length);
      }
      for (int i = outdated.nextSetBit(0);
          i >= 0 && i < next.length;
          i = outdated.nextSetBit(i + 1)) {
        MonitoredNode member = all.get(i);
        member.position.index = i;
        next[i] = member.snapshot(now.nanos());
      }
      outdated.clear();
      entries = next;
      current = Collections.unmodifiableList(Arrays.asList(next));
      snapshot = current;
    }
    return current;
  }
}

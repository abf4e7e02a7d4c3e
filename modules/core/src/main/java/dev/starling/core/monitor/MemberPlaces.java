package dev.starling.core.monitor;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.port.SwarmSize;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the list of members. Leaves and other nodes have separate places: a base that a fleet kept
 * out would lead a swarm of its own.
 */
public final class MemberPlaces {
  private static final class Pool {
    final Set<String> holders = new HashSet<>();

    /** The one that has been down for longest comes first. */
    final Set<MonitoredNode> down = new LinkedHashSet<>();

    final Set<MonitoredNode> suspect = new HashSet<>();
    long size;
  }

  private final Pool ordinary = new Pool();
  private final Pool leaves = new Pool();

  MemberPlaces(int maxMembers) {
    ordinary.size = maxMembers;
    leaves.size = (long) maxMembers * (SwarmSize.LEAVES / SwarmSize.ORDINARY);
  }

  /** Lowers the number of places for leaves. */
  public void limitLeaves(int most) {
    leaves.size = Math.min(leaves.size, most);
  }

  public long maxLeaves() {
    return leaves.size;
  }

  /** Returns the number of leaves, or of other members, that are not down. */
  public int live(boolean ofLeaves) {
    Pool pool = ofLeaves ? leaves : ordinary;
    return pool.holders.size() - pool.down.size();
  }

  public int healthyLeaves() {
    return live(true) - leaves.suspect.size();
  }

  /** Returns whether a leaf has a place or would get one. */
  public boolean admitsLeaf(String node) {
    return hasRoom(node, true) || longestDown(true) != null;
  }

  boolean hasRoom(String node, boolean isLeaf) {
    Pool pool = isLeaf ? leaves : ordinary;
    return pool.holders.size() < pool.size || pool.holders.contains(node);
  }

  /** Returns the member that gives up its place first; null if none does. */
  @Nullable MonitoredNode longestDown(boolean isLeaf) {
    for (MonitoredNode member : (isLeaf ? leaves : ordinary).down) {
      if (!member.isConnected()) {
        return member;
      }
    }
    return null;
  }

  void take(String node, boolean isLeaf) {
    (isLeaf ? leaves : ordinary).holders.add(node);
  }

  void release(MonitoredNode member) {
    Pool pool = poolOf(member);
    pool.holders.remove(member.node);
    pool.down.remove(member);
    pool.suspect.remove(member);
  }

  void handleStatus(MonitoredNode member) {
    Pool pool = poolOf(member);
    pool.down.remove(member);
    pool.suspect.remove(member);
    if (member.status() != NodeStatus.HEALTHY) {
      (member.isDown() ? pool.down : pool.suspect).add(member);
    }
  }

  private Pool poolOf(MonitoredNode member) {
    return ordinary.holders.contains(member.node) ? ordinary : leaves;
  }
}

package dev.starling.core.monitor;

import dev.starling.core.api.PeerKind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Selects the nodes that this node watches if it has too many neighbors to watch all. These are
 * placed on a ring by a hash of their names, and each is watched by the Starling nodes right before
 * it. So all nodes have equally many watchers, and the watchers of a node are unlikely to fail
 * together with it.
 */
public final class WatchRing {
  /** Up to this number of nodes, including this one, each node watches all others. */
  public static final int MESH = 64;

  /** Number of watchers of each node in a larger swarm. */
  static final int WATCHERS = 5;

  private record Place(String node, int hash, boolean watches) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      return hash != other.hash ? Integer.compare(hash, other.hash) : node.compareTo(other.node);
    }
  }

  private final Place self;
  private final NavigableSet<Place> ring = new TreeSet<>();
  private final Map<String, Place> places = new HashMap<>();
  private Set<String> watched = Set.of();
  private int unwatched;

  WatchRing(String self) {
    this.self = place(self, true);
    ring.add(this.self);
  }

  /** A member was added, connected or disconnected, or its status or kind has changed. */
  void changed(MonitoredNode member) {
    Place old = places.remove(member.node);
    if (old != null) {
      ring.remove(old);
    }
    if (member.isConnected() && !member.isDown() && !member.deadlines().paced) {
      Place place = place(member.node, member.kind() == PeerKind.STARLING);
      places.put(member.node, place);
      ring.add(place);
    }
  }

  /**
   * Selects the watched nodes again, after calls of {@link #changed}.
   *
   * @param growsLarge whether there will soon be more than {@link #MESH} nodes
   */
  void update(boolean growsLarge) {
    if (ring.size() <= MESH && !growsLarge) {
      watched = Set.of();
      unwatched = 0;
      return;
    }
    Set<String> next = new HashSet<>();
    int watchers = watch(ring.tailSet(self, false), WATCHERS, next);
    watch(ring.headSet(self, false), watchers, next);
    watched = next;
    unwatched = ring.size() - 1 - next.size();
  }

  /** Adds nodes until {@code watchers} of them are Starling nodes. Returns how many are missing. */
  private static int watch(Iterable<Place> places, int watchers, Set<String> watched) {
    int missing = watchers;
    for (Place place : places) {
      if (missing == 0) {
        return 0;
      }
      watched.add(place.node());
      missing -= place.watches() ? 1 : 0;
    }
    return missing;
  }

  /** Returns the names of the watched nodes; empty if all are watched. */
  Set<String> watched() {
    return watched;
  }

  /** Returns whether there are nodes that this one does not watch. */
  boolean isSparse() {
    return unwatched > 0;
  }

  boolean watches(String node) {
    return unwatched == 0 || watched.contains(node);
  }

  /**
   * Returns the number of ping intervals between two pings to a node that is not watched. It is
   * large enough that these nodes together receive no more pings than the watched ones.
   */
  int unwatchedPace() {
    return Math.max(1, (unwatched + WATCHERS - 1) / WATCHERS);
  }

  private static Place place(String node, boolean watches) {
    // The multiplication spreads the hashes of names that differ only in their last characters.
    return new Place(node, node.hashCode() * 0x9e37_79b1, watches);
  }
}

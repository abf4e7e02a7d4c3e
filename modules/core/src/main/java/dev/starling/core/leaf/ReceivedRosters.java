package dev.starling.core.leaf;

import dev.starling.core.comms.Route;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.port.Now;
import dev.starling.core.port.SwarmSize;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rosters of the neighbors, and which of their entries to believe. */
final class ReceivedRosters {
  /** Further entries of one neighbor are ignored. */
  static final int MAX_ENTRIES = SwarmSize.LEAVES * 4;

  /** The roster on one connection. */
  private static final class Roster {
    final String neighbor;
    final long number;
    final Map<String, Base> bases = new HashMap<>();
    int size;
    boolean hasEnded;

    Roster(String neighbor, long number) {
      this.neighbor = neighbor;
      this.number = number;
    }
  }

  /** The entries of a roster that name one base. */
  private static final class Base {
    final Roster roster;
    int size;

    /** The last result of {@link ReceivedRosters#linksTo}; negative if there is none. */
    int links = -1;

    Base(Roster roster) {
      this.roster = roster;
    }
  }

  private record Received(Base base, long number, RosterEntry entry, long nanos, long listedNanos) {
    Received followedBy(Now now, RosterEntry next) {
      return new Received(
          base,
          number,
          next,
          now.nanos(),
          next.creation() == entry.creation() ? listedNanos : now.nanos());
    }
  }

  /** Of equally good reports the first one counts, so this order keeps routes steady. */
  private static final Comparator<Received> OLDEST_FIRST =
      (a, b) ->
          a.base.roster.number == b.base.roster.number
              ? Long.compare(a.number, b.number)
              : Long.compare(a.base.roster.number, b.base.roster.number);

  private final String self;
  private final Predicate<String> answers;
  private final Function<String, @Nullable Route> routes;
  private final Map<String, Roster> rosters = new HashMap<>();

  /** The entries of an ended roster stay until their node is visited. */
  private final NavigableMap<String, List<Received>> byNode = new TreeMap<>();

  private long numbers;
  private boolean hasLostRoster;

  /**
   * Creates a table without neighbors.
   *
   * @param answers whether the connection to a node works
   * @param routes gives the route to a node through others
   */
  ReceivedRosters(
      String self, Predicate<String> answers, Function<String, @Nullable Route> routes) {
    this.self = self;
    this.answers = answers;
    this.routes = routes;
  }

  void handleChanges(Now now, String from, List<RosterEntry> changes) {
    Roster roster = rosters.computeIfAbsent(from, first -> new Roster(from, ++numbers));
    for (RosterEntry entry : changes) {
      if (!entry.node().equals(self) && !entry.node().equals(from)) {
        put(now, roster, entry);
      }
    }
  }

  private void put(Now now, Roster roster, RosterEntry entry) {
    List<Received> known = byNode.getOrDefault(entry.node(), List.of());
    for (int i = 0; i < known.size(); i++) {
      if (known.get(i).base.equals(roster.bases.get(entry.base()))) {
        known.set(i, known.get(i).followedBy(now, entry));
        return;
      }
    }
    if (roster.size < MAX_ENTRIES) {
      Base base = roster.bases.computeIfAbsent(entry.base(), first -> new Base(roster));
      base.size++;
      roster.size++;
      byNode
          .computeIfAbsent(entry.node(), first -> new ArrayList<>(1))
          .add(new Received(base, ++numbers, entry, now.nanos(), now.nanos()));
    }
  }

  void handleDisconnected(String node) {
    Roster ended = rosters.remove(node);
    if (ended != null) {
      ended.hasEnded = true;
      hasLostRoster |= ended.size > 0;
    }
  }

  /** Returns whether a neighbor has sent a roster on its present connection. */
  boolean has(String node) {
    return rosters.containsKey(node);
  }

  /** Returns a view of the nodes that have an entry. */
  NavigableSet<String> nodes() {
    return byNode.navigableKeySet();
  }

  /** Looks at the path to each base. Returns whether that may change the reports of any node. */
  boolean updatePaths() {
    boolean changed = hasLostRoster;
    hasLostRoster = false;
    for (Roster roster : rosters.values()) {
      for (Map.Entry<String, Base> each : roster.bases.entrySet()) {
        Base base = each.getValue();
        int links =
            linksTo(each.getKey().isEmpty() ? roster.neighbor : each.getKey(), roster.neighbor);
        changed |= base.links >= 0 && base.links != links;
        base.links = links;
      }
    }
    return changed;
  }

  /**
   * Returns the entries of some nodes that have come along the path to their base, as of {@link
   * #updatePaths}. Each removal counts once.
   */
  List<Report> takeReports(Collection<String> nodes) {
    List<Received> believed = new ArrayList<>();
    for (String node : nodes) {
      List<Received> known = byNode.getOrDefault(node, List.of());
      for (int i = known.size() - 1; i >= 0; i--) {
        Received each = known.get(i);
        Roster roster = each.base.roster;
        if (!roster.hasEnded && each.base.links > 0) {
          believed.add(each);
        }
        if (roster.hasEnded || each.entry.state() == RosterEntry.State.GONE) {
          known.remove(i);
          roster.size--;
          if (--each.base.size == 0) {
            roster.bases.remove(each.entry.base());
          }
        }
      }
      if (known.isEmpty()) {
        byNode.remove(node);
      }
    }
    believed.sort(OLDEST_FIRST);
    List<Report> reports = new ArrayList<>(believed.size());
    for (Received each : believed) {
      reports.add(
          new Report(
              each.entry,
              each.base.roster.neighbor,
              each.base.links + 1,
              each.nanos,
              each.listedNanos));
    }
    return reports;
  }

  /** Returns the length of the path to a base; 0 unless it begins with that neighbor. */
  private int linksTo(String base, String neighbor) {
    if (has(base) && answers.test(base)) {
      return base.equals(neighbor) ? 1 : 0;
    }
    Route route = routes.apply(base);
    return route != null && route.via().equals(neighbor) ? route.links() : 0;
  }
}

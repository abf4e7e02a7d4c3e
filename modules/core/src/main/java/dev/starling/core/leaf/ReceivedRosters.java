package dev.starling.core.leaf;

import dev.starling.core.comms.Route;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.port.Now;
import dev.starling.core.port.SwarmSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rosters of the neighbors, and which of their entries to believe. */
final class ReceivedRosters {
  /** Further entries of one neighbor are ignored. */
  static final int MAX_ENTRIES = SwarmSize.LEAVES * 4;

  private record Received(RosterEntry entry, long nanos, long listedNanos) {
    Received followedBy(Received next) {
      return next.entry.creation() == entry.creation()
          ? new Received(next.entry, next.nanos, listedNanos)
          : next;
    }
  }

  private final String self;
  private final Predicate<String> answers;
  private final Function<String, @Nullable Route> routes;
  private final Map<String, Map<RosterEntry.Key, Received>> rosters = new LinkedHashMap<>();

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
    Map<RosterEntry.Key, Received> roster =
        rosters.computeIfAbsent(from, first -> new LinkedHashMap<>());
    for (RosterEntry entry : changes) {
      if (!entry.node().equals(self)
          && !entry.node().equals(from)
          && (roster.size() < MAX_ENTRIES || roster.containsKey(entry.key()))) {
        roster.merge(
            entry.key(), new Received(entry, now.nanos(), now.nanos()), Received::followedBy);
      }
    }
  }

  void handleDisconnected(String node) {
    rosters.remove(node);
  }

  /** Returns whether a neighbor has sent a roster on its present connection. */
  boolean has(String node) {
    return rosters.containsKey(node);
  }

  /** Returns the entries that have come along the path to their base. Each removal counts once. */
  List<Report> takeReports() {
    List<Report> reports = new ArrayList<>();
    rosters.forEach(
        (neighbor, roster) -> {
          Map<String, Integer> distances = new HashMap<>();
          for (Received each : roster.values()) {
            String base = each.entry().base().isEmpty() ? neighbor : each.entry().base();
            int links = distances.computeIfAbsent(base, first -> linksTo(base, neighbor));
            if (links > 0) {
              reports.add(
                  new Report(each.entry(), neighbor, links + 1, each.nanos(), each.listedNanos()));
            }
          }
          roster.values().removeIf(each -> each.entry().state() == RosterEntry.State.GONE);
        });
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

package dev.starling.server.http.view;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Rtt;
import dev.starling.swarm.Swarm;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The field {@code fleet} of {@code GET /node}: totals of all other nodes, and details of a
 * selection. Its size does not depend on the number of leaves.
 *
 * @param matches how many leaves and absent receivers match the search
 * @param rows the first of them, in the order of the query
 * @param nodes the members among the rows, all that are no leaves, the leaves in the worst trouble,
 *     and the included one
 * @param links the links to these members
 * @param absent the absent receivers among the rows, and the included one
 */
public record FleetView(
    Totals totals,
    int matches,
    List<String> rows,
    List<PeerView> nodes,
    List<LinkView> links,
    List<NodeView.Absent> absent) {
  /** The graph of the dashboard draws so many leaves, whatever its table shows. */
  private static final int WORST_LEAVES = 16;

  /** One request asks at most so many leaves that it does not list for their memory and version. */
  private static final int FURTHER_QUESTIONS = 200;

  record Totals(
      long healthy,
      long suspect,
      long down,
      long absent,
      long problems,
      long leaves,
      long sent,
      long dropped,
      @Nullable Double rttMs,
      @Nullable Long unsettled) {}

  private record Ranked(FleetRow row, double rank, String nameKey) {}

  public static FleetView of(Swarm swarm, PeerProcesses processes, FleetQuery query) {
    List<NodeHealth> all = swarm.monitor().all();
    List<FleetRow> members = FleetRow.members(swarm, all, processes.known(all));
    List<NodeView.Absent> absent = NodeView.Absent.all(swarm, all);
    List<FleetRow> leaves = members.stream().filter(FleetRow::isLeaf).toList();
    String search = query.search().toLowerCase(Locale.ROOT);
    List<FleetRow> matches =
        Stream.concat(leaves.stream(), absent.stream().map(FleetRow::of))
            .filter(row -> search.isEmpty() || row.words(swarm).contains(search))
            .toList();
    List<String> rows = first(matches, query.rows(), query.sort(), query.reverse());

    Set<String> names = new HashSet<>(rows);
    names.addAll(first(leaves, WORST_LEAVES, FleetQuery.Sort.STATUS, false));
    names.add(query.include());
    List<FleetRow> listed =
        members.stream().filter(row -> !row.isLeaf() || names.contains(row.node())).toList();
    processes.refresh(
        listed.stream().map(row -> Objects.requireNonNull(row.health())).toList(), listed.size());
    if (query.needsProcesses()) {
      processes.refresh(all, FURTHER_QUESTIONS);
    }
    return new FleetView(
        totals(swarm, members, absent.size()),
        matches.size(),
        rows,
        listed.stream().map(row -> PeerView.of(swarm, row)).toList(),
        linksOf(listed).toList(),
        absent.stream().filter(each -> names.contains(each.node())).toList());
  }

  private static List<String> first(
      List<FleetRow> rows, int count, FleetQuery.Sort sort, boolean reverse) {
    Comparator<Ranked> order =
        Comparator.comparingDouble(Ranked::rank).thenComparing(Ranked::nameKey);
    return rows.stream()
        .map(row -> new Ranked(row, row.rank(sort), NameOrder.key(row.node())))
        .sorted(reverse ? order.reversed() : order)
        .limit(count)
        .map(ranked -> ranked.row().node())
        .toList();
  }

  private static Stream<LinkView> linksOf(List<FleetRow> rows) {
    return rows.stream()
        .filter(row -> row.link() != null)
        .map(row -> Objects.requireNonNull(row.link()));
  }

  private static Totals totals(Swarm swarm, List<FleetRow> members, int absent) {
    long[] rttNanos =
        members.stream()
            .filter(row -> row.is(NodeStatus.HEALTHY))
            .map(row -> Objects.requireNonNull(row.health()).rtt())
            .filter(rtt -> !rtt.isEmpty())
            .mapToLong(Rtt::lastNanos)
            .sorted()
            .toArray();
    return new Totals(
        members.stream().filter(row -> row.is(NodeStatus.HEALTHY)).count(),
        members.stream().filter(row -> row.is(NodeStatus.SUSPECT)).count(),
        members.stream().filter(row -> row.is(NodeStatus.DOWN)).count(),
        absent,
        members.stream().filter(FleetRow::hasProblems).count(),
        members.stream().filter(FleetRow::isLeaf).count(),
        linksOf(members).mapToLong(LinkView::sent).sum(),
        linksOf(members).mapToLong(LinkView::dropped).sum(),
        rttNanos.length == 0 ? null : rttNanos[rttNanos.length / 2] / 1e6,
        swarm.gauges().get("overlay_unsettled_members"));
  }
}

package dev.starling.server.http.view;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.Rtt;
import dev.starling.server.internal.JsonNames;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An element of {@code GET /nodes}: another node. Times and durations are in milliseconds, 64-bit
 * values are decimal strings. Unknown values are null.
 */
public record PeerView(
    String node,
    String kind,
    String status,
    @Nullable Double avgRttMs,
    @Nullable Double lastRttMs,
    @Nullable Double p50RttMs,
    @Nullable Double p99RttMs,
    List<Double> rttHistoryMs,
    double loss,
    long lastSeenMs,
    long joinedAt,
    @Nullable String role,
    @Nullable String quality,
    @Nullable String incarnation,
    @Nullable String via,
    @Nullable ProcessInfo process,
    Map<String, String> tags,
    boolean leaf,
    @Nullable String commit,
    List<NodeView.ProblemView> problems,
    int moreProblems,
    long pending) {
  /** Returns all other nodes. */
  public static List<PeerView> all(Swarm swarm, PeerProcesses processes) {
    List<NodeHealth> nodes = swarm.monitor().all();
    Map<String, ProcessInfo> known = processes.known(nodes);
    processes.refresh(nodes, nodes.size());
    return FleetRow.members(swarm, nodes, known).stream().map(row -> of(swarm, row)).toList();
  }

  static PeerView of(Swarm swarm, FleetRow member) {
    HostedNode host = HostedNode.of(swarm);
    NodeHealth health = Objects.requireNonNull(member.health());
    String node = health.node();
    Rtt rtt = health.rtt();
    return new PeerView(
        health.node(),
        JsonNames.of(health.kind()),
        JsonNames.of(health.status()),
        figure(rtt, rtt.averageNanos()),
        figure(rtt, rtt.lastNanos()),
        figure(rtt, rtt.p50Nanos()),
        figure(rtt, rtt.p99Nanos()),
        Arrays.stream(rtt.historyNanos()).mapToObj(PeerView::millis).toList(),
        health.loss(),
        health.lastSeenMillis(),
        health.joinedAtMillis(),
        member.role(),
        member.quality(),
        health.incarnation().isPresent() ? Long.toString(health.incarnation().getAsLong()) : null,
        health.via(),
        member.process(),
        swarm.monitor().tags(node),
        member.isLeaf(),
        host.commitOfMember(health),
        member.problems().stream().map(NodeView.ProblemView::of).toList(),
        host.moreProblemsOf(node),
        member.pending());
  }

  private static @Nullable Double figure(Rtt rtt, long nanos) {
    return rtt.isEmpty() ? null : millis(nanos);
  }

  private static double millis(long nanos) {
    return nanos / 1e6;
  }
}

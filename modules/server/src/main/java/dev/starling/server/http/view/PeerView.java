package dev.starling.server.http.view;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Rtt;
import dev.starling.server.internal.JsonNames;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.Build;
import dev.starling.swarm.internal.host.HostedNode;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
    Map<String, String> roles = new HashMap<>();
    swarm.topology().nodes().forEach(node -> roles.put(node.node(), node.role().text()));
    List<NodeHealth> nodes = swarm.monitor().all();
    Map<String, ProcessInfo> known = processes.of(nodes);
    Map<String, Long> pending = NodeView.pendingByReceiver(swarm);
    return nodes.stream()
        .map(
            health ->
                of(
                    swarm,
                    health,
                    roles.get(health.node()),
                    JsonNames.of(swarm.comms().quality(health.node())),
                    known.get(health.node()),
                    pending.getOrDefault(health.node(), 0L)))
        .toList();
  }

  /** A program may serve its own implementation of the first release's {@link Swarm}. */
  static Map<String, String> tagsOf(Swarm swarm, String node) {
    try {
      return swarm.monitor().tags(node);
    } catch (UnsupportedOperationException e) {
      return Map.of();
    }
  }

  private static PeerView of(
      Swarm swarm,
      NodeHealth health,
      @Nullable String role,
      String quality,
      @Nullable ProcessInfo process,
      long pending) {
    String node = health.node();
    List<Problem> problems = swarm instanceof HostedNode base ? base.problemsOf(node) : List.of();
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
        role,
        quality,
        health.incarnation().isPresent() ? Long.toString(health.incarnation().getAsLong()) : null,
        health.via(),
        process,
        tagsOf(swarm, node),
        swarm.monitor().isLeaf(node),
        Build.commitOf(swarm, node),
        problems.stream().map(NodeView.ProblemView::of).toList(),
        swarm instanceof HostedNode base ? base.moreProblemsOf(node) : 0,
        pending);
  }

  private static @Nullable Double figure(Rtt rtt, long nanos) {
    return rtt.isEmpty() ? null : millis(nanos);
  }

  private static double millis(long nanos) {
    return nanos / 1e6;
  }
}

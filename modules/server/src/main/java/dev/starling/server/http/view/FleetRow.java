package dev.starling.server.http.view;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Problem;
import dev.starling.core.problem.ProblemCause;
import dev.starling.server.internal.JsonNames;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a member or an absent receiver is searched and sorted by.
 *
 * <p>The dashboard filters and sorts the rows that it has received once more, so that it answers a
 * key at once, and also while its node is out of reach. The rules here are therefore those of
 * {@code nodes-table.js} and {@code trouble.js}.
 *
 * @param health null for an absent receiver
 * @param isBlocked whether it keeps failing on a stored message
 */
record FleetRow(
    String node,
    @Nullable NodeHealth health,
    boolean isLeaf,
    @Nullable String role,
    @Nullable LinkView link,
    @Nullable ProcessInfo process,
    List<Problem> problems,
    boolean isBlocked,
    long pending) {
  private static final List<String> WORST_QUALITY_FIRST =
      List.of("disconnected", "poor", "degraded", "good", "excellent");

  /** The rank of an unknown figure. Known ones are negated, so they come before it. */
  private static final double UNKNOWN = 1;

  /** Reads all members from the node's snapshots, which costs its event loop nothing. */
  static List<FleetRow> members(
      Swarm swarm, List<NodeHealth> nodes, Map<String, ProcessInfo> processes) {
    Map<String, String> roles = new HashMap<>();
    swarm.topology().nodes().forEach(node -> roles.put(node.node(), node.role().text()));
    Map<String, LinkView> links = new HashMap<>();
    LinkView.all(swarm.comms()).forEach(link -> links.put(link.node(), link));
    Map<String, Long> pending = NodeView.pendingByReceiver(swarm);
    Set<String> blocked =
        swarm.problems().stream()
            .filter(problem -> problem.code().equals(ProblemCause.OUTBOX_BLOCKED.code()))
            .map(Problem::about)
            .collect(Collectors.toSet());
    HostedNode host = HostedNode.of(swarm);
    List<FleetRow> rows = new ArrayList<>();
    for (NodeHealth health : nodes) {
      String node = health.node();
      rows.add(
          new FleetRow(
              node,
              health,
              swarm.monitor().isLeaf(node),
              roles.get(node),
              links.get(node),
              processes.get(node),
              host.problemsOf(node),
              blocked.contains(node),
              pending.getOrDefault(node, 0L)));
    }
    return rows;
  }

  static FleetRow of(NodeView.Absent absent) {
    return new FleetRow(
        absent.node(), null, false, null, null, null, List.of(), false, absent.pending());
  }

  boolean is(NodeStatus status) {
    return health != null && health.status() == status;
  }

  boolean hasProblems() {
    return isBlocked || !problems.isEmpty();
  }

  String quality() {
    return link == null ? "disconnected" : link.quality();
  }

  /** Returns the text in which a search finds a leaf or an absent receiver, in lower case. */
  String words(Swarm swarm) {
    List<String> words = new ArrayList<>(List.of(node));
    if (health == null) {
      words.add("absent");
    } else {
      words.add(JsonNames.of(health.status()));
      words.add(Objects.toString(role, ""));
      words.add(quality());
      words.add("leaf");
      words.add(process == null ? "" : process.version());
      words.add(Objects.toString(HostedNode.of(swarm).commitOfMember(health), ""));
      swarm.monitor().tags(node).forEach((key, value) -> words.add(key + "=" + value));
    }
    words.add(hasProblems() ? "with problems" : "");
    words.add(pending > 0 ? "pending" : "");
    List<String> causes = new ArrayList<>(isBlocked ? List.of("blocked") : List.of());
    problems.stream().map(Problem::code).distinct().forEach(causes::add);
    words.add(String.join(", ", causes));
    problems.forEach(problem -> words.add(problem.subject() + " " + problem.text()));
    words.removeIf(String::isEmpty);
    return String.join(" ", words).toLowerCase(Locale.ROOT);
  }

  /** Returns a number that is lower for a row that comes earlier. */
  double rank(FleetQuery.Sort sort) {
    LinkView.Connection connection = link == null ? null : link.connection();
    return switch (sort) {
      case NODE -> 0;
      case STATUS -> urgency();
      case QUALITY -> health == null ? -1 : WORST_QUALITY_FIRST.indexOf(quality());
      case P50 ->
          health == null || health.rtt().isEmpty() ? UNKNOWN : -(double) health.rtt().p50Nanos();
      case P99 ->
          health == null || health.rtt().isEmpty() ? UNKNOWN : -(double) health.rtt().p99Nanos();
      case LOSS -> -(health == null ? 0 : health.loss());
      case MEMORY -> process == null ? UNKNOWN : -(double) process.heapUsed();
      case SENDING -> connection == null ? UNKNOWN : -(double) connection.sentBitsPerSecond();
      case QUEUE -> link == null ? UNKNOWN : -(double) link.queued();
      case SENT -> link == null ? UNKNOWN : -(double) link.sent();
      case DROPPED -> link == null ? UNKNOWN : -(double) link.dropped();
    };
  }

  private int urgency() {
    boolean isGone = health == null || is(NodeStatus.DOWN);
    // Other kinds, such as a base that cannot be reached, can affect the whole fleet at once.
    boolean isFaulty =
        hasProblems()
            && problems.stream()
                .map(Problem::kind)
                .anyMatch(kind -> kind == Problem.Kind.PROCESS || kind == Problem.Kind.DISK);
    return List.of(
            isBlocked,
            isFaulty,
            hasProblems(),
            isGone && pending > 0,
            isGone,
            is(NodeStatus.SUSPECT),
            true)
        .indexOf(true);
  }
}

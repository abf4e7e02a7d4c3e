package dev.starling.server.http.view;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.Problem;
import dev.starling.core.api.StrategyStatus;
import dev.starling.server.internal.JsonNames;
import dev.starling.swarm.Self;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Response of {@code GET /node}: this node. Times are in milliseconds, 64-bit values are decimal
 * strings.
 */
public record NodeView(
    String name,
    String kind,
    String version,
    @Nullable String commit,
    long startedAt,
    long uptimeMs,
    @Nullable String role,
    String incarnation,
    long creation,
    boolean hidden,
    List<ProblemView> problems,
    List<StrategyView> discovery,
    ProcessInfo process,
    Map<String, String> tags,
    boolean leaf,
    OutboxSize outbox,
    boolean inbox,
    String lastEventId,
    OptionalLong unsentWrites,
    Optional<FleetView> fleet,
    Optional<TopicsView> topics,
    Optional<RegisterView> register) {

  /** What only the HTTP server knows of its node. */
  public record Served(String lastEventId, boolean hasInbox) {}

  /** The pending messages of the outbox. {@code oldestTo} is null if there are none. */
  record OutboxSize(
      long messages,
      long bytes,
      long usedPercent,
      long oldestMs,
      @Nullable String oldestTo,
      List<Absent> absent,
      boolean enabled) {
    static OutboxSize of(Swarm swarm, boolean listsAbsent) {
      Map<String, Long> gauges = swarm.gauges();
      long messages = gauges.getOrDefault("outbox_messages", 0L);
      List<OutboxMessage> oldest = messages == 0 ? List.of() : swarm.outbox().pending(1);
      return new OutboxSize(
          messages,
          gauges.getOrDefault("outbox_bytes", 0L),
          gauges.getOrDefault("outbox_used_percent", 0L),
          1_000 * gauges.getOrDefault("outbox_oldest_seconds", 0L),
          oldest.isEmpty() ? null : oldest.get(0).to(),
          messages > 0 && listsAbsent ? Absent.all(swarm, swarm.monitor().all()) : List.of(),
          HostedNode.of(swarm).outboxListing().isEnabled());
    }
  }

  /** A receiver of pending messages that is no member. A pattern of names is none. */
  record Absent(String node, long pending) {
    static List<Absent> all(Swarm swarm, List<NodeHealth> members) {
      Map<String, Long> pending = new HashMap<>(pendingByReceiver(swarm));
      pending.remove(swarm.self().name());
      members.forEach(member -> pending.remove(member.node()));
      return pending.entrySet().stream()
          .filter(each -> !each.getKey().contains("*"))
          .sorted(Map.Entry.comparingByKey())
          .map(each -> new Absent(each.getKey(), each.getValue()))
          .toList();
    }
  }

  static Map<String, Long> pendingByReceiver(Swarm swarm) {
    return HostedNode.of(swarm).outboxListing().pendingByReceiver();
  }

  /** A current problem of this node or of a leaf. */
  record ProblemView(long since, String kind, String subject, String text, String code) {
    static ProblemView of(Problem problem) {
      return new ProblemView(
          problem.sinceMillis(),
          JsonNames.of(problem.kind()),
          problem.subject(),
          problem.text(),
          problem.code());
    }
  }

  /** State of a discovery strategy. {@code failure} is null if the last lookup succeeded. */
  record StrategyView(String strategy, long lastSuccessAt, @Nullable String failure) {
    static StrategyView of(StrategyStatus status) {
      return new StrategyView(status.strategy(), status.lastSuccessMillis(), status.failure());
    }
  }

  /**
   * With rows of any kind, the outbox lists no absent receivers, of which there can be thousands.
   */
  public static NodeView of(
      Swarm swarm,
      long nowMillis,
      Served served,
      @Nullable FleetView fleet,
      @Nullable TopicsView topics,
      @Nullable RegisterView register) {
    Self self = swarm.self();
    boolean hasRows =
        fleet != null || topics != null || (register != null && register.rows().isPresent());
    return new NodeView(
        self.name(),
        "starling",
        self.version(),
        HostedNode.of(swarm).commitOf(self.name()),
        self.startedAtMillis(),
        Math.max(0, nowMillis - self.startedAtMillis()),
        swarm.topology().role().text(),
        Long.toString(self.incarnation()),
        self.creation(),
        self.hidden(),
        swarm.problems().stream().map(ProblemView::of).toList(),
        swarm.strategies().stream().map(StrategyView::of).toList(),
        ProcessInfo.of(swarm),
        swarm.monitor().tags(self.name()),
        swarm.monitor().isLeaf(self.name()),
        OutboxSize.of(swarm, !hasRows),
        served.hasInbox(),
        served.lastEventId(),
        swarm.unsentWrites(),
        Optional.ofNullable(fleet),
        Optional.ofNullable(topics),
        Optional.ofNullable(register));
  }
}

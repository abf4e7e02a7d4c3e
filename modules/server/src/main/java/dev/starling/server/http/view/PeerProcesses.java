package dev.starling.server.http.view;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks other nodes for their {@link ProcessInfo}, and answers them. Only nodes with an HTTP
 * interface answer. Nodes are asked only while a client reads the list of nodes. Thread-safe.
 */
public final class PeerProcesses {
  private static final String MODULE = HostedNode.SERVER_MODULE;
  private static final String FUNCTION = HostedNode.PROCESS_INFO;
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A node that does not answer may be without an HTTP interface, or of an earlier version. */
  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** An open dashboard must not use up the data volume of a fleet. */
  private static final long LEAF_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final Swarm swarm;
  private final Map<String, Answer> answers = new ConcurrentHashMap<>();

  /**
   * The latest answer of a node.
   *
   * @param info null if it did not answer
   * @param incarnation identifies the process that was asked
   */
  private record Answer(@Nullable ProcessInfo info, long incarnation, long nextNanos) {}

  public PeerProcesses(Swarm swarm) {
    this.swarm = swarm;
  }

  /** Starts to answer other nodes. */
  public Subscription serve() {
    try {
      return swarm.expose(
          MODULE,
          FUNCTION,
          (caller, arguments) ->
              CompletableFuture.completedFuture(Value.from(ProcessInfo.of(swarm))));
    } catch (IllegalStateException e) {
      // Another server of the same node answers already.
      return () -> {};
    }
  }

  /** Returns the latest answers of all members, by name, and forgets those of other nodes. */
  Map<String, ProcessInfo> known(List<NodeHealth> members) {
    if (!mayCall()) {
      return Map.of();
    }
    answers.keySet().retainAll(members.stream().map(NodeHealth::node).collect(Collectors.toSet()));
    Map<String, ProcessInfo> known = new HashMap<>();
    for (NodeHealth node : members) {
      Answer answer = answerOf(node);
      if (canAnswer(node) && answer != null && answer.info() != null) {
        known.put(node.node(), answer.info());
      }
    }
    return known;
  }

  /** Asks up to {@code limit} of these nodes whose answers are missing or old. Does not wait. */
  void refresh(List<NodeHealth> nodes, int limit) {
    if (!mayCall()) {
      return; // They would refuse.
    }
    long now = System.nanoTime();
    int asked = 0;
    for (NodeHealth node : nodes) {
      Answer answer = answerOf(node);
      if (asked < limit && canAnswer(node) && (answer == null || answer.nextNanos() - now <= 0)) {
        long incarnation = node.incarnation().orElse(0);
        ProcessInfo info = answer == null ? null : answer.info();
        answers.put(node.node(), new Answer(info, incarnation, now + RETRY_NANOS));
        ask(node.node(), incarnation);
        asked++;
      }
    }
  }

  private boolean mayCall() {
    return HostedNode.of(swarm).mayCall();
  }

  private static boolean canAnswer(NodeHealth node) {
    return node.kind() == PeerKind.STARLING
        && node.status() == NodeStatus.HEALTHY
        && node.connected();
  }

  private @Nullable Answer answerOf(NodeHealth node) {
    Answer answer = answers.get(node.node());
    return answer != null && answer.incarnation() == node.incarnation().orElse(0) ? answer : null;
  }

  private void ask(String node, long incarnation) {
    swarm
        .call(node, MODULE, FUNCTION, List.of(), TIMEOUT)
        .whenComplete((value, failure) -> {
          ProcessInfo info = value == null ? null : read(value);
          boolean isLeafLink =
              swarm.monitor().isLeaf(node) || swarm.monitor().isLeaf(swarm.self().name());
          long wait = isLeafLink ? LEAF_NANOS : info == null ? RETRY_NANOS : REFRESH_NANOS;
          answers.computeIfPresent(
              node,
              (name, asked) ->
                  asked.incarnation() == incarnation
                      ? new Answer(info, incarnation, System.nanoTime() + wait)
                      : asked);
        });
  }

  private static @Nullable ProcessInfo read(Value value) {
    try {
      return value.as(ProcessInfo.class);
    } catch (ValueException e) {
      return null;
    }
  }
}

package dev.starling.core.topic;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.monitor.Membership;
import dev.starling.core.port.Now;
import dev.starling.core.port.SwarmSize;
import dev.starling.core.slice.Slices;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The subscribing processes that are down only because they fell silent. They may still run, as in
 * a tunnel, so critical publications wait for them.
 *
 * <p>Labels end when their member is forgotten. If messages wait for that node nevertheless, its
 * subscriptions are kept here.
 */
final class AbsentSubscribers {
  private static final int MAX_FORGOTTEN = SwarmSize.LEAVES;

  /** A whole fleet with the largest records would take gigabytes, so their size is bounded, too. */
  private static final long MAX_FORGOTTEN_WEIGHT = 4 << 20;

  /** So many forgotten members are kept whatever their records weigh. */
  private static final int MIN_FORGOTTEN = 1_024;

  private final LabelExchange labels;
  private final Membership members;
  private final CommsManager comms;

  /** Learns of each forgotten member that has had to make room. */
  private final Consumer<String> displaced;

  private final Map<String, LabelRecord> records = new HashMap<>();

  /** Until when each forgotten member is expected back, in that order. */
  private final Map<String, Long> endNanos = new LinkedHashMap<>();

  private long forgottenWeight;

  AbsentSubscribers(
      LabelExchange labels, Membership members, CommsManager comms, Consumer<String> displaced) {
    this.displaced = displaced;
    this.labels = labels;
    this.members = members;
    this.comms = comms;
  }

  boolean contains(String node) {
    return records.containsKey(node);
  }

  /** Returns whether there are too many to read all of {@link #forgotten()} after each change. */
  boolean hasManyForgotten(Slices slices) {
    return endNanos.size() > slices.few();
  }

  /** Returns the records that the labels no longer have. */
  List<LabelRecord> forgotten() {
    return endNanos.keySet().stream()
        .map(node -> Objects.requireNonNull(records.get(node)))
        .toList();
  }

  @Nullable LabelRecord forgotten(String node) {
    return endNanos.containsKey(node) ? records.get(node) : null;
  }

  /**
   * Returns false for an instance that an orchestrator has probably replaced by another, and for
   * one that was forgotten a whole deadline ago. Publications wait for these, but raise no alarm.
   */
  boolean isExpectedBack(Now now, String node) {
    Long end = endNanos.get(node);
    if (end != null) {
      return now.nanos() - end < 0;
    }
    return comms.waitsFor(node) || !members.isReplaced(node);
  }

  void handleMemberChanged(Now now, SwarmEvent event) {
    if (event instanceof SwarmEvent.NodeUp up) {
      handleUp(up.node());
    } else if (event instanceof SwarmEvent.NodeDown down) {
      handleDown(down.node(), down.reason());
    } else if (event instanceof SwarmEvent.NodeForgotten gone) {
      handleForgotten(now, gone.node());
    }
  }

  /** A forgotten process returns before its labels do, if these come through a relay. */
  private void handleUp(String node) {
    LabelRecord record = records.get(node);
    if (record != null
        && !(endNanos.containsKey(node) && members.hasProcess(node, record.creation()))) {
      remove(node);
    }
  }

  private void handleDown(String node, DownReason reason) {
    // The snapshot changes only at the end of the input.
    LabelRecord record = labels.snapshot().of(node);
    if (reason != DownReason.TIMEOUT) {
      remove(node);
    } else if (record != null && !record.of(LabelKind.TOPIC).isEmpty()) {
      remove(node);
      records.put(node, record.only((kind, name) -> kind == LabelKind.TOPIC));
    }
  }

  private void handleForgotten(Now now, String node) {
    LabelRecord record = records.get(node);
    remove(node);
    if (record != null && comms.waitsFor(node)) {
      records.put(node, record);
      forgottenWeight += record.weight();
      endNanos.put(node, now.nanos() + comms.criticalDeadline().toNanos());
      while (endNanos.size()
          > (forgottenWeight > MAX_FORGOTTEN_WEIGHT ? MIN_FORGOTTEN : MAX_FORGOTTEN)) {
        String oldest = endNanos.keySet().iterator().next();
        remove(oldest);
        displaced.accept(oldest);
      }
    }
  }

  void handleLabels(String node) {
    if (endNanos.containsKey(node) && labels.snapshot().of(node) != null) {
      remove(node);
    }
  }

  /** Returns whether the node was absent. */
  boolean remove(String node) {
    LabelRecord record = records.remove(node);
    if (record != null && endNanos.remove(node) != null) {
      forgottenWeight -= record.weight();
    }
    return record != null;
  }
}

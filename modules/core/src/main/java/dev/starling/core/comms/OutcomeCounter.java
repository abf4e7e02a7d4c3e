package dev.starling.core.comms;

import dev.starling.core.api.MessageCounts;
import dev.starling.core.api.Priority;
import java.util.EnumMap;
import java.util.Map;

/** Counts the messages of this node by priority and final outcome. */
final class OutcomeCounter {
  private final Map<Priority, Counts> counts = new EnumMap<>(Priority.class);
  private Map<Priority, MessageCounts> snapshot = Map.of();

  private static final class Counts {
    long sent;
    long dropped;
    long rejected;
    long queued;
  }

  /**
   * Counts a message as queued until its final outcome is known.
   *
   * @param last called after the outcome was counted
   */
  Completion count(Priority priority, Completion last) {
    Counts ofPriority = counts.computeIfAbsent(priority, none -> new Counts());
    ofPriority.queued++;
    snapshot = Map.of();
    return outcome -> {
      ofPriority.queued--;
      switch (outcome.kind()) {
        case SENT, DELIVERED -> ofPriority.sent++;
        case DROPPED -> ofPriority.dropped++;
        case REJECTED -> ofPriority.rejected++;
        case QUEUED -> throw new IllegalArgumentException(outcome + " is not final");
      }
      snapshot = Map.of();
      last.complete(outcome);
    };
  }

  /** Returns the counts of all priorities that were used. Immutable. */
  Map<Priority, MessageCounts> counts() {
    if (snapshot.isEmpty() && !counts.isEmpty()) {
      Map<Priority, MessageCounts> all = new EnumMap<>(Priority.class);
      counts.forEach((priority, of) ->
          all.put(priority, new MessageCounts(of.sent, of.dropped, of.rejected, of.queued)));
      snapshot = Map.copyOf(all);
    }
    return snapshot;
  }
}

package dev.starling.core.label;

import dev.starling.core.message.LabelRecord;
import dev.starling.core.slice.Walk;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/** Sends new followers the records that they may lack, in slices. */
final class Comparisons {
  private record Comparison(Walk walk, long groups) {}

  private final LabelTable table;
  private final BiConsumer<String, List<LabelRecord>> send;

  /** By follower, in the order of their turns. */
  private final Map<String, Comparison> running = new LinkedHashMap<>();

  Comparisons(LabelTable table, BiConsumer<String, List<LabelRecord>> send) {
    this.table = table;
    this.send = send;
  }

  /** Begins to send the records in the {@link LabelTable#differingGroups}. */
  void start(String follower, long groups) {
    Comparison before = running.get(follower);
    Walk walk = before == null ? table.walk() : before.walk;
    if (groups != 0) {
      walk.start();
      running.put(follower, new Comparison(walk, groups | (before == null ? 0 : before.groups)));
    }
  }

  void cancel(String follower) {
    running.remove(follower);
  }

  boolean isBusy() {
    return !running.isEmpty();
  }

  void advance() {
    if (isBusy()) {
      String follower = running.keySet().iterator().next();
      Comparison next = Objects.requireNonNull(running.remove(follower));
      send.accept(follower, table.inGroups(next.walk.next(), next.groups));
      if (next.walk.isRunning()) {
        running.put(follower, next);
      }
    }
  }
}

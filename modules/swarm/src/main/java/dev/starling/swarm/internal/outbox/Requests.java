package dev.starling.swarm.internal.outbox;

import dev.starling.core.api.Value;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import dev.starling.core.outbox.LetterKey;
import dev.starling.core.outbox.OutboxStore.ClockMark;
import dev.starling.core.outbox.OutboxStore.Stored;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What waits for the disk's thread. Thread-safe. */
final class Requests {
  /** New messages of about this size share one sync. */
  private static final long ROUND_BYTES = 1 << 20;

  /** A new message, and whether its receiver is ready for it. */
  record Addition(
      Letter letter,
      Value body,
      @Nullable LetterKey key,
      ClockMark clock,
      boolean isExpected,
      Stored done) {}

  /** Messages that are about to leave, and how often the store had retried when it was asked. */
  record Taking(List<LetterId> ids, Consumer<Map<LetterId, Value>> done, long retriesBefore) {}

  /** The work of one sync. */
  record Round(
      Map<Object, Change> changes,
      List<Addition> additions,
      List<Taking> takings,
      List<Stored> syncs) {}

  /** Only the last change of each subject, which bounds them while the disk fails. */
  private Map<Object, Change> changes = new LinkedHashMap<>();

  private final Queue<Addition> additions = new ArrayDeque<>();
  private final List<Taking> takings = new ArrayList<>();
  private final List<Stored> syncs = new ArrayList<>();

  synchronized void put(Object subject, Change change) {
    changes.put(subject, change);
  }

  synchronized void add(Addition addition) {
    additions.add(addition);
  }

  synchronized void add(Taking taking) {
    takings.add(taking);
  }

  synchronized void addSync(Stored done) {
    syncs.add(done);
  }

  synchronized boolean hasAdditions() {
    return !additions.isEmpty();
  }

  synchronized Round next() {
    List<Addition> some = new ArrayList<>();
    for (long bytes = 0; bytes < ROUND_BYTES && !additions.isEmpty(); ) {
      bytes += additions.element().letter().bytes();
      some.add(additions.remove());
    }
    Round round = new Round(changes, some, List.copyOf(takings), List.copyOf(syncs));
    changes = new LinkedHashMap<>();
    takings.clear();
    syncs.clear();
    return round;
  }

  /** Returns a round that answers nobody. */
  synchronized Round nextChanges() {
    Round round = new Round(changes, List.of(), List.of(), List.of());
    changes = new LinkedHashMap<>();
    return round;
  }

  /** Puts back what cannot be refused. */
  synchronized void repeat(Round failed) {
    failed.changes().putAll(changes);
    changes = failed.changes();
    takings.addAll(failed.takings());
  }
}

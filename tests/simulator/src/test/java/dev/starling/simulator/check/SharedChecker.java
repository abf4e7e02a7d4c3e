package dev.starling.simulator.check;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.SwarmEvent.SharedChanged;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.counter.CounterShare;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Replays the events for the maps, sets and counters of one simulated process, and compares the
 * result with the {@link SharedLog}.
 */
final class SharedChecker implements Observer {
  private final SharedLog log;
  private final SimulatedProcess self;

  /** The state that the events describe, by id. */
  private final Map<String, Value> state = new TreeMap<>();

  private Replica replica;
  private long repetitions;
  private final List<Replica> unrepeated = new ArrayList<>();

  /** The version vector at the last comparison. Null if events have changed the state since. */
  private @Nullable VersionVector compared;

  SharedChecker(SharedLog log, SimulatedProcess self) {
    this.log = log;
    this.self = self;
    this.replica = SharedLog.replica(self);
    var store = self.core().overlay().snapshot().store();
    store.forEach(write -> load(write.key(), write.value()));
    CounterShare.totalsIn(store)
        .forEach((key, total) -> state.put(key.toOverlayKey().id(), Value.of(total)));
  }

  /** Adds an entry of a map or set that an earlier process has stored. */
  private void load(OverlayKey key, Value.Dictionary stored) {
    if (SharedKey.of(key) != null && !isCounter(key)) {
      state.put(key.id(), Objects.requireNonNull(SharedEntry.of(stored)).value());
    }
  }

  /** Returns the state without shares of zero, for which there may have been no event. */
  Map<String, Value> state() {
    Map<String, Value> shown = new TreeMap<>(state);
    shown.values().removeIf(Value.of(0)::equals);
    return shown;
  }

  VersionVector vector() {
    return SharedLog.vector(self);
  }

  @Override
  public void eventEmitted(SwarmEvent event) {
    if (!(event instanceof SharedChanged change)) {
      return;
    }
    compared = null;
    String id = SharedKey.prefix(change.kind(), change.collection()) + change.key();
    Value before = change.after() == null ? state.remove(id) : state.put(id, change.after());
    boolean isNewShare = change.kind() == SharedKind.COUNTER && before == null;
    check(
        Objects.equals(before, change.before()) || isNewShare,
        "the value before %s was %s",
        change,
        before);
    check(
        change.after() != null
            || change.kind() == SharedKind.COUNTER
            || log.mayDisappear(
                new OverlayKey(OverlayKind.ANNOTATION, id), vector(), self.world().nowNanos()),
        "removed without a removal, before its expiry: %s",
        change);
  }

  @Override
  public void afterInput() {
    Replica present = SharedLog.replica(self);
    if (!present.equals(replica)) {
      unrepeated.add(replica);
      replica = present;
    }
    if (repetitions != self.core().overlay().repetitions()) {
      repetitions = self.core().overlay().repetitions();
      unrepeated.forEach(former -> log.repeated(former, self));
      unrepeated.clear();
    }
  }

  @Override
  public void checkEachSecond() {
    if (compared == null || !compared.equals(vector())) {
      compare();
    }
  }

  @Override
  public void died() {
    log.forget(self);
  }

  /** Compares everything that the log defines for the operations that this node has received. */
  void compare() {
    VersionVector vector = vector();
    if (log.operations().stream().anyMatch(operation -> operation.isPartlyIn(vector))) {
      return;
    }
    compared = vector;
    log.expected(vector)
        .forEach((key, value) -> {
          log.countComparison();
          Value actual = state.get(key.id());
          check(Objects.equals(value, actual), "%s is %s, expected %s", key.id(), actual, value);
        });
    Map<String, Long> sums = new TreeMap<>();
    state.forEach((id, value) -> {
      OverlayKey key = new OverlayKey(OverlayKind.ANNOTATION, id);
      if (isCounter(key)) {
        String counter = Objects.requireNonNull(SharedKey.of(key)).collection();
        sums.merge(counter, value.as(Long.class), Long::sum);
      }
    });
    log.expectedCounters(vector)
        .forEach((counter, sum) -> {
          log.countComparison();
          long actual = sums.getOrDefault(counter, 0L);
          check(actual == sum, "%s is %s, expected %s", counter, actual, sum);
        });
  }

  /** Checks that no entry that expires is left, neither visible nor in the store. */
  void checkNothingIsLeft() {
    for (SharedLog.Operation operation : log.operations()) {
      check(
          !operation.expires() || !Objects.equals(state.get(operation.key.id()), operation.value),
          "%s has expired, but is still %s",
          operation.key.id(),
          operation.value);
    }
    self.core()
        .overlay()
        .snapshot()
        .store()
        .forEach(write ->
            check(
                state.containsKey(write.key().id())
                    || isCounter(write.key())
                    || SharedKey.of(write.key()) == null,
                "%s is stored, but not visible",
                write.key().id()));
  }

  private static boolean isCounter(OverlayKey key) {
    SharedKey place = SharedKey.of(key);
    return place != null && place.kind() == SharedKind.COUNTER;
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation would add a dependency for users.
  private void check(boolean holds, String problem, @Nullable Object... details) {
    if (!holds) {
      throw new AssertionError(self.node() + ": " + problem.formatted(details));
    }
  }
}

package dev.starling.simulator.check;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All operations on named maps, sets and counters in a world, and what they require of each node.
 *
 * <p>The version vector of a node says which operations it has received. The value of a counter is
 * the sum of those on it. A key whose entries never expire has the newest value that no other
 * operation has replaced. An entry that expires disappears only when its time has come.
 */
public final class SharedLog {
  private final List<Operation> operations = new ArrayList<>();
  private final Map<Long, SharedChecker> checkers = new LinkedHashMap<>();
  private long comparisons;

  /** An operation on a key. */
  static final class Operation {
    final OverlayKey key;

    /** The value that was written, which no other operation writes; null for a removal. */
    final @Nullable Value value;

    /** What was added to a counter. */
    final long amount;

    /** The virtual time at which the value expires; {@link Long#MAX_VALUE} if never. */
    final long endNanos;

    /** The operations on the same key that the writer had received, and not seen replaced. */
    final Set<Operation> replaced = new HashSet<>();

    /** Its dot, and those under which its writer has repeated it. */
    final List<Dot> dots = new ArrayList<>();

    long stamp;

    Operation(OverlayKey key, @Nullable Value value, long amount, long endNanos) {
      this.key = key;
      this.value = value;
      this.amount = amount;
      this.endNanos = endNanos;
    }

    boolean isIn(VersionVector vector) {
      for (Dot dot : dots) {
        if (vector.contains(dot)) {
          return true;
        }
      }
      return false;
    }

    /** Returns whether the vector contains some of the changes that repeat it, but not all. */
    boolean isPartlyIn(VersionVector vector) {
      return dots.size() > 1
          && !isIn(vector)
          && dots.stream().skip(1).anyMatch(dot -> vector.get(dot.replica()) > 0);
    }

    boolean isNewerThan(Operation that) {
      int order = Long.compare(stamp, that.stamp);
      return order > 0 || (order == 0 && last().compareTo(that.last()) > 0);
    }

    private Dot last() {
      return dots.get(dots.size() - 1);
    }

    boolean expires() {
      return endNanos != Long.MAX_VALUE;
    }
  }

  /** Creates the checker of a process. */
  public Observer observe(SimulatedProcess process) {
    SharedChecker checker = new SharedChecker(this, process);
    checkers.put(process.creation(), checker);
    return checker;
  }

  void forget(SimulatedProcess process) {
    checkers.remove(process.creation());
  }

  List<Operation> operations() {
    return operations;
  }

  /** Returns the number of logged operations. */
  public int size() {
    return operations.size();
  }

  /** Returns the number of comparisons between a key or counter of a node and this log. */
  public long comparisons() {
    return comparisons;
  }

  void countComparison() {
    comparisons++;
  }

  /** Writes an entry of a map or set that expires after {@code ttl}, or never if that is zero. */
  public void put(SimulatedProcess process, SharedKey place, Value value, Duration ttl) {
    OverlayKey key = place.toOverlayKey();
    Value.Dictionary stored = new SharedEntry(value, ttl.toMillis()).toStored();
    process.input(
        CoreInput.of(CoreInput.Kind.WRITE, key.id()),
        (core, now) -> {
          long nowNanos = process.world().nowNanos();
          long endNanos = ttl.isZero() ? Long.MAX_VALUE : nowNanos + ttl.toNanos();
          log(
              process,
              new Operation(key, value, 0, endNanos),
              () -> core.overlay().put(now, key.kind(), key.id(), stored));
        });
  }

  /** Removes an entry of a map or set. */
  public void remove(SimulatedProcess process, SharedKey place) {
    OverlayKey key = place.toOverlayKey();
    process.input(
        CoreInput.of(CoreInput.Kind.WRITE, key.id()),
        (core, now) ->
            log(
                process,
                new Operation(key, null, 0, Long.MAX_VALUE),
                () -> core.overlay().remove(now, key.kind(), key.id())));
  }

  /** Adds to a counter. */
  public void count(SimulatedProcess process, String counter, long amount) {
    OverlayKey key = new SharedKey(SharedKind.COUNTER, counter, process.node()).toOverlayKey();
    process.input(
        CoreInput.of(CoreInput.Kind.WRITE, key.id()),
        (core, now) ->
            log(
                process,
                new Operation(key, null, amount, Long.MAX_VALUE),
                () -> core.overlay().count(now, counter, amount, WriteCallback.IGNORED)));
  }

  /** Performs an operation. It is not logged if it had nothing to change. */
  private void log(SimulatedProcess process, Operation operation, Runnable action) {
    Replica self = replica(process);
    VersionVector before = vector(process);
    for (Operation earlier : operations) {
      if (earlier.key.equals(operation.key) && earlier.isIn(before)) {
        operation.replaced.add(earlier);
      }
    }
    List.copyOf(operation.replaced)
        .forEach(earlier -> operation.replaced.removeAll(earlier.replaced));
    // Listeners are called during the action, and look for the operation.
    operation.dots.add(new Dot(self, before.get(self) + 1));
    operations.add(operation);
    action.run();
    if (vector(process).equals(before)) {
      operations.remove(operation);
    } else if (operation.value != null) {
      operation.stamp =
          Objects.requireNonNull(process.core().overlay().staged().write(operation.key)).stamp();
    }
  }

  /** A process has repeated its operations under a higher incarnation. */
  void repeated(Replica former, SimulatedProcess process) {
    Replica present = replica(process);
    Dot last = new Dot(present, Math.max(vector(process).get(present), 1));
    for (Operation operation : operations) {
      if (operation.dots.stream().anyMatch(dot -> dot.replica().equals(former))) {
        operation.dots.add(last);
      }
    }
  }

  static Replica replica(SimulatedProcess process) {
    return Replica.of(process.node(), process.core().incarnation());
  }

  static VersionVector vector(SimulatedProcess process) {
    return process.core().overlay().snapshot().vector();
  }

  /** Returns whether a value may disappear from a node without being replaced. */
  boolean mayDisappear(OverlayKey key, VersionVector vector, long nowNanos) {
    return operations.stream()
        .filter(operation -> operation.key.equals(key))
        .anyMatch(operation ->
            operation.expires()
                ? operation.endNanos <= nowNanos
                : operation.value == null && operation.isIn(vector));
  }

  /**
   * Returns the expected value of each key that no expiring entry was written to, for a node with
   * that vector. Null stands for no value.
   */
  Map<OverlayKey, @Nullable Value> expected(VersionVector vector) {
    Set<OverlayKey> expiring = new HashSet<>();
    Set<Operation> replaced = new HashSet<>();
    Map<OverlayKey, Operation> newest = new LinkedHashMap<>();
    for (Operation operation : operations) {
      if (operation.expires()) {
        expiring.add(operation.key);
      }
      if (operation.isIn(vector)) {
        replaced.addAll(operation.replaced);
      }
    }
    Map<OverlayKey, @Nullable Value> expected = new LinkedHashMap<>();
    for (Operation operation : operations) {
      if (operation.amount != 0 || expiring.contains(operation.key)) {
        continue;
      }
      expected.putIfAbsent(operation.key, null);
      if (operation.value != null && operation.isIn(vector) && !replaced.contains(operation)) {
        Operation other = newest.get(operation.key);
        if (other == null || operation.isNewerThan(other)) {
          newest.put(operation.key, operation);
          expected.put(operation.key, operation.value);
        }
      }
    }
    return expected;
  }

  /** Returns the expected values of all counters for a node with that vector. */
  Map<String, Long> expectedCounters(VersionVector vector) {
    Map<String, Long> sums = new TreeMap<>();
    for (Operation operation : operations) {
      if (operation.amount != 0 && operation.isIn(vector)) {
        SharedKey place = Objects.requireNonNull(SharedKey.of(operation.key));
        sums.merge(place.collection(), operation.amount, Long::sum);
      }
    }
    return sums;
  }

  /**
   * Checks the final state, after all version vectors have become equal and everything that expires
   * was due.
   */
  public void checkFinalState() {
    Set<Map<String, Value>> states = new HashSet<>();
    for (SharedChecker checker : checkers.values()) {
      checker.compare();
      checker.checkNothingIsLeft();
      states.add(checker.state());
    }
    if (states.size() > 1) {
      throw new AssertionError("the version vectors are equal, but nodes show: " + states);
    }
  }

  /** Returns whether the version vectors of all running nodes are equal. */
  public boolean isEqualEverywhere() {
    return checkers.values().stream().map(SharedChecker::vector).distinct().count() <= 1;
  }
}

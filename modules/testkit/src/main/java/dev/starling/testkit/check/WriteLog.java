package dev.starling.testkit.check;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Value;
import dev.starling.core.mapping.RecordForm;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All operations in a world and the nodes that may have them. All overlay checkers share it. */
public final class WriteLog {
  private static final Value NUMBER = Value.of("n");
  private static final int MAX_RECENT_VECTORS = 256;

  private final OperationLog log = new OperationLog();
  private final Map<Long, OverlayChecker> checkers = new LinkedHashMap<>();
  private final Set<OperationLog.Operation> possiblyLost = new HashSet<>();
  private final Map<Replica, String> names = new HashMap<>();
  private final Map<VersionVector, KnownOperations> recentVectors = new HashMap<>();
  private final RetiredOperations retired = new RetiredOperations();
  private final Set<String> abandoned = new HashSet<>();

  /** The completed operations that must be on the disk of each node that does not run. */
  private final Map<String, KnownOperations> onDisk = new HashMap<>();

  /**
   * The unfinished operations of each replica that may be on its disk, in the order in which they
   * were started.
   */
  private final Map<String, List<Attempt>> attempts = new HashMap<>();

  private long comparisons;

  /** The last step that led to each of the recent vectors. */
  private final IdentityHashMap<KnownOperations, Step> recentSteps = new IdentityHashMap<>();

  private record Step(KnownOperations before, Set<String> keys) {}

  /**
   * An operation that has not completed.
   *
   * @param seen the operations that the writer knew
   */
  record Attempt(String key, @Nullable Long value, KnownOperations seen) {}

  /** Creates the checker of a process. */
  public Observer observe(SimulatedProcess process) {
    OverlayChecker checker = new OverlayChecker(this, process);
    checkers.put(process.creation(), checker);
    return checker;
  }

  public OverlayChecker checker(SimulatedProcess process) {
    return Objects.requireNonNull(checkers.get(process.creation()));
  }

  public OperationLog log() {
    return log;
  }

  /** Returns the number of operations that no remaining node or disk had at some moment. */
  public int possiblyLost() {
    return possiblyLost.size();
  }

  /** Returns the number of comparisons between a key of a node and the log. */
  public long comparisons() {
    return comparisons;
  }

  void countComparison() {
    comparisons++;
  }

  /** Removes a dead process, and marks the operations that only it had. */
  void processDied(OverlayChecker dead, boolean persistentState) {
    checkers.values().remove(dead);
    if (persistentState) {
      onDisk.put(dead.node(), new KnownOperations(dead.stored(), Map.of(), retired));
    }
    noteLost(dead.vector());
  }

  private void noteLost(KnownOperations gone) {
    for (OperationLog.Operation operation : log.all()) {
      if (operation.isIn(gone)
          && checkers.values().stream().noneMatch(process -> operation.isIn(process.vector()))
          && onDisk.values().stream().noneMatch(operation::isIn)) {
        possiblyLost.add(operation);
      }
    }
  }

  /** Records that the disk of a node has lost data. */
  public void diskLost(String node) {
    KnownOperations gone = onDisk.remove(node);
    if (gone != null) {
      noteLost(gone);
    }
  }

  /** Removes and returns the operations that the next process of a node must find on its disk. */
  Map<String, Long> takeFromDisk(String node) {
    KnownOperations found = onDisk.remove(node);
    return found == null ? Map.of() : found.counters();
  }

  /** Returns the mutable list of the unfinished operations of a replica. */
  List<Attempt> attempts(String replica) {
    return attempts.computeIfAbsent(replica, name -> new ArrayList<>());
  }

  /** Returns whether the version vectors of all running nodes are equal. */
  public boolean isEqualEverywhere() {
    return checkers.values().stream()
            .map(process -> process.currentSnapshot().vector())
            .distinct()
            .count()
        <= 1;
  }

  /** Returns the known operations of each node, for error messages. */
  public String differences() {
    Map<String, KnownOperations> vectors = new TreeMap<>();
    checkers
        .values()
        .forEach(process -> vectors.put(process.node(), known(process.currentSnapshot())));
    return vectors.toString();
  }

  /**
   * Checks the final state, after all version vectors have become equal: no operation may be
   * missing, and all nodes must show the same.
   */
  public void checkFinalState() {
    Set<Long> digests = new HashSet<>();
    Set<KnownOperations> vectors = new HashSet<>();
    for (OverlayChecker process : checkers.values()) {
      process.checkAll();
      digests.add(process.currentSnapshot().store().digest());
      vectors.add(process.vector());
      for (OperationLog.Operation operation : log.all()) {
        if (!possiblyLost.contains(operation)
            && !abandoned.contains(operation.replica())
            && !operation.isIn(process.vector())) {
          throw new AssertionError(process.node() + " has lost the " + operation);
        }
      }
    }
    if (vectors.size() > 1) {
      throw new AssertionError(
          "the version vectors are equal, but the known operations differ: " + vectors);
    }
    if (digests.size() > 1) {
      throw new AssertionError(
          "all nodes know the same operations, but their digests differ: " + digests);
    }
  }

  /** Returns a value that contains its number. Its encoding is the same in every run. */
  public static Value.Dictionary value(long number, String ballast) {
    Map<String, Value> fields = new TreeMap<>();
    fields.put("n", Value.of(number));
    fields.put("ballast", Value.of(ballast));
    return Value.map(fields);
  }

  static @Nullable Long number(Value.@Nullable Dictionary value) {
    if (value == null) {
      return null;
    }
    if (value.entries().get(NUMBER) instanceof Value.Int number) {
      return number.value().longValueExact();
    }
    if (value.entries().get(Value.of("awaited")) instanceof Value.Sequence gaps) {
      return (long) RecordForm.of(gaps).hashCode();
    }
    throw new AssertionError("no node wrote " + value);
  }

  static String name(OverlayKey key) {
    return key.kind() + "/" + key.id();
  }

  String name(Replica replica) {
    return names.computeIfAbsent(replica, known -> known.node() + "#" + known.incarnation());
  }

  KnownOperations known(OverlaySnapshot snapshot) {
    // Many nodes reach the same vector one after the other.
    if (recentVectors.size() == MAX_RECENT_VECTORS) {
      recentVectors.clear();
      recentSteps.clear();
    }
    return recentVectors.computeIfAbsent(snapshot.vector(), this::known);
  }

  /**
   * Returns the keys that may change when a node goes from one vector to another. Many nodes take
   * the same step one after the other, so only the first of them runs {@code checkStep}.
   */
  @SuppressWarnings("ReferenceEquality") // Comparing the counters would take as long as the check.
  Set<String> changedKeys(KnownOperations before, KnownOperations after, Runnable checkStep) {
    Step step = recentSteps.get(after);
    if (step == null || step.before() != before) {
      checkStep.run();
      step = new Step(before, log.changedKeys(before, after));
      recentSteps.put(after, step);
    }
    return step.keys();
  }

  private KnownOperations known(VersionVector vector) {
    Map<String, Long> counters = new HashMap<>();
    vector.toMap().forEach((replica, counter) -> counters.put(name(replica), counter));
    return new KnownOperations(counters, vector.retired(), retired);
  }

  /**
   * Records that a node has repeated the operations of its former incarnation under the present
   * one.
   */
  void repeated(Set<String> former, String present, List<String> keys, KnownOperations known) {
    abandoned.addAll(former);
    log.repeat(former, present, keys, known);
  }

  boolean isAbandoned(String replica) {
    return abandoned.contains(replica);
  }

  /**
   * Checks the retirement of incarnations. The first node that retires an incarnation must know all
   * its operations that any node knows. Incarnations that a running node still uses are exempt:
   * that node is about to take a higher one.
   */
  void checkRetired(OverlayChecker first, KnownOperations before, Map<String, Long> incarnations) {
    incarnations.forEach((node, through) -> {
      if (through <= retired.through(node)) {
        return;
      }
      for (String replica : log.replicasUpTo(node, through)) {
        if (RetiredOperations.incarnationOf(replica) > retired.through(node)) {
          checkRetired(first, before.count(replica), replica);
          retired.count(replica, before.count(replica));
        }
      }
      retired.retire(node, through);
    });
  }

  private void checkRetired(OverlayChecker first, long count, String replica) {
    boolean lived =
        isAbandoned(replica)
            || checkers.values().stream().anyMatch(process -> process.mayRepeat(replica));
    for (OverlayChecker process : checkers.values()) {
      if (!lived && process.vector().count(replica) > count) {
        throw new AssertionError(
            "%s retires %s, of which it knows %s operations, and %s knows %s"
                .formatted(
                    first.node(), replica, count, process.node(), process.vector().count(replica)));
      }
    }
  }
}

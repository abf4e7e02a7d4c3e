package dev.starling.testkit.check;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Computes what each node must show from the operations alone. An operation replaces those that its
 * writer saw at the key; a node shows the operations that no other one known to it has replaced.
 * This class uses no stores, deltas or clocks, and shares no code with the overlay.
 */
public final class OperationLog {
  /**
   * A write or a removal.
   *
   * @param replica the replica that made the operation
   * @param counter the number of the operation within its replica, starting at 1
   * @param value null for a removal
   */
  public record Operation(
      String replica, long counter, long stamp, String key, @Nullable Long value) {
    private Id id() {
      return new Id(replica, counter);
    }

    boolean isIn(KnownOperations known) {
      return known.count(replica) >= counter;
    }

    boolean isShownBefore(Operation other) {
      if (stamp != other.stamp) {
        return stamp > other.stamp;
      }
      int byReplica = compareReplicas(replica, other.replica);
      return byReplica != 0 ? byReplica > 0 : counter > other.counter;
    }

    @Override
    public String toString() {
      return (value == null ? "removal of " + key : key + " = " + value)
          + " ("
          + replica
          + ":"
          + counter
          + ", stamp "
          + stamp
          + ")";
    }
  }

  private record Id(String replica, long counter) {}

  /** The operations that each operation replaced: those that its writer saw at the key. */
  private final Map<Id, Set<Id>> replaced = new HashMap<>();

  /**
   * The operations of each key in the order in which they were made, so each follows those that it
   * replaces.
   */
  private final Map<String, List<Operation>> byKey = new TreeMap<>();

  private final Map<String, List<Operation>> byReplica = new HashMap<>();
  private final Map<String, TreeMap<Long, String>> byReplicaOf = new HashMap<>();
  private int size;

  /**
   * Adds an operation. Its counter must be the next one of its replica.
   *
   * @param seen the operations that the writer knew
   */
  void add(Operation operation, KnownOperations seen) {
    Set<Id> there = new HashSet<>();
    currentWrites(operation.key(), seen).forEach(each -> there.add(each.id()));
    add(operation, there);
  }

  private void add(Operation operation, Set<Id> replaces) {
    List<Operation> own = byReplica.computeIfAbsent(operation.replica(), name -> new ArrayList<>());
    if (operation.counter() != own.size() + 1) {
      throw new AssertionError(
          operation
              + " has a number that does not follow the last one; operations of this replica: "
              + own.size()
              + " operations before");
    }
    replaced.put(operation.id(), replaces);
    own.add(operation);
    byReplicaOf
        .computeIfAbsent(RetiredOperations.nodeOf(operation.replica()), node -> new TreeMap<>())
        .put(RetiredOperations.incarnationOf(operation.replica()), operation.replica());
    byKey.computeIfAbsent(operation.key(), name -> new ArrayList<>()).add(operation);
    size++;
  }

  /**
   * Records that a node has repeated its operations under another incarnation. For each key, in the
   * given order, one new operation replaces all former ones and everything that they replaced. It
   * has the value that the node still showed, if any.
   */
  void repeat(Set<String> former, String present, List<String> keys, KnownOperations known) {
    List<Operation> made = former.stream().flatMap(each -> operationsOf(each).stream()).toList();
    Set<Id> own = new HashSet<>();
    made.forEach(operation -> own.add(operation.id()));
    for (String key : keys) {
      Set<Id> gone = new HashSet<>();
      for (Operation operation : made) {
        if (operation.key().equals(key)) {
          gone.addAll(replaced.getOrDefault(operation.id(), Set.of()));
        }
      }
      gone.removeAll(own);
      Operation last = null;
      for (Operation operation : currentWrites(key, known)) {
        last = own.contains(operation.id()) ? operation : last;
      }
      if (last != null || !gone.isEmpty()) {
        made.stream().filter(o -> o.key().equals(key)).forEach(o -> gone.add(o.id()));
        long stamp = last == null ? 0 : last.stamp();
        Long value = last == null ? null : last.value();
        add(new Operation(present, operationsOf(present).size() + 1L, stamp, key, value), gone);
      }
    }
  }

  /** Returns the replicas of a node that made operations, up to the given incarnation. */
  Collection<String> replicasUpTo(String node, long through) {
    return byReplicaOf.getOrDefault(node, new TreeMap<>()).headMap(through, true).values();
  }

  public int size() {
    return size;
  }

  public Set<String> keys() {
    return byKey.keySet();
  }

  /** Returns all operations of a replica, ordered by counter. */
  public List<Operation> operationsOf(String replica) {
    return byReplica.getOrDefault(replica, List.of());
  }

  public List<Operation> all() {
    List<Operation> all = new ArrayList<>();
    byReplica.values().forEach(all::addAll);
    return all;
  }

  /**
   * Returns the writes that a node with these known operations must hold at a key, newest first.
   */
  List<Operation> currentWrites(String key, KnownOperations vector) {
    List<Operation> known = new ArrayList<>();
    for (Operation operation : byKey.getOrDefault(key, List.of())) {
      if (operation.isIn(vector)) {
        known.add(operation);
      }
    }
    List<Operation> live = new ArrayList<>();
    Set<Id> gone = new HashSet<>();
    for (int i = known.size() - 1; i >= 0; i--) {
      Operation operation = known.get(i);
      if (operation.value() != null && !gone.contains(operation.id())) {
        live.add(operation);
      }
      gone.addAll(replaced.getOrDefault(operation.id(), Set.of()));
    }
    live.sort((a, b) -> a.isShownBefore(b) ? -1 : 1);
    return live;
  }

  /**
   * Returns the keys of all operations that only one of {@code before} and {@code after} contains.
   */
  Set<String> changedKeys(KnownOperations before, KnownOperations after) {
    Set<String> keys = new TreeSet<>();
    checkCounters(after);
    for (String replica : after.counters().keySet()) {
      addKeys(replica, before.count(replica), after.count(replica), keys);
    }
    after
        .retired()
        .forEach((node, through) -> {
          if (!through.equals(before.retired().get(node))) {
            for (String replica : replicasUpTo(node, through)) {
              addKeys(replica, before.count(replica), after.count(replica), keys);
            }
          }
        });
    return keys;
  }

  private void addKeys(String replica, long before, long after, Set<String> keys) {
    for (long number = Math.min(before, after); number < Math.max(before, after); number++) {
      keys.add(operationsOf(replica).get((int) number).key());
    }
  }

  /** Checks that a node does not claim operations that were never made. */
  void checkCounters(KnownOperations known) {
    known
        .counters()
        .forEach((replica, counter) -> {
          if (counter > operationsOf(replica).size()) {
            throw new AssertionError(
                "it knows "
                    + counter
                    + " operations of "
                    + replica
                    + ", which made "
                    + operationsOf(replica).size());
          }
        });
  }

  /** Compares replicas, written as {@code node#incarnation}, by node and then by incarnation. */
  private static int compareReplicas(String a, String b) {
    int ofA = a.lastIndexOf('#');
    int ofB = b.lastIndexOf('#');
    int byNode = a.substring(0, ofA).compareTo(b.substring(0, ofB));
    return byNode != 0
        ? byNode
        : Long.compare(Long.parseLong(a.substring(ofA + 1)), Long.parseLong(b.substring(ofB + 1)));
  }
}

package dev.starling.beam.networks;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What clients have done to shared maps, sets and counters, and a check of what they read
 * afterwards. Uses nothing but the times at which requests began and ended, and the nodes that
 * answered. Thread-safe.
 *
 * <p>An operation <i>saw</i> a write if its node had acknowledged that write before, even in an
 * earlier process, or if the same process had shown its value to a reader before.
 */
final class SharedHistory {
  /** The end of an operation whose result is unknown, since its node was killed. */
  static final long UNKNOWN = Long.MAX_VALUE;

  /** How much the timestamp of a write may differ from the times of its request. */
  private static final long CLOCK_NANOS = 10_000_000;

  /** What a set has for an element; it does not tell which addition that is. */
  static final long PRESENT = -1;

  enum Kind {
    PUT,
    REMOVE,
    READ
  }

  /**
   * An operation on a key of a map, or on an element of a set.
   *
   * @param value written or read value, unique in the history; null for a removal, and if there was
   *     none to read
   * @param process distinguishes the processes of one node
   * @param endNanos {@link #UNKNOWN} if there was no answer
   */
  record Operation(Kind kind, Long value, int node, int process, long startNanos, long endNanos) {
    boolean isAcknowledged() {
      return kind != Kind.READ && endNanos != UNKNOWN;
    }
  }

  private final Map<String, List<Operation>> operations = new HashMap<>();
  private int counts;
  private long counted;
  private final List<Long> uncertain = new ArrayList<>();

  synchronized void add(String key, Operation operation) {
    operations.computeIfAbsent(key, k -> new ArrayList<>()).add(operation);
  }

  synchronized void count(long amount, boolean acknowledged) {
    counts++;
    if (acknowledged) {
      counted += amount;
    } else {
      uncertain.add(amount);
    }
  }

  synchronized int size() {
    return counts + operations.values().stream().mapToInt(List::size).sum();
  }

  synchronized Set<String> keys() {
    return Set.copyOf(operations.keySet());
  }

  /**
   * Checks the sum of all counts. Each one without an answer may have taken effect or not.
   *
   * @throws AssertionError if no selection of those explains the value
   */
  synchronized void checkCounter(long value) {
    Set<Long> possible = new HashSet<>(Set.of(counted));
    for (long amount : uncertain) {
      List.copyOf(possible).forEach(sum -> possible.add(sum + amount));
    }
    if (!possible.contains(value)) {
      throw new AssertionError(
          "the counter is " + value + ", not " + counted + " and some of " + uncertain);
    }
  }

  /** Checks all reads of this history, each by what its node had acknowledged before. */
  synchronized void checkReads() {
    operations.forEach((key, all) ->
        all.stream()
            .filter(operation -> operation.kind() == Kind.READ)
            .forEach(read -> check(key, read, false)));
  }

  /**
   * Checks what all nodes have for a key after they have exchanged all changes.
   *
   * @param value null if the key has no value, {@link #PRESENT} for an element of a set
   */
  synchronized void checkFinal(String key, Long value) {
    long nanos = UNKNOWN - 1;
    check(key, new Operation(Kind.READ, value, 0, 0, nanos, nanos), true);
  }

  private void check(String key, Operation read, boolean isFinal) {
    List<Operation> known =
        operations.getOrDefault(key, List.of()).stream()
            .filter(Operation::isAcknowledged)
            .filter(operation -> operation.endNanos() <= read.startNanos())
            .filter(operation -> isFinal || operation.node() == read.node())
            .toList();
    List<Operation> shown = shown(key, read);
    if (read.value() != null
        && shown.stream().allMatch(write -> known.stream().anyMatch(o -> ends(o, write, key)))) {
      throw violation(key, read, "returned a value that was replaced by somebody who had seen it");
    }
    for (Operation write : known) {
      if (write.kind() == Kind.PUT
          && !shown.contains(write)
          && !mayBeRemoved(key, write)
          && shown.stream()
              .noneMatch(other ->
                  other.endNanos() + CLOCK_NANOS > write.startNanos()
                      || other.endNanos() == UNKNOWN)) {
        throw violation(key, read, "misses " + write);
      }
    }
  }

  /** Returns the writes that the read may have returned. */
  private List<Operation> shown(String key, Operation read) {
    return read.value() == null
        ? List.of()
        : operations.getOrDefault(key, List.of()).stream()
            .filter(write -> write.kind() == Kind.PUT && write.startNanos() < read.endNanos())
            .filter(write -> read.value() == PRESENT || read.value().equals(write.value()))
            .toList();
  }

  /** Returns whether a later operation has certainly replaced a write, because it saw it. */
  private boolean ends(Operation later, Operation write, String key) {
    if (later.equals(write)) {
      return false;
    }
    boolean acknowledgedThere =
        write.node() == later.node() && write.endNanos() <= later.startNanos();
    return acknowledgedThere
        || operations.get(key).stream()
            .anyMatch(read ->
                read.kind() == Kind.READ
                    && write.value().equals(read.value())
                    && read.node() == later.node()
                    && read.process() == later.process()
                    && read.endNanos() <= later.startNanos());
  }

  /** Returns whether a removal may have seen a write: it did not end before the write began. */
  private boolean mayBeRemoved(String key, Operation write) {
    return operations.get(key).stream()
        .anyMatch(o -> o.kind() == Kind.REMOVE && o.endNanos() > write.startNanos());
  }

  private AssertionError violation(String key, Operation read, String problem) {
    StringBuilder text = new StringBuilder();
    text.append("a read of ").append(key).append(' ').append(problem).append(": ").append(read);
    operations.get(key).forEach(operation -> text.append("\n  ").append(operation));
    return new AssertionError(text.toString());
  }
}

package dev.starling.crdt;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The definition of an observed-remove set, as an oracle for tests. Each replica knows a set of
 * operations; an element is present if an addition of it is known and no known operation cancels
 * that addition. Uses no dots, contexts or tries.
 */
final class OrSetOracle {
  /**
   * An operation.
   *
   * @param adds the added element; null for a removal
   * @param cancels the earlier additions that it cancels
   */
  record Operation(int number, String adds, Set<Integer> cancels) {}

  private final Map<Integer, Operation> known = new LinkedHashMap<>();

  Operation add(int number, String element) {
    return new Operation(number, element, additionsOf(element));
  }

  Operation remove(int number, String element) {
    return new Operation(number, null, additionsOf(element));
  }

  private Set<Integer> additionsOf(String element) {
    Set<Integer> additions = new HashSet<>();
    for (Operation operation : live()) {
      if (operation.adds().equals(element)) {
        additions.add(operation.number());
      }
    }
    return additions;
  }

  void learn(Operation operation) {
    known.put(operation.number(), operation);
  }

  void learn(OrSetOracle other) {
    known.putAll(other.known);
  }

  private Set<Operation> live() {
    Set<Integer> cancelled = new HashSet<>();
    known.values().forEach(operation -> cancelled.addAll(operation.cancels()));
    Set<Operation> live = new HashSet<>();
    for (Operation operation : known.values()) {
      if (operation.adds() != null && !cancelled.contains(operation.number())) {
        live.add(operation);
      }
    }
    return live;
  }

  Set<String> elements() {
    Set<String> elements = new HashSet<>();
    live().forEach(operation -> elements.add(operation.adds()));
    return elements;
  }
}

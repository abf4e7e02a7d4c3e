package dev.starling.core.api;

import dev.starling.crdt.CausalContext;
import dev.starling.crdt.Dot;
import dev.starling.crdt.LwwRegister;
import dev.starling.crdt.OrSet;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Converts registers, sets and the deltas of sets. A dot is the list of node, incarnation and
 * counter. Dots are sorted, so that equal objects become equal values.
 */
final class CrdtValues {
  private CrdtValues() {}

  static boolean converts(Class<?> type) {
    return type == LwwRegister.class || type == OrSet.class || type == OrSet.Delta.class;
  }

  /**
   * Converts an object.
   *
   * @param part converts the value of a register, or an element of a set
   */
  static Value write(Object object, Function<Object, Value> part) {
    if (object instanceof LwwRegister<?> register) {
      return map(
          List.of("value", "stamp", "writer"),
          part.apply(register.value()),
          Value.of(register.stamp()),
          write(register.writer(), register.sequence()));
    } else if (object instanceof OrSet<?> set) {
      List<Dot> upTo = new ArrayList<>();
      set.context().vector().toMap().forEach((replica, last) -> upTo.add(new Dot(replica, last)));
      List<Dot> beyond = new ArrayList<>();
      set.context().forEachInCloud(beyond::add);
      List<Value> additions = new ArrayList<>();
      set.additions()
          .forEach((dot, element) -> additions.add(Value.list(part.apply(element), write(dot))));
      return map(
          List.of("additions", "seen", "beyond"),
          new Value.Sequence(additions),
          write(upTo),
          write(beyond));
    }
    List<Value> steps = new ArrayList<>();
    for (OrSet.Step<?> step : ((OrSet.Delta<?>) object).steps()) {
      Dot added = step.added();
      steps.add(
          map(
              List.of("element", "added", "replaced"),
              part.apply(step.element()),
              added == null ? Value.NULL : write(added),
              write(step.replaced())));
    }
    return map(List.of("steps"), new Value.Sequence(steps));
  }

  private static Value map(List<String> keys, Value... values) {
    return Value.map(keys.stream().map(Value::of).toList(), List.of(values));
  }

  private static Value write(Collection<Dot> dots) {
    return new Value.Sequence(dots.stream().sorted().map(CrdtValues::write).toList());
  }

  private static Value write(Dot dot) {
    return write(dot.replica(), dot.counter());
  }

  private static Value write(Replica replica, long counter) {
    return Value.list(Value.of(replica.node()), Value.of(replica.incarnation()), Value.of(counter));
  }

  /**
   * Converts a value.
   *
   * @param part converts the value of a register, or an element of a set
   */
  static Object read(Value value, Class<?> type, Function<Value, Object> part) {
    try {
      if (type == LwwRegister.class) {
        List<Value> writer = parts(value.get("writer"), 3);
        return LwwRegister.of(
            ValueMapper.at("value", () -> part.apply(value.get("value"))),
            value.integer("stamp"),
            replica(writer),
            writer.get(2).as(long.class));
      }
      return type == OrSet.class ? readSet(value, part) : readDelta(value, part);
    } catch (ValueException e) {
      throw e;
    } catch (IllegalArgumentException e) {
      throw new ValueException(type.getSimpleName() + " refused it: " + e.getMessage(), e);
    }
  }

  private static OrSet<Object> readSet(Value value, Function<Value, Object> part) {
    Map<Replica, Long> upTo = new TreeMap<>();
    dots(value.get("seen")).forEach(dot -> upTo.put(dot.replica(), dot.counter()));
    CausalContext seen = CausalContext.of(VersionVector.of(upTo));
    for (Dot dot : dots(value.get("beyond"))) {
      seen = seen.with(dot);
    }
    Map<Dot, Object> additions = new TreeMap<>();
    for (Value addition : value.get("additions").asList(Value.class)) {
      List<Value> pair = parts(addition, 2);
      if (additions.put(dot(pair.get(1)), part.apply(pair.get(0))) != null) {
        throw new ValueException("found a dot twice; accepted: one addition for each dot");
      }
    }
    return OrSet.received(additions, seen);
  }

  private static OrSet.Delta<Object> readDelta(Value value, Function<Value, Object> part) {
    List<OrSet.Step<Object>> steps = new ArrayList<>();
    for (Value step : value.get("steps").asList(Value.class)) {
      steps.add(
          new OrSet.Step<>(
              part.apply(step.get("element")),
              step.find("added").map(CrdtValues::dot).orElse(null),
              dots(step.get("replaced"))));
    }
    return OrSet.Delta.of(steps);
  }

  private static List<Dot> dots(Value list) {
    return list.asList(Value.class).stream().map(CrdtValues::dot).toList();
  }

  private static Dot dot(Value value) {
    List<Value> parts = parts(value, 3);
    long counter = parts.get(2).as(long.class);
    if (counter > Long.MAX_VALUE / 2) { // Its replica could not count on.
      throw ValueMapper.unexpected(parts.get(2), "a counter of at most 62 bits");
    }
    return new Dot(replica(parts), counter);
  }

  private static Replica replica(List<Value> parts) {
    return Replica.of(parts.get(0).as(String.class), parts.get(1).as(long.class));
  }

  private static List<Value> parts(Value value, int count) {
    List<Value> parts = value.asList(Value.class);
    if (parts.size() != count) {
      throw ValueMapper.unexpected(value, "a list of " + count + " elements");
    }
    return parts;
  }
}

package dev.starling.core.api;

import static dev.starling.core.api.ValueMapper.at;

import dev.starling.core.api.JavaType.Kind;
import java.lang.reflect.Array;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Converts Java objects to values. {@link ValueMapper} converts them back. */
enum ValueWriter {
  /** Converts every object that has a value. */
  LENIENT,

  /** Refuses objects that cannot be read back as their declared type. */
  STRICT;

  /**
   * Converts an object to a value.
   *
   * @param previous the value to be replaced. Entries of its maps that a record in the same place
   *     does not have are kept
   */
  Value write(@Nullable Object object, JavaType declared, @Nullable Value previous, int depth) {
    if (object == null) {
      return Value.NULL;
    } else if (this == STRICT) {
      checkReadable(object, declared);
    }
    if (object instanceof Value value) {
      return value;
    } else if (object instanceof Enum<?> constant) {
      return Value.of(constant.name());
    }
    ScalarType scalar = ScalarType.ofObject(object);
    if (scalar != null) {
      return writeScalar(object, scalar);
    } else if (depth >= ValueMapper.MAX_DEPTH) {
      throw ValueMapper.tooDeep();
    } else if (object instanceof Optional<?> optional) {
      return write(optional.orElse(null), declared.argument(0), previous, depth + 1);
    } else if (object instanceof Record record) {
      return declared.kind == Kind.SEALED
          ? writeSubtype(record, declared, previous, depth)
          : writeRecord(record, declared, previous, depth);
    } else if (object instanceof Collection<?> elements) {
      return writeElements(elements, declared.argument(0), previous, depth);
    } else if (object.getClass().isArray()) {
      return writeElements(elementsOf(object), declared.argument(0), previous, depth);
    } else if (object instanceof Map<?, ?> map) {
      return writeMap(map, declared, previous, depth);
    } else if (CrdtValues.converts(object.getClass())) {
      return CrdtValues.write(object, part -> write(part, declared.argument(0), null, depth + 3));
    }
    throw ValueMapper.unsupported(object.getClass());
  }

  private static void checkReadable(Object object, JavaType declared) {
    if (declared.kind == Kind.UNSUPPORTED) {
      throw ValueMapper.unsupported(declared.raw);
    } else if (declared.kind == Kind.ANY && !isPlain(object)) {
      throw new ValueException(
          "a "
              + object.getClass().getTypeName()
              + " cannot be read back, because its type is not declared; declare it, for example"
              + " with new TypeRef<List<Price>>() {} in place of List.class");
    } else if (declared.kind == Kind.SEALED && !(object instanceof Record)) {
      if (!(object instanceof Enum<?> constant)) {
        throw ValueMapper.unsupported(object.getClass());
      }
      ValueMapper.read(Value.of(constant.name()), declared, 0);
    } else if (hasComparator(object, declared.raw)) {
      throw new ValueException("a comparator cannot be read back; declare a List, Set or Map");
    }
  }

  private static boolean hasComparator(Object object, Class<?> declared) {
    if (object instanceof SortedSet<?> set && SortedSet.class.isAssignableFrom(declared)) {
      return set.comparator() != null;
    }
    return object instanceof SortedMap<?, ?> map
        && SortedMap.class.isAssignableFrom(declared)
        && map.comparator() != null;
  }

  /** Returns whether an object is read back as its class even if nothing declares that class. */
  private static boolean isPlain(Object object) {
    return object instanceof String
        || object instanceof Boolean
        || object instanceof Double
        || object instanceof Integer
        || (object instanceof Long number && number != number.intValue())
        || (object instanceof BigInteger big && big.bitLength() >= Long.SIZE)
        || object instanceof List
        || object instanceof Map;
  }

  private static Value writeScalar(Object object, ScalarType scalar) {
    try {
      return scalar.write().apply(object);
    } catch (IllegalArgumentException e) {
      throw new ValueException(String.valueOf(e.getMessage()), e);
    }
  }

  Value.Dictionary writeRecord(
      Record record, JavaType declared, @Nullable Value previous, int depth) {
    if (record instanceof Value value) {
      if (value instanceof Value.Dictionary map) {
        return map;
      }
      throw ValueMapper.unexpected(value, "a map or a record of the application");
    }
    RecordType type = RecordType.of(record.getClass());
    List<Value> keys = new ArrayList<>();
    List<Value> values = new ArrayList<>();
    if (previous instanceof Value.Dictionary map) {
      map.entries()
          .forEach(
              (key, value) -> {
                if (!type.has(ScalarType.textOf(key))) {
                  keys.add(key);
                  values.add(value);
                }
              });
    }
    for (RecordType.Component component : type.components()) {
      Value key = previous instanceof Value.Dictionary map ? component.keyIn(map) : component.key();
      keys.add(key);
      try {
        values.add(
            write(
                type.get(component, record),
                component.typeIn(declared),
                valueIn(previous, key),
                depth + 1));
      } catch (ValueException e) {
        throw e.under(component.name());
      }
    }
    return Value.map(keys, values);
  }

  /** Keeps nothing of a previous value of another subtype. */
  private Value writeSubtype(Record record, JavaType sealed, @Nullable Value previous, int depth) {
    List<JavaType> leaves = SealedTypes.leaves(sealed);
    JavaType own =
        leaves.stream()
            .filter(leaf -> leaf.raw == record.getClass())
            .findFirst()
            .orElse(JavaType.ANY);
    JavaType before = previous == null ? null : SealedTypes.find(leaves, previous);
    boolean same = before != null && before.raw == own.raw;
    Value.Dictionary map = writeRecord(record, own, same ? previous : null, depth);
    if (own.kind == Kind.RECORD
        && !map.entries().containsKey(SealedTypes.TAG)
        && SealedTypes.fitting(leaves, map).size() > 1) {
      List<Value> keys = new ArrayList<>(map.entries().keySet());
      List<Value> values = new ArrayList<>(map.entries().values());
      keys.add(0, SealedTypes.TAG);
      values.add(0, Value.of(own.raw.getSimpleName()));
      map = Value.map(keys, values);
    }
    if (this == STRICT && (own.kind != Kind.RECORD || SealedTypes.find(leaves, map) == null)) {
      throw SealedTypes.notFound(leaves, map);
    }
    return map;
  }

  private static List<@Nullable Object> elementsOf(Object array) {
    List<@Nullable Object> elements = new ArrayList<>();
    for (int i = 0; i < Array.getLength(array); i++) {
      elements.add(Array.get(array, i));
    }
    return elements;
  }

  /** Sets are sorted, so that equal sets become equal values. */
  private Value writeElements(
      Collection<?> collection, JavaType type, @Nullable Value previous, int depth) {
    List<@Nullable Object> elements = new ArrayList<>(collection);
    List<Value> values = new ArrayList<>(elements.size());
    for (Object element : elements) {
      try {
        values.add(write(element, type, null, depth + 1));
      } catch (ValueException e) {
        throw e.under("[" + values.size() + "]");
      }
    }
    List<Value> before = previous == null ? null : ValueMapper.elementsOf(previous);
    if (before != null && type.kind != Kind.SCALAR && type.kind != Kind.VALUE) {
      List<Value> known = before.stream().map(each -> known(each, type, depth + 1)).toList();
      if (!known.equals(before)) {
        int[] origins = UnknownFields.origins(known, values, !(collection instanceof Set));
        for (int i = 0; i < origins.length; i++) {
          if (origins[i] >= 0) {
            values.set(i, write(elements.get(i), type, before.get(origins[i]), depth + 1));
          }
        }
      }
    }
    if (collection instanceof Set) {
      values.sort(ValueOrder::compare);
    }
    return new Value.Sequence(values);
  }

  /** Returns the part of a value that a type has room for; the value if it does not fit. */
  private static Value known(Value value, JavaType type, int depth) {
    try {
      return LENIENT.write(ValueMapper.read(value, type, depth), type, null, depth);
    } catch (ValueException e) {
      return value;
    }
  }

  private Value writeMap(Map<?, ?> map, JavaType declared, @Nullable Value previous, int depth) {
    List<Value> keys = new ArrayList<>(map.size());
    List<Value> values = new ArrayList<>(map.size());
    map.forEach(
        (key, value) -> {
          String text = writeKey(key);
          if (this == STRICT && !(key instanceof String || key instanceof Value)) {
            checkKey(key, text, declared.argument(0));
          }
          Value found = ValueMapper.keyIn(previous, text);
          keys.add(found);
          values.add(
              at(
                  text,
                  () -> write(value, declared.argument(1), valueIn(previous, found), depth + 1)));
        });
    return Value.map(keys, values);
  }

  private static void checkKey(Object key, String text, JavaType declared) {
    if (!key.equals(at(text, () -> ValueMapper.readKey(text, declared)))) {
      throw new ValueException(
              "this key cannot be read back, because its type is not declared; declare it, for"
                  + " example with new TypeRef<Map<Integer, Price>>() {} in place of Map.class")
          .under(text);
    }
  }

  /** Converts the key of a map to text. */
  static String writeKey(@Nullable Object key) {
    if (key instanceof String text) {
      return text;
    }
    Value value = LENIENT.write(key, JavaType.ANY, null, 0);
    if (value instanceof Value.Int integer) {
      return integer.value().toString();
    }
    String text = ScalarType.textOf(value);
    if (text == null) {
      throw ValueMapper.unexpected(value, "a key that is text or an integer");
    }
    return text;
  }

  private static @Nullable Value valueIn(@Nullable Value map, Value key) {
    return map instanceof Value.Dictionary dictionary ? dictionary.entries().get(key) : null;
  }
}

package dev.starling.core.api;

import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts between values and Java objects. */
final class ValueMapper {
  /** Also ends the conversion of an object that contains itself. */
  private static final int MAX_DEPTH = OverlayLimits.DEFAULT.maxDepth();

  private static final String TYPES =
      "records, enums, text, numbers, booleans, byte[], java.time types, UUID, Value,"
          + " and List, Set, Optional and Map of these";

  private ValueMapper() {}

  /**
   * Converts an object to a value.
   *
   * @param previous the value to be replaced. Entries of its maps that a record in the same place
   *     does not have are kept
   */
  static Value write(@Nullable Object object, @Nullable Value previous, int depth) {
    if (object == null) {
      return Value.NULL;
    } else if (object instanceof Value value) {
      return value;
    } else if (object instanceof Enum<?> constant) {
      return Value.of(constant.name());
    }
    ScalarType scalar = ScalarType.of(object.getClass());
    if (scalar != null) {
      return scalar.write().apply(object);
    } else if (depth >= MAX_DEPTH) {
      throw tooDeep();
    } else if (object instanceof Optional<?> optional) {
      return write(optional.orElse(null), previous, depth + 1);
    } else if (object instanceof Record record) {
      return writeRecord(record, previous, depth);
    } else if (object instanceof Collection<?> elements) {
      return writeElements(elements, depth);
    } else if (object instanceof Map<?, ?> map) {
      return writeMap(map, previous, depth);
    }
    throw unsupported(object.getClass());
  }

  static Value.Dictionary writeRecord(Record record, @Nullable Value previous, int depth) {
    if (record instanceof Value value) {
      if (value instanceof Value.Dictionary map) {
        return map;
      }
      throw unexpected(value, "a map or a record of the application");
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
      Value key = keyIn(previous, component.name());
      keys.add(key);
      values.add(
          at(
              component.name(),
              () -> write(type.get(component, record), valueIn(previous, key), depth + 1)));
    }
    return Value.map(keys, values);
  }

  /** Sets are sorted, so that equal sets become equal values. */
  private static Value writeElements(Collection<?> elements, int depth) {
    List<Value> values = new ArrayList<>(elements.size());
    for (Object element : elements) {
      values.add(at("[" + values.size() + "]", () -> write(element, null, depth + 1)));
    }
    if (elements instanceof Set) {
      values.sort(ValueOrder::compare);
    }
    return new Value.Sequence(values);
  }

  private static Value writeMap(Map<?, ?> map, @Nullable Value previous, int depth) {
    List<Value> keys = new ArrayList<>(map.size());
    List<Value> values = new ArrayList<>(map.size());
    map.forEach(
        (key, value) -> {
          String text = writeKey(key);
          Value found = keyIn(previous, text);
          keys.add(found);
          values.add(at(text, () -> write(value, valueIn(previous, found), depth + 1)));
        });
    return Value.map(keys, values);
  }

  /** Converts the key of a map to text. */
  static String writeKey(@Nullable Object key) {
    Value value = write(key, null, 0);
    if (value instanceof Value.Int integer) {
      return integer.value().toString();
    }
    String text = ScalarType.textOf(value);
    if (text == null) {
      throw unexpected(value, "a key that is text or an integer");
    }
    return text;
  }

  /** Returns the key as {@code map} has it, text or an atom; text if it has neither. */
  static Value keyIn(@Nullable Value map, String name) {
    Value text = Value.of(name);
    if (map instanceof Value.Dictionary dictionary
        && !dictionary.entries().containsKey(text)
        && name.codePointCount(0, name.length()) <= 255) {
      Value atom = Value.atom(name);
      return dictionary.entries().containsKey(atom) ? atom : text;
    }
    return text;
  }

  private static @Nullable Value valueIn(@Nullable Value map, Value key) {
    return map instanceof Value.Dictionary dictionary ? dictionary.entries().get(key) : null;
  }

  /** Converts a value to an object of a type; null becomes null, except for primitive types. */
  static @Nullable Object read(Value value, Type type, int depth) {
    if (type instanceof WildcardType wildcard) {
      return read(value, wildcard.getUpperBounds()[0], depth);
    } else if (type instanceof ParameterizedType generic) {
      return readGeneric(
          value, (Class<?>) generic.getRawType(), generic.getActualTypeArguments(), depth);
    } else if (!(type instanceof Class<?> declared)) {
      throw unsupported(type);
    } else if (Value.class.isAssignableFrom(declared)) {
      if (declared.isInstance(value)) {
        return value;
      }
      throw unexpected(value, "a value of type " + declared.getSimpleName());
    } else if (value instanceof Value.Null && !declared.isPrimitive()) {
      return null;
    } else {
      Class<?> boxed =
          declared.isPrimitive() ? MethodType.methodType(declared).wrap().returnType() : declared;
      return readClass(value, boxed, depth);
    }
  }

  private static Object readClass(Value value, Class<?> type, int depth) {
    ScalarType scalar = ScalarType.of(type);
    if (scalar != null) {
      return readScalar(value, scalar);
    } else if (type.isEnum()) {
      String name = ScalarType.textOf(value);
      return Arrays.stream(type.getEnumConstants())
          .filter(constant -> ((Enum<?>) constant).name().equals(name))
          .findFirst()
          .orElseThrow(
              () -> unexpected(value, "one of " + Arrays.toString(type.getEnumConstants())));
    } else if (type.isRecord()) {
      return readRecord(value, RecordType.of(type), depth);
    }
    throw unsupported(type);
  }

  private static Object readScalar(Value value, ScalarType scalar) {
    Object object = null;
    try {
      object = scalar.read().apply(value);
    } catch (RuntimeException e) {
      throw unexpected(value, scalar.accepted(), e);
    }
    if (object == null) {
      throw unexpected(value, scalar.accepted());
    }
    return object;
  }

  private static Object readRecord(Value value, RecordType type, int depth) {
    Value.Dictionary map = readMap(value, depth);
    @Nullable Object[] arguments = new @Nullable Object[type.components().size()];
    for (int i = 0; i < arguments.length; i++) {
      RecordType.Component component = type.components().get(i);
      Value found = valueIn(map, keyIn(map, component.name()));
      arguments[i] = at(component.name(), () -> readComponent(found, component, depth));
    }
    return type.create(arguments);
  }

  private static @Nullable Object readComponent(
      @Nullable Value found, RecordType.Component component, int depth) {
    if (found != null) {
      return read(found, component.type(), depth + 1);
    } else if (component.type() instanceof ParameterizedType generic
        && generic.getRawType() == Optional.class) {
      return Optional.empty();
    }
    throw new ValueException(
        "found nothing; accepted: a value, or a record that declares it as Optional");
  }

  private static Value.Dictionary readMap(Value value, int depth) {
    if (depth >= MAX_DEPTH) {
      throw tooDeep();
    } else if (value instanceof Value.Dictionary map) {
      return map;
    }
    throw unexpected(value, "a map");
  }

  private static @Nullable Object readGeneric(
      Value value, Class<?> type, Type[] arguments, int depth) {
    if (type == Optional.class) {
      return Optional.ofNullable(read(value, arguments[0], depth));
    } else if (value instanceof Value.Null) {
      return null;
    } else if (type == Set.class) {
      return Collections.unmodifiableSet(
          new LinkedHashSet<>(readElements(value, arguments[0], depth)));
    } else if (type == List.class || type == Collection.class) {
      return Collections.unmodifiableList(readElements(value, arguments[0], depth));
    } else if (type == Map.class) {
      return readEntries(value, arguments[0], arguments[1], depth);
    }
    throw unsupported(type);
  }

  static List<@Nullable Object> readElements(Value value, Type type, int depth) {
    List<Value> elements;
    if (value instanceof Value.Sequence list) {
      elements = list.elements();
    } else if (value instanceof Value.Tuple tuple) {
      elements = tuple.elements();
    } else {
      throw unexpected(value, "a list");
    }
    if (depth >= MAX_DEPTH) {
      throw tooDeep();
    }
    List<@Nullable Object> objects = new ArrayList<>(elements.size());
    for (Value element : elements) {
      objects.add(at("[" + objects.size() + "]", () -> read(element, type, depth + 1)));
    }
    return objects;
  }

  static Map<@Nullable Object, @Nullable Object> readEntries(
      Value value, Type keyType, Type type, int depth) {
    Map<@Nullable Object, @Nullable Object> objects = new LinkedHashMap<>();
    readMap(value, depth)
        .entries()
        .forEach(
            (key, element) -> {
              String name = ScalarType.textOf(key);
              if (name == null) {
                throw unexpected(key, "a key that is text");
              }
              Object object = at(name, () -> read(element, type, depth + 1));
              objects.put(readKey(name, keyType), object);
            });
    return Collections.unmodifiableMap(objects);
  }

  /** Converts text to the key of a map. */
  static @Nullable Object readKey(String text, Type type) {
    ScalarType scalar = type instanceof Class<?> key ? ScalarType.of(key) : null;
    if (scalar == null || !scalar.isInteger()) {
      return read(Value.of(text), type, 0);
    }
    try {
      return readScalar(new Value.Int(new BigInteger(text)), scalar);
    } catch (NumberFormatException e) {
      throw unexpected(Value.of(text), scalar.accepted(), e);
    }
  }

  /** Runs a step, and adds {@code key} to the path of its exception. */
  static <T extends @Nullable Object> T at(String key, Supplier<T> step) {
    try {
      return step.get();
    } catch (ValueException e) {
      throw e.under(key);
    }
  }

  static ValueException unexpected(Value value, String accepted) {
    return unexpected(value, accepted, null);
  }

  private static ValueException unexpected(
      Value value, String accepted, @Nullable Throwable cause) {
    return new ValueException("", "found " + describe(value) + "; accepted: " + accepted, cause);
  }

  private static ValueException unsupported(Type type) {
    return new ValueException(type.getTypeName() + " cannot be converted; accepted: " + TYPES);
  }

  private static ValueException tooDeep() {
    return new ValueException("nested too deeply; accepted: at most " + MAX_DEPTH + " levels");
  }

  private static String describe(Value value) {
    if (value instanceof Value.Null) {
      return "null";
    } else if (value instanceof Value.Bool bool) {
      return String.valueOf(bool.value());
    } else if (value instanceof Value.Int integer) {
      return "the integer " + abridged(integer.value().toString());
    } else if (value instanceof Value.Real real) {
      return "the float " + real.value();
    } else if (value instanceof Value.Text text) {
      return "the text \"" + abridged(text.value()) + "\"";
    } else if (value instanceof Value.Symbol symbol) {
      return "the atom " + symbol.name();
    } else if (value instanceof Value.Bytes bytes) {
      return bytes.length() + " bytes";
    } else if (value instanceof Value.Dictionary map) {
      return "a map with " + map.entries().size() + " keys";
    }
    return value instanceof Value.Tuple ? "a tuple" : "a list";
  }

  private static String abridged(String text) {
    return text.length() <= 60 ? text : text.substring(0, 60) + "…";
  }
}

package dev.starling.core.api;

import dev.starling.core.mapping.ValueAccess;
import java.lang.reflect.Array;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts values to Java objects. {@link ValueWriter} converts them back. */
final class ValueMapper {
  /** Also ends the conversion of an object that contains itself. */
  static final int MAX_DEPTH = ValueAccess.MAX_DEPTH;

  private static final String TYPES =
      "records, enums, text, numbers, booleans, java.time types, UUID, URI, Value, and sealed"
          + " interfaces, arrays, List, Set, Optional and Map of these; for other classes pass a"
          + " Codec, such as JacksonCodec";

  private ValueMapper() {}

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

  /** Same as {@link #read} for a whole value, which must not become null. */
  static Object readPresent(Value value, JavaType type) {
    return readPresent(value, type, 0);
  }

  private static Object readPresent(Value value, JavaType type, int depth) {
    Object object = read(value, type, depth);
    if (object == null) {
      throw unexpected(value, "a value of type " + type.raw.getSimpleName());
    }
    return object;
  }

  /** Converts a value to an object of a type; null becomes null, except for primitive types. */
  static @Nullable Object read(Value value, JavaType type, int depth) {
    if (value instanceof Value.Null
        && type.kind != JavaType.Kind.VALUE
        && type.kind != JavaType.Kind.OPTIONAL
        && !type.raw.isPrimitive()) {
      return null;
    }
    return switch (type.kind) {
      case VALUE -> {
        if (!type.raw.isInstance(value)) {
          throw unexpected(value, "a value of type " + type.raw.getSimpleName());
        }
        yield value;
      }
      case SCALAR -> readScalar(value, type);
      case ENUM -> readConstant(value, type.raw);
      case OPTIONAL -> Optional.ofNullable(read(value, type.argument(0), depth));
      case RECORD -> readRecord(value, type, depth);
      case SEALED -> readSubtype(value, type, depth);
      case COLLECTION ->
          Containers.collection(type.raw, readElements(value, type.argument(0), depth));
      case ARRAY -> readArray(value, type.argument(0), depth);
      case MAP ->
          Containers.map(type.raw, readEntries(value, type.argument(0), type.argument(1), depth));
      case CRDT ->
          CrdtValues.read(
              readMap(value, depth),
              type.raw,
              part -> readPresent(part, type.argument(0), depth + 3));
      case ANY -> readPlain(value, depth);
      case UNSUPPORTED -> throw unsupported(type.raw);
    };
  }

  /** Converts a value whose type is not declared, as a JSON parser would. */
  private static Object readPlain(Value value, int depth) {
    if (value instanceof Value.Int integer) {
      BigInteger number = integer.value();
      if (number.bitLength() < Integer.SIZE) {
        return number.intValue();
      }
      return number.bitLength() < Long.SIZE ? (Object) number.longValue() : number;
    } else if (value instanceof Value.Real real) {
      return real.value();
    } else if (value instanceof Value.Bool bool) {
      return bool.value();
    } else if (value instanceof Value.Bytes bytes) {
      return bytes.toByteArray();
    } else if (value instanceof Value.Dictionary) {
      return Containers.map(Map.class, readEntries(value, JavaType.ANY, JavaType.ANY, depth));
    }
    String text = ScalarType.textOf(value);
    return text != null
        ? text
        : Containers.collection(List.class, readElements(value, JavaType.ANY, depth));
  }

  private static Object readConstant(Value value, Class<?> type) {
    Object constant = constant(type, value);
    if (constant == null) {
      throw unexpected(value, "one of " + Arrays.toString(type.getEnumConstants()));
    }
    return constant;
  }

  /** Returns the constant of an enum that a value names; null if there is none. */
  static @Nullable Object constant(Class<?> type, Value value) {
    String name = ScalarType.textOf(value);
    for (Object constant : type.getEnumConstants()) {
      if (((Enum<?>) constant).name().equals(name)) {
        return constant;
      }
    }
    for (Object constant : type.getEnumConstants()) {
      if (!(value instanceof Value.Text) && ElixirForms.atom((Enum<?>) constant).equals(value)) {
        return constant;
      }
    }
    return null;
  }

  private static @Nullable Object readSubtype(Value value, JavaType sealed, int depth) {
    List<JavaType> leaves = SealedTypes.leaves(sealed);
    JavaType subtype = SealedTypes.find(leaves, value);
    if (subtype == null) {
      throw SealedTypes.notFound(leaves, value);
    }
    return read(value, subtype, depth);
  }

  private static Object readArray(Value value, JavaType type, int depth) {
    List<@Nullable Object> elements = readElements(value, type, depth);
    Object array = Array.newInstance(type.raw, elements.size());
    for (int i = 0; i < elements.size(); i++) {
      Array.set(array, i, elements.get(i));
    }
    return array;
  }

  private static Object readScalar(Value value, JavaType type) {
    ScalarType scalar = Objects.requireNonNull(type.scalar);
    Object object = null;
    try {
      object =
          value instanceof Value.Dictionary
              ? ElixirScalars.read(value, type.raw)
              : scalar.read().apply(value);
    } catch (RuntimeException e) {
      throw unexpected(value, scalar.accepted(), e);
    }
    if (object == null) {
      throw unexpected(value, scalar.accepted());
    }
    return object;
  }

  private static Object readRecord(Value value, JavaType declared, int depth) {
    RecordType type = RecordType.of(declared.raw);
    Value.Dictionary map = readFields(value, type, depth);
    @Nullable Object[] arguments = new @Nullable Object[type.components().size()];
    for (int i = 0; i < arguments.length; i++) {
      RecordType.Component component = type.components().get(i);
      try {
        arguments[i] = readComponent(component.in(map), component.typeIn(declared), depth);
      } catch (ValueException e) {
        throw e.under(component.name());
      }
    }
    return type.create(arguments);
  }

  /** Returns the fields of a map, a struct, a keyword list or a tagged tuple. */
  private static Value.Dictionary readFields(Value value, RecordType type, int depth) {
    List<Value> elements = type.inTuple(value);
    if (elements != null) {
      List<Value> keys = type.components().stream().map(RecordType.Component::key).toList();
      return readMap(Value.map(keys, elements), depth);
    } else if (type.isTuple && !(value instanceof Value.Dictionary)) {
      throw unexpected(
          value,
          "a tuple of " + describe(type.tag) + " and " + type.components().size() + " elements");
    }
    Value.Dictionary map = readMap(value, depth);
    if (type.struct != null && type.isOtherStruct(map)) {
      throw unexpected(value, "a struct of " + describe(type.struct));
    }
    return map;
  }

  private static @Nullable Object readComponent(@Nullable Value found, JavaType type, int depth) {
    if (found != null) {
      return read(found, type, depth + 1);
    } else if (type.kind == JavaType.Kind.OPTIONAL) {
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
    Value.Dictionary keywords = ElixirForms.keywordsAsMap(value);
    if (keywords == null) {
      throw unexpected(value, "a map");
    }
    return keywords;
  }

  /** Returns the elements of a list, a tuple or a {@code MapSet}; null for other values. */
  static @Nullable List<Value> elementsOf(Value value) {
    if (value instanceof Value.Sequence list) {
      return list.elements();
    }
    return value instanceof Value.Tuple tuple ? tuple.elements() : ElixirForms.setElements(value);
  }

  static List<@Nullable Object> readElements(Value value, JavaType type, int depth) {
    List<Value> elements = elementsOf(value);
    if (elements == null) {
      throw unexpected(value, "a list");
    }
    if (depth >= MAX_DEPTH) {
      throw tooDeep();
    }
    List<@Nullable Object> objects = new ArrayList<>(elements.size());
    for (Value element : elements) {
      try {
        objects.add(read(element, type, depth + 1));
      } catch (ValueException e) {
        throw e.under("[" + objects.size() + "]");
      }
    }
    return objects;
  }

  static Map<@Nullable Object, @Nullable Object> readEntries(
      Value value, JavaType keyType, JavaType type, int depth) {
    Map<@Nullable Object, @Nullable Object> objects = new LinkedHashMap<>();
    readMap(value, depth)
        .entries()
        .forEach((key, element) -> {
          boolean isTyped = isTypedKey(key, keyType);
          String name = isTyped ? ValueWriter.writeKey(key) : ScalarType.textOf(key);
          if (name == null) {
            throw unexpected(key, "a key that is text");
          }
          Object object = at(name, () -> read(element, type, depth + 1));
          objects.put(isTyped ? read(key, keyType, 0) : readKey(name, keyType), object);
        });
    return objects;
  }

  /** Elixir has integers and atoms as keys, where JSON has text. */
  private static boolean isTypedKey(Value key, JavaType type) {
    return key instanceof Value.Int
        ? type.scalar != null && type.scalar.isInteger()
        : key instanceof Value.Symbol && type.kind == JavaType.Kind.ENUM;
  }

  /** Converts text to the key of a map. */
  static @Nullable Object readKey(String text, JavaType type) {
    ScalarType scalar = type.scalar;
    if (scalar == null || !scalar.isInteger()) {
      return read(Value.of(text), type, 0);
    }
    try {
      return readScalar(new Value.Int(new BigInteger(text)), type);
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

  static ValueException unsupported(Class<?> type) {
    return new ValueException(type.getTypeName() + " cannot be converted; accepted: " + TYPES);
  }

  static ValueException tooDeep() {
    return new ValueException("nested too deeply; accepted: at most " + MAX_DEPTH + " levels");
  }

  private static String describe(Value value) {
    return switch (value) {
      case Value.Null _ -> "null";
      case Value.Bool bool -> String.valueOf(bool.value());
      case Value.Int integer -> "the integer " + abridged(integer.value().toString());
      case Value.Real real -> "the float " + real.value();
      case Value.Text text -> "the text \"" + abridged(text.value()) + "\"";
      case Value.Symbol symbol -> "the atom " + symbol.name();
      case Value.Bytes bytes -> bytes.length() + " bytes";
      case Value.Dictionary map -> {
        String struct = ElixirForms.structName(map);
        yield struct != null
            ? "the struct " + struct
            : "a map with " + map.entries().size() + (map.entries().size() == 1 ? " key" : " keys");
      }
      case Value.Tuple _ -> BeamPid.in(value) != null ? "a pid" : "a tuple";
      case Value.Sequence _ -> "a list";
    };
  }

  private static String abridged(String text) {
    return text.length() <= 60 ? text : text.substring(0, 60) + "…";
  }
}

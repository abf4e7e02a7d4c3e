package dev.starling.core.api;

import static dev.starling.core.api.ValueMapper.at;

import dev.starling.core.api.JavaType.Kind;
import java.lang.reflect.Array;
import java.math.BigInteger;
import java.time.DateTimeException;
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

  /** Same as {@link #LENIENT}, with the tags that undeclared records need to be read back. */
  TAGGING,

  /** Refuses objects that cannot be read back as their declared type. */
  STRICT,

  /** Same as {@link #LENIENT}, in the forms that Elixir programs expect. */
  ELIXIR,

  /** Same as {@link #STRICT}, in the forms that Elixir programs expect. */
  STRICT_ELIXIR;

  private boolean isStrict() {
    return this == STRICT || this == STRICT_ELIXIR;
  }

  private boolean isElixir() {
    return this == ELIXIR || this == STRICT_ELIXIR;
  }

  private ValueWriter inElixir() {
    return isStrict() ? STRICT_ELIXIR : ELIXIR;
  }

  /**
   * Converts an object to a value.
   *
   * @param previous the value to be replaced. Entries of its maps that a record in the same place
   *     does not have are kept
   */
  Value write(@Nullable Object object, JavaType declared, @Nullable Value previous, int depth) {
    if (object == null) {
      return Value.NULL;
    } else if (!isElixir() && previous != null && hasElixirForm(previous, object)) {
      return inElixir().write(object, declared, previous, depth);
    } else if (isStrict()) {
      checkReadable(object, declared);
    }
    if (object instanceof Value value) {
      return value;
    } else if (object instanceof Enum<?> constant) {
      return isElixir() ? ElixirForms.atom(constant) : Value.of(constant.name());
    }
    ScalarType scalar = ScalarType.ofObject(object);
    if (scalar != null) {
      return writeScalar(object, scalar, previous);
    } else if (depth >= ValueMapper.MAX_DEPTH) {
      throw ValueMapper.tooDeep();
    } else if (object instanceof Optional<?> optional) {
      return write(optional.orElse(null), declared.argument(0), previous, depth + 1);
    } else if ((object instanceof Record || object instanceof Map) && isKeywords(previous)) {
      Value map = write(object, declared, ElixirForms.keywordsAsMap(previous), depth);
      return map instanceof Value.Dictionary ? ElixirForms.keywords(map) : map;
    } else if (object instanceof Record record) {
      RecordType type = RecordType.of(record.getClass());
      if (type.isTuple || type.inTuple(previous) != null) {
        return inElixir().writeTuple(record, declared, depth);
      }
      if (declared.kind == Kind.SEALED) {
        return writeSubtype(record, declared, previous, depth);
      }
      Value.Dictionary map = writeRecord(record, declared, previous, depth);
      return this == TAGGING && declared.kind != Kind.RECORD && Tagging.needsTag(record)
          ? SealedTypes.withTag(map, record.getClass())
          : map;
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

  /**
   * Returns whether only Elixir has this form for such an object. The replacement of such a value
   * keeps the form, so that the Elixir program can still read it.
   */
  private static boolean hasElixirForm(Value previous, @Nullable Object object) {
    if (object instanceof Enum<?> constant) {
      return previous instanceof Value.Symbol atom
          && ValueMapper.constant(constant.getDeclaringClass(), Value.of(atom.name())) == null;
    } else if (object instanceof Collection<?> all) {
      return ElixirForms.isStruct(previous, "MapSet")
          || (previous instanceof Value.Sequence list
              && !list.elements().isEmpty()
              && !all.isEmpty()
              && !(all instanceof Set)
              && hasElixirForm(list.elements().get(0), all.iterator().next()));
    } else if (object instanceof Record record && !(object instanceof Value)) {
      return isKeywords(previous)
          || (previous instanceof Value.Dictionary map
              && RecordType.of(record.getClass()).components().stream()
                  .anyMatch(component ->
                      component.keyIn(map) instanceof Value.Symbol atom
                          && !atom.name().equals(component.name())));
    }
    return object != null
        && ElixirForms.structName(previous) != null
        && ScalarType.ofObject(object) != null;
  }

  private static boolean isKeywords(@Nullable Value value) {
    Value.Dictionary map = ElixirForms.keywordsAsMap(value);
    return map != null && !map.entries().isEmpty();
  }

  private static void checkReadable(Object object, JavaType declared) {
    if (declared.kind == Kind.UNSUPPORTED) {
      throw ValueMapper.unsupported(declared.raw);
    } else if (declared.kind == Kind.ANY && !isPlain(object)) {
      throw new ValueException(
          "a "
              + object.getClass().getTypeName()
              + " cannot be read back, because its type is not declared; declare it, for example"
              + " with new TypeRef<List<Price>>() {} in place of List.class, or declare Value.class"
              + " and write Value.from(object)");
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
        || object instanceof byte[]
        || object instanceof List
        || object instanceof Map;
  }

  private Value writeScalar(Object object, ScalarType scalar, @Nullable Value previous) {
    try {
      Value struct = isElixir() ? ElixirScalars.write(object) : null;
      return struct != null
          ? ElixirScalars.withPrecisionOf(previous, struct)
          : scalar.write().apply(object);
    } catch (IllegalArgumentException | DateTimeException e) {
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
    if (type.isTuple) {
      throw new ValueException(
          record.getClass().getSimpleName() + " is a tuple, not a map; use Value.elixir");
    } else if (!isElixir()
        && (type.struct != null || (previous != null && hasElixirForm(previous, record)))) {
      return inElixir().writeRecord(record, declared, previous, depth);
    } else if (previous instanceof Value.Dictionary map && type.isOtherStruct(map)) {
      return writeRecord(record, declared, null, depth);
    }
    List<Value> keys = new ArrayList<>();
    List<Value> values = new ArrayList<>();
    if (previous instanceof Value.Dictionary map) {
      map.entries()
          .forEach((key, value) -> {
            if (!type.has(key, map) && !(type.struct != null && key.equals(ElixirForms.STRUCT))) {
              keys.add(key);
              values.add(key.equals(SealedTypes.TAG) ? Tagging.retag(value, record) : value);
            }
          });
    }
    for (RecordType.Component component : type.components()) {
      Value key = previous instanceof Value.Dictionary map ? component.keyIn(map) : null;
      if (key == null) {
        key = isElixir() ? Value.atom(component.snakeCase()) : component.key();
      }
      keys.add(key);
      values.add(writeComponent(record, type, component, declared, valueIn(previous, key), depth));
    }
    if (type.struct != null) {
      keys.add(ElixirForms.STRUCT); // Last, since the first field identifies an element of a list.
      values.add(type.struct);
    }
    return Value.map(keys, values);
  }

  private Value writeTuple(Record record, JavaType declared, int depth) {
    RecordType type = RecordType.of(record.getClass());
    JavaType own =
        declared.kind == Kind.SEALED ? leafOf(record, SealedTypes.leaves(declared)) : declared;
    List<Value> elements = new ArrayList<>(List.of(type.tag));
    for (RecordType.Component component : type.components()) {
      elements.add(writeComponent(record, type, component, own, null, depth));
    }
    return elements.size() == 1 ? type.tag : new Value.Tuple(elements);
  }

  private Value writeComponent(
      Record record,
      RecordType type,
      RecordType.Component component,
      JavaType declared,
      @Nullable Value previous,
      int depth) {
    try {
      return write(type.get(component, record), component.typeIn(declared), previous, depth + 1);
    } catch (ValueException e) {
      throw e.under(component.name());
    }
  }

  private static JavaType leafOf(Record record, List<JavaType> leaves) {
    return leaves.stream()
        .filter(leaf -> leaf.raw == record.getClass())
        .findFirst()
        .orElse(JavaType.ANY);
  }

  /** Keeps nothing of a previous value of another subtype. */
  private Value writeSubtype(Record record, JavaType sealed, @Nullable Value previous, int depth) {
    List<JavaType> leaves = SealedTypes.leaves(sealed);
    JavaType own = leafOf(record, leaves);
    JavaType before = previous == null ? null : SealedTypes.find(leaves, previous);
    boolean same = before != null && before.raw == own.raw;
    Value.Dictionary map = writeRecord(record, own, same ? previous : null, depth);
    if (own.kind == Kind.RECORD
        && RecordType.of(own.raw).struct == null
        && !map.entries().containsKey(SealedTypes.TAG)
        && (SealedTypes.fitting(leaves, map).size() > 1
            || (SealedTypes.requiresNothing(own.raw)
                && SealedTypes.find(leaves, SealedTypes.withTag(map, own.raw)) != null))) {
      map = SealedTypes.withTag(map, own.raw);
    }
    if (isStrict() && (own.kind != Kind.RECORD || SealedTypes.find(leaves, map) == null)) {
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
      if (isElixir()) {
        return ElixirForms.set(values);
      }
    }
    return new Value.Sequence(values);
  }

  /** Returns the part of a value that a type has room for; the value if it does not fit. */
  private Value known(Value value, JavaType type, int depth) {
    try {
      ValueWriter lenient = isElixir() ? ELIXIR : LENIENT;
      return lenient.write(ValueMapper.read(value, type, depth), type, null, depth);
    } catch (ValueException e) {
      return value;
    }
  }

  private Value writeMap(Map<?, ?> map, JavaType declared, @Nullable Value previous, int depth) {
    List<Value> keys = new ArrayList<>(map.size());
    List<Value> values = new ArrayList<>(map.size());
    map.forEach((key, value) -> {
      String text = writeKey(key);
      if (isStrict() && !(key instanceof String || key instanceof Value)) {
        checkKey(key, text, declared.argument(0));
      }
      Value found = keyFor(key, text, previous);
      keys.add(found);
      values.add(
          at(text, () -> write(value, declared.argument(1), valueIn(previous, found), depth + 1)));
    });
    return Value.map(keys, values);
  }

  private Value keyFor(@Nullable Object key, String text, @Nullable Value previous) {
    if (key instanceof Enum || key instanceof Number || key instanceof Value) {
      Value typed = ELIXIR.write(key, JavaType.ANY, null, 0);
      if ((typed instanceof Value.Int || typed instanceof Value.Symbol)
          && (isElixir() || valueIn(previous, typed) != null)) {
        return typed;
      }
    }
    return ValueMapper.keyIn(previous, text);
  }

  /** Refuses a key that would be read as another one. A {@link Value} only has to be readable. */
  private static void checkKey(Object key, String text, JavaType declared) {
    Object read =
        declared.kind == Kind.UNSUPPORTED
            ? null
            : at(text, () -> ValueMapper.readKey(text, declared));
    if (!(key.equals(read) || (key instanceof Value && read != null))) {
      throw new ValueException(
              "this key cannot be read back as "
                  + declared.raw.getSimpleName()
                  + "; declare the keys as "
                  + (key instanceof Enum<?> constant
                          ? constant.getDeclaringClass()
                          : key.getClass())
                      .getSimpleName()
                  + ", within a value by a TypeRef")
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
    } else if (key instanceof Double || key instanceof Float) { // NaN has become text.
      throw new ValueException(
          "found the float " + text + "; accepted: a key that is text or an integer");
    }
    return text;
  }

  private static @Nullable Value valueIn(@Nullable Value map, Value key) {
    return map instanceof Value.Dictionary dictionary ? dictionary.entries().get(key) : null;
  }
}

package dev.starling.core.api;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Elixir's conventions for names, structs, sets and keyword lists. */
final class ElixirForms {
  static final Value STRUCT = new Value.Symbol("__struct__");

  private static final String PREFIX = "Elixir.";
  private static final Value MAP = new Value.Symbol("map");
  private static final Pattern WORD_START =
      Pattern.compile("(?<=[a-z0-9])(?=[A-Z][a-z])|(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])");

  private ElixirForms() {}

  /** Turns {@code unitPrice}, {@code UnitPrice} and {@code UNIT_PRICE} into {@code unit_price}. */
  static String snakeCase(String name) {
    return WORD_START.matcher(name).replaceAll("_").toLowerCase(Locale.ROOT);
  }

  static Value atom(Enum<?> constant) {
    return Value.atom(snakeCase(constant.name()));
  }

  static Value module(String name) {
    return Value.atom(name.startsWith(PREFIX) ? name : PREFIX + name);
  }

  /** Returns the module of a struct without its prefix; null for other values. */
  static @Nullable String structName(@Nullable Value value) {
    return value instanceof Value.Dictionary map
            && map.entries().get(STRUCT) instanceof Value.Symbol module
            && module.name().startsWith(PREFIX)
        ? module.name().substring(PREFIX.length())
        : null;
  }

  static boolean isStruct(@Nullable Value value, String name) {
    return name.equals(structName(value));
  }

  static Value struct(String name, Map<String, Value> fields) {
    List<Value> keys = new ArrayList<>(List.of(STRUCT));
    List<Value> values = new ArrayList<>(List.of(module(name)));
    new TreeMap<>(fields)
        .forEach((key, value) -> {
          keys.add(Value.atom(key));
          values.add(value);
        });
    return Value.map(keys, values);
  }

  /** Returns the elements of a {@code MapSet}; null for other values. */
  static @Nullable List<Value> setElements(Value value) {
    return value instanceof Value.Dictionary set
            && isStruct(set, "MapSet")
            && set.entries().get(MAP) instanceof Value.Dictionary map
        ? List.copyOf(map.entries().keySet())
        : null;
  }

  /** Returns a {@code MapSet} as Elixir 1.15 and later have it. Earlier versions accept it. */
  static Value set(List<Value> elements) {
    List<Value> keys = elements.stream().distinct().toList();
    return struct(
        "MapSet", Map.of("map", Value.map(keys, Collections.nCopies(keys.size(), Value.list()))));
  }

  /** Returns a keyword list as a map, with the first value of each key; null for other values. */
  static Value.@Nullable Dictionary keywordsAsMap(@Nullable Value value) {
    if (!(value instanceof Value.Sequence list)) {
      return null;
    }
    Map<Value, Value> first = new TreeMap<>(ValueOrder::compare);
    List<Value> keys = new ArrayList<>();
    for (Value element : list.elements()) {
      if (!(element instanceof Value.Tuple pair
          && pair.elements().size() == 2
          && pair.elements().get(0) instanceof Value.Symbol key)) {
        return null;
      }
      if (first.putIfAbsent(key, pair.elements().get(1)) == null) {
        keys.add(key);
      }
    }
    return Value.map(keys, keys.stream().map(first::get).toList());
  }

  /**
   * Returns the entries of a map as a keyword list.
   *
   * @throws ValueException if the value is not a map, or a key is not text or an atom
   */
  static Value keywords(Value value) {
    if (!(value instanceof Value.Dictionary map)) {
      throw ValueMapper.unexpected(value, "a record or a map");
    }
    List<Value> pairs = new ArrayList<>();
    map.entries()
        .forEach((key, element) -> {
          String name = ScalarType.textOf(key);
          if (name == null) {
            throw ValueMapper.unexpected(key, "a key that is text");
          } else if (!key.equals(STRUCT)) {
            pairs.add(Value.tuple(Value.atom(name), element));
          }
        });
    return new Value.Sequence(pairs);
  }
}

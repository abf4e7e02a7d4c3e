package dev.starling.core.api;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells the subtypes of a sealed interface apart. A record is recognized by its components. Only if
 * another subtype fits them too, or none is required, its map gets the key {@code @type} with its
 * simple name.
 */
final class SealedTypes {
  static final Value TAG = Value.of("@type");

  private SealedTypes() {}

  /** Returns the map of a record with its tag as the first entry. */
  static Value.Dictionary withTag(Value.Dictionary map, Class<?> record) {
    List<Value> keys = new ArrayList<>(map.entries().keySet());
    List<Value> values = new ArrayList<>(map.entries().values());
    keys.add(0, TAG);
    values.add(0, Value.of(record.getSimpleName()));
    return Value.map(keys, values);
  }

  /**
   * Returns whether a record requires no component. A reader's version of it may have none at all,
   * and then knows it only by its tag. So does a BEAM node, where an empty map matches every map.
   */
  static boolean requiresNothing(Class<?> record) {
    return RecordType.of(record).components().stream().allMatch(RecordType.Component::isOptional);
  }

  /**
   * Returns whether a map fits a record only because that one requires nothing. It may as well have
   * a misspelled field, or be a subtype that this program lacks.
   */
  private static boolean isGuess(JavaType record, Value value) {
    return value instanceof Value.Dictionary map
        && !map.entries().isEmpty()
        && RecordType.of(record.raw).components().stream().allMatch(each -> each.in(map) == null)
        && !isNamedLike(record, map);
  }

  /** Returns the subtypes that are not sealed interfaces themselves. */
  static List<JavaType> leaves(JavaType sealed) {
    List<JavaType> leaves = new ArrayList<>();
    for (Class<?> permitted : sealed.raw.getPermittedSubclasses()) {
      JavaType subtype = sealed.subtype(permitted);
      for (JavaType leaf :
          subtype.kind == JavaType.Kind.SEALED ? leaves(subtype) : List.of(subtype)) {
        if (leaves.stream().noneMatch(known -> known.raw == leaf.raw)) {
          leaves.add(leaf);
        }
      }
    }
    return leaves;
  }

  /** Returns the subtypes that a value can be read as, without regard to its tag. */
  static List<JavaType> fitting(List<JavaType> leaves, Value value) {
    return leaves.stream().filter(leaf -> fits(leaf, value)).toList();
  }

  private static boolean fits(JavaType leaf, Value value) {
    if (leaf.kind == JavaType.Kind.ENUM) {
      return ValueMapper.constant(leaf.raw, value) != null;
    }
    if (leaf.kind != JavaType.Kind.RECORD) {
      return false;
    }
    RecordType type = RecordType.of(leaf.raw);
    if (!(value instanceof Value.Dictionary map)) {
      return type.inTuple(value) != null;
    }
    return !type.isTuple
        && !type.isOtherStruct(map)
        && type.components().stream()
            .allMatch(component -> component.isOptional() || component.in(map) != null);
  }

  /** Returns the subtype of a value; null if it has none or several. */
  static @Nullable JavaType find(List<JavaType> leaves, Value value) {
    Value tag = value instanceof Value.Dictionary map ? map.entries().get(TAG) : null;
    List<JavaType> found =
        tag == null
            ? fitting(leaves, value)
            : leaves.stream()
                .filter(leaf -> leaf.raw.getSimpleName().equals(ScalarType.textOf(tag)))
                .toList();
    if (found.size() > 1 && tag == null && value instanceof Value.Dictionary map) {
      List<JavaType> named = found.stream().filter(leaf -> isNamedLike(leaf, map)).toList();
      found =
          named.isEmpty() ? found.stream().filter(leaf -> hasExactly(leaf, map)).toList() : named;
    } else if (found.size() > 1 && tag == null) { // An enum constant and a tag with one name.
      found = found.stream().filter(leaf -> leaf.kind == JavaType.Kind.ENUM).toList();
    }
    return found.size() == 1 && (tag != null || !isGuess(found.get(0), value))
        ? found.get(0)
        : null;
  }

  /** Returns whether a struct is the one that a record declares, or has its simple name. */
  private static boolean isNamedLike(JavaType leaf, Value.Dictionary map) {
    String struct = ElixirForms.structName(map);
    return struct != null
        && (RecordType.of(leaf.raw).struct != null
            || ("." + struct).endsWith("." + leaf.raw.getSimpleName()));
  }

  private static boolean hasExactly(JavaType leaf, Value.Dictionary map) {
    List<RecordType.Component> components = RecordType.of(leaf.raw).components();
    return components.size() == map.entries().size()
        && components.stream().allMatch(component -> component.in(map) != null);
  }

  /** Returns the error for a value for which {@link #find} returns null. */
  static ValueException notFound(List<JavaType> leaves, Value value) {
    String names =
        leaves.stream().map(leaf -> leaf.raw.getSimpleName()).collect(Collectors.joining(", "));
    Value tag = value instanceof Value.Dictionary map ? map.entries().get(TAG) : null;
    return tag != null
        ? ValueMapper.unexpected(tag, "the name of exactly one of " + names).under("@type")
        : ValueMapper.unexpected(
            value, "what fits exactly one of " + names + ", or a map that names it in \"@type\"");
  }
}

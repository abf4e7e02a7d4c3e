package dev.starling.core.api;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The constructor and the components of a record class. */
final class RecordType {
  private static final ClassValue<RecordType> CACHE =
      new ClassValue<>() {
        @Override
        protected RecordType computeValue(Class<?> type) {
          return new RecordType(type);
        }
      };

  /**
   * A component of the record.
   *
   * @param key its name as text
   * @param snakeCase its name as Elixir spells it
   * @param questions its names with a question mark, which Elixir gives to flags
   * @param type its type if the record is declared without type arguments
   * @param generic its declared type if the record has type parameters, otherwise null
   */
  record Component(
      String name,
      Value key,
      String snakeCase,
      List<String> questions,
      JavaType type,
      @Nullable Type generic,
      Method accessor) {
    static Component of(RecordComponent declared) {
      ElixirKey given = declared.getAnnotation(ElixirKey.class);
      String snakeCase = given != null ? given.value() : ElixirForms.snakeCase(declared.getName());
      boolean isTaken =
          Arrays.stream(declared.getDeclaringRecord().getRecordComponents())
              .anyMatch(other -> other.getName().equals(snakeCase));
      boolean isGeneric = declared.getDeclaringRecord().getTypeParameters().length > 0;
      return new Component(
          declared.getName(),
          Value.of(declared.getName()),
          isTaken && given == null ? declared.getName() : snakeCase,
          given == null && isFlag(declared) ? questions(snakeCase) : List.of(),
          JavaType.of(declared.getGenericType()),
          isGeneric ? declared.getGenericType() : null,
          declared.getAccessor());
    }

    private static boolean isFlag(RecordComponent declared) {
      JavaType type = JavaType.of(declared.getGenericType());
      Class<?> raw = type.kind == JavaType.Kind.OPTIONAL ? type.argument(0).raw : type.raw;
      return raw == boolean.class || raw == Boolean.class;
    }

    private static List<String> questions(String snakeCase) {
      return snakeCase.startsWith("is_")
          ? List.of(snakeCase + "?", snakeCase.substring("is_".length()) + "?")
          : List.of(snakeCase + "?");
    }

    JavaType typeIn(JavaType record) {
      return generic == null ? type : record.resolve(generic);
    }

    boolean isOptional() {
      return type.kind == JavaType.Kind.OPTIONAL;
    }

    /** Returns its key as {@code map} has it, text or an atom in either spelling; or null. */
    @Nullable Value keyIn(Value.Dictionary map) {
      if (map.entries().containsKey(key)) {
        return key;
      }
      Value found = ValueMapper.keyIn(map, name);
      if (!map.entries().containsKey(found)) {
        found = ValueMapper.keyIn(map, snakeCase);
      }
      for (int i = 0; i < questions.size() && !map.entries().containsKey(found); i++) {
        found = ValueMapper.keyIn(map, questions.get(i));
      }
      return map.entries().containsKey(found) ? found : null;
    }

    /** Returns its value in {@code map}; null if there is none. */
    @Nullable Value in(Value.Dictionary map) {
      Value found = map.entries().get(key);
      return found != null ? found : map.entries().get(keyIn(map));
    }
  }

  private final Class<?> type;
  private final Constructor<?> constructor;
  private final List<Component> components;

  /** The module that {@link ElixirStruct} names. */
  final @Nullable Value struct;

  /** The first element of the tuples that the record is read from. */
  final Value tag;

  final boolean isTuple;

  private RecordType(Class<?> type) {
    this.type = type;
    RecordComponent[] declared = type.getRecordComponents();
    try {
      constructor =
          type.getDeclaredConstructor(
              Arrays.stream(declared).map(RecordComponent::getType).toArray(Class<?>[]::new));
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("a record without canonical constructor: " + type, e);
    }
    open(constructor);
    components = Arrays.stream(declared).map(Component::of).toList();
    components.forEach(component -> open(component.accessor()));
    ElixirStruct asStruct = type.getAnnotation(ElixirStruct.class);
    ElixirTuple asTuple = type.getAnnotation(ElixirTuple.class);
    if (asStruct != null && asTuple != null) {
      throw new ValueException(
          type.getName() + " has @ElixirStruct and @ElixirTuple; accepted: one of them");
    }
    struct = asStruct == null ? null : ElixirForms.module(asStruct.value());
    isTuple = asTuple != null;
    tag =
        Value.atom(asTuple == null ? ElixirForms.snakeCase(type.getSimpleName()) : asTuple.value());
  }

  /**
   * Returns the description of a record class.
   *
   * @throws ValueException if its module does not give access to it
   */
  static RecordType of(Class<?> type) {
    return CACHE.get(type);
  }

  private void open(AccessibleObject member) {
    if (!member.trySetAccessible()) {
      throw new ValueException(
          "the module %s gives no access to record %s; accepted: a public record in an exported package, or \"opens %s to dev.starling.core;\" in module-info.java"
              .formatted(type.getModule().getName(), type.getName(), type.getPackageName()));
    }
  }

  List<Component> components() {
    return components;
  }

  /** Returns whether a component is read from this key of {@code map}, or is named like it. */
  boolean has(Value key, Value.Dictionary map) {
    String name = ScalarType.textOf(key);
    for (Component component : components) {
      if (component.name.equals(name)
          || ((component.snakeCase.equals(name)
                  || (name != null && component.questions.contains(name)))
              && key.equals(component.keyIn(map)))) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the value is a struct, and not the one that the record declares. */
  boolean isOtherStruct(Value.Dictionary map) {
    Value module = struct == null ? null : map.entries().get(ElixirForms.STRUCT);
    return module instanceof Value.Symbol && !module.equals(struct);
  }

  /** Returns a value for each component if {@code value} is the tagged tuple; otherwise null. */
  @Nullable List<Value> inTuple(@Nullable Value value) {
    if (value instanceof Value.Tuple tuple) {
      List<Value> all = tuple.elements();
      boolean fits = all.size() == components.size() + 1 && all.get(0).equals(tag);
      return fits ? all.subList(1, all.size()) : null;
    }
    return components.isEmpty() && tag.equals(value) ? List.of() : null;
  }

  @Nullable Object get(Component component, Object record) {
    try {
      return component.accessor().invoke(record);
    } catch (InvocationTargetException e) {
      throw failed(e);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  Object create(@Nullable Object[] arguments) {
    try {
      return constructor.newInstance(arguments);
    } catch (InvocationTargetException e) {
      throw failed(e);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private ValueException failed(InvocationTargetException e) {
    Throwable cause = e.getCause() == null ? e : e.getCause();
    return new ValueException("", type.getSimpleName() + " refused it: " + cause, cause);
  }
}

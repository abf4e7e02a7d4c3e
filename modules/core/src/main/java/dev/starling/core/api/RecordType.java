package dev.starling.core.api;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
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
   * @param type its type if the record is declared without type arguments
   * @param generic its declared type if the record has type parameters, otherwise null
   */
  record Component(String name, Value key, JavaType type, @Nullable Type generic, Method accessor) {
    static Component of(RecordComponent declared) {
      boolean isGeneric = declared.getDeclaringRecord().getTypeParameters().length > 0;
      return new Component(
          declared.getName(),
          Value.of(declared.getName()),
          JavaType.of(declared.getGenericType()),
          isGeneric ? declared.getGenericType() : null,
          declared.getAccessor());
    }

    JavaType typeIn(JavaType record) {
      return generic == null ? type : record.resolve(generic);
    }

    boolean isOptional() {
      return type.kind == JavaType.Kind.OPTIONAL;
    }

    /** Returns its key as {@code map} has it, text or an atom; text if it has neither. */
    Value keyIn(Value.Dictionary map) {
      return map.entries().containsKey(key) ? key : ValueMapper.keyIn(map, name);
    }

    /** Returns its value in {@code map}; null if there is none. */
    @Nullable Value in(Value.Dictionary map) {
      Value found = map.entries().get(key);
      return found != null ? found : map.entries().get(ValueMapper.keyIn(map, name));
    }
  }

  private final Class<?> type;
  private final Constructor<?> constructor;
  private final Map<String, Component> byName;
  private final List<Component> components;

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
    byName = components.stream().collect(Collectors.toMap(Component::name, Function.identity()));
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

  boolean has(@Nullable String name) {
    return name != null && byName.containsKey(name);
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

package dev.starling.core.api;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A declared type with its type arguments, and the way in which its objects become values. */
final class JavaType {
  private static final Map<Class<?>, Class<?>> WRAPPERS =
      Map.of(
          boolean.class, Boolean.class,
          byte.class, Byte.class,
          char.class, Character.class,
          short.class, Short.class,
          int.class, Integer.class,
          long.class, Long.class,
          float.class, Float.class,
          double.class, Double.class);

  /** The type of objects about which nothing is declared. */
  static final JavaType ANY = new JavaType(Object.class, List.of());

  /** How objects of a type are converted. */
  enum Kind {
    VALUE,
    SCALAR,
    ENUM,
    OPTIONAL,
    RECORD,
    SEALED,
    COLLECTION,
    ARRAY,
    MAP,
    CRDT,
    ANY,
    UNSUPPORTED
  }

  final Class<?> raw;
  final Kind kind;
  final @Nullable ScalarType scalar;

  /** For an array, the type of its elements. */
  private final List<JavaType> arguments;

  private JavaType(Class<?> raw, List<JavaType> arguments) {
    this.raw = raw;
    this.arguments = arguments;
    this.scalar = ScalarType.of(WRAPPERS.getOrDefault(raw, raw));
    this.kind = scalar != null ? Kind.SCALAR : kindOf(raw);
  }

  private static Kind kindOf(Class<?> raw) {
    if (raw == Object.class) {
      return Kind.ANY;
    } else if (Value.class.isAssignableFrom(raw)) {
      return Kind.VALUE;
    } else if (raw == Optional.class) {
      return Kind.OPTIONAL;
    } else if (raw.isEnum()) {
      return Kind.ENUM;
    } else if (raw.isRecord()) {
      return Kind.RECORD;
    } else if (raw.isArray()) {
      return Kind.ARRAY;
    } else if (Containers.isCollection(raw)) {
      return Kind.COLLECTION;
    } else if (Containers.isMap(raw)) {
      return Kind.MAP;
    } else if (CrdtValues.converts(raw)) {
      return Kind.CRDT;
    }
    return raw.isInterface() && raw.isSealed() ? Kind.SEALED : Kind.UNSUPPORTED;
  }

  static JavaType of(Type type) {
    return ANY.resolve(type);
  }

  /** Returns a type that occurs in the declaration of this one, such as that of a component. */
  JavaType resolve(Type type) {
    if (type instanceof Class<?> plain) {
      return new JavaType(
          plain, plain.isArray() ? List.of(resolve(plain.getComponentType())) : List.of());
    } else if (type instanceof ParameterizedType generic) {
      List<JavaType> resolved = new ArrayList<>();
      for (Type argument : generic.getActualTypeArguments()) {
        resolved.add(resolve(argument));
      }
      return new JavaType((Class<?>) generic.getRawType(), resolved);
    } else if (type instanceof GenericArrayType array) {
      JavaType element = resolve(array.getGenericComponentType());
      return new JavaType(element.raw.arrayType(), List.of(element));
    } else if (type instanceof WildcardType wildcard) {
      return resolve(wildcard.getUpperBounds()[0]);
    }
    TypeVariable<?> variable = (TypeVariable<?>) type;
    JavaType given = argument(List.of(raw.getTypeParameters()).indexOf(variable));
    // Only the class of the bound: its arguments may name the variable again.
    Type bound = variable.getBounds()[0];
    return given.kind != Kind.ANY
        ? given
        : resolve(bound instanceof ParameterizedType generic ? generic.getRawType() : bound);
  }

  /** Returns a type argument; {@link #ANY} if the type was declared without it. */
  JavaType argument(int index) {
    return index >= 0 && index < arguments.size() ? arguments.get(index) : ANY;
  }

  /** Returns a direct subtype of this interface, with the type arguments that it passes on. */
  JavaType subtype(Class<?> subclass) {
    Map<Type, JavaType> passed = new HashMap<>();
    for (Type parent : subclass.getGenericInterfaces()) {
      if (parent instanceof ParameterizedType generic && generic.getRawType() == raw) {
        Type[] given = generic.getActualTypeArguments();
        for (int i = 0; i < given.length; i++) {
          passed.put(given[i], argument(i));
        }
      }
    }
    List<JavaType> resolved = new ArrayList<>();
    for (Type variable : subclass.getTypeParameters()) {
      resolved.add(passed.getOrDefault(variable, ANY));
    }
    return new JavaType(subclass, resolved);
  }
}

package dev.starling.core.api;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Codec} for a generic type among those that {@link Value} lists. An anonymous subclass
 * names the type:
 *
 * <pre>{@code
 * TypeRef<List<Price>> prices = new TypeRef<List<Price>>() {};
 * SharedMap<String, List<Price>> history = swarm.map("history", String.class, prices);
 * List<Price> received = prices.decode(message.body());
 * }</pre>
 */
public abstract class TypeRef<T> implements Codec<T> {
  private final Type declared;
  private final JavaType type;

  /**
   * Takes the type from the declaration of the subclass.
   *
   * @throws IllegalArgumentException if it names no type, or one with a type variable
   */
  protected TypeRef() {
    if (!(getClass().getGenericSuperclass() instanceof ParameterizedType parent)
        || parent.getRawType() != TypeRef.class) {
      throw new IllegalArgumentException("name the type, as in new TypeRef<List<Price>>() {}");
    }
    this.declared = parent.getActualTypeArguments()[0];
    refuseVariables(declared);
    this.type = JavaType.of(declared);
  }

  TypeRef(Type declared) {
    this.declared = declared;
    this.type = JavaType.of(declared);
  }

  /**
   * Returns the codec for a type that was found by reflection.
   *
   * @throws IllegalArgumentException if it has a type variable, or its class is not among those
   *     that {@link Value} lists
   */
  public static TypeRef<?> of(Type type) {
    refuseVariables(type);
    if (JavaType.of(type).kind == JavaType.Kind.UNSUPPORTED) {
      throw new IllegalArgumentException(type.getTypeName() + " cannot be read from a value");
    }
    return new TypeRef<Object>(type) {};
  }

  private static void refuseVariables(Type type) {
    if (type instanceof TypeVariable<?>) {
      throw new IllegalArgumentException(
          "the type variable " + type + " is unknown at run time; let the caller pass a TypeRef");
    } else if (type instanceof ParameterizedType generic) {
      for (Type argument : generic.getActualTypeArguments()) {
        refuseVariables(argument);
      }
    } else if (type instanceof GenericArrayType array) {
      refuseVariables(array.getGenericComponentType());
    } else if (type instanceof WildcardType wildcard) {
      refuseVariables(wildcard.getUpperBounds()[0]);
    }
  }

  /** Returns the type. */
  public final Type type() {
    return declared;
  }

  /**
   * Converts an object.
   *
   * @throws ValueException if it cannot be converted, or could not be read back
   */
  @Override
  public final Value encode(T object) {
    return encodeOver(null, object);
  }

  @Override
  public final Value encodeOver(@Nullable Value previous, T object) {
    Value value = ValueWriter.STRICT.write(object, type, previous, 0);
    try {
      decode(value);
    } catch (ValueException e) {
      throw new ValueException(
          "this value cannot be read back as " + this + ": " + e.getMessage(), e);
    }
    return value;
  }

  /**
   * Converts a value.
   *
   * @throws ValueException if it is null or does not fit the type
   */
  @Override
  @SuppressWarnings("unchecked")
  public final T decode(Value value) {
    return (T) ValueMapper.readPresent(value, type);
  }

  @Override
  public final String toString() {
    return declared.getTypeName();
  }
}

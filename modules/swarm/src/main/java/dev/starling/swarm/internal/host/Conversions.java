package dev.starling.swarm.internal.host;

import dev.starling.core.api.Value;
import dev.starling.core.mapping.Tagged;
import org.jspecify.annotations.Nullable;

/** Keeps one subtype of a sealed interface from being taken for another. */
public final class Conversions {
  private Conversions() {}

  /** Converts an object that a program sends or stores without declaring its type. */
  public static Value toValue(Object object) {
    return toValue(object, Object.class);
  }

  /** The same for an object that the codec of its declared class has refused. */
  public static Value toValue(@Nullable Object object, Class<?> declared) {
    return Value.from((Object) new Tagged(object, declared, null));
  }

  /** The same for a waypoint, whose generated id can make it look like another subtype. */
  public static Value toWaypoint(Object object) {
    return Value.from((Object) new Tagged(object, Object.class, "id"));
  }
}

package dev.starling.swarm.internal.host;

import dev.starling.core.api.Value;
import dev.starling.core.mapping.Guesses;
import dev.starling.core.mapping.Tagged;
import dev.starling.erldist.callback.BackgroundLogger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Keeps one subtype of a sealed interface from being taken for another without notice. */
public final class Conversions {
  /** Other nodes choose the fields, so they must not fill the log or the heap. */
  private static final int MAX_WARNINGS = 100;

  private static final int MAX_FIELD_CHARACTERS = 200;

  private final Set<String> warned = new HashSet<>();
  private final System.Logger log;

  Conversions(System.Logger log) {
    this.log = log;
  }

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

  /** From now on, this process warns when a reader may have taken a map for the wrong record. */
  public static void warnOfGuesses() {
    Guesses.listen(new Conversions(BackgroundLogger.of("dev.starling.swarm"))::warn);
  }

  synchronized void warn(Class<?> sealed, Class<?> subtype, List<String> fields) {
    if (warned.size() >= MAX_WARNINGS) {
      return;
    }
    String names = String.join(", ", fields);
    String shown = names.substring(0, Math.min(names.length(), MAX_FIELD_CHARACTERS));
    if (warned.add(subtype.getName() + " " + shown)) {
      log.log(
          Level.WARNING,
          "a map with the fields {0} and without \"@type\" was read as {1}, which has none of them."
              + " It may be a subtype of {2} that this program lacks. To have such a map refused,"
              + " let its sender convert it with Codec.of({2}.class)",
          shown,
          subtype.getName(),
          sealed.getSimpleName());
    }
  }
}

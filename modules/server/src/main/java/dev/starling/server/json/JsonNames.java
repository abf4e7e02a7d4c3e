package dev.starling.server.json;

import org.jspecify.annotations.Nullable;

/**
 * Names of enum constants in JSON.
 *
 * @deprecated This helper was public only for other parts of Starling. The names are those of the
 *     constants in lower case.
 */
@Deprecated
public final class JsonNames {
  private JsonNames() {}

  public static String of(Enum<?> constant) {
    return dev.starling.server.internal.JsonNames.of(constant);
  }

  public static @Nullable String ofNullable(@Nullable Enum<?> constant) {
    return dev.starling.server.internal.JsonNames.ofNullable(constant);
  }
}

package dev.starling.server.internal;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Names of enum constants in JSON. */
public final class JsonNames {
  private JsonNames() {}

  public static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  public static @Nullable String ofNullable(@Nullable Enum<?> constant) {
    return constant == null ? null : of(constant);
  }
}

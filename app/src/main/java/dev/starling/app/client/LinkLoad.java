package dev.starling.app.client;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The figures of the connection that carries a link, as text. Each is a dash if it is unknown, and
 * in parentheses if the connection is that to a relay.
 */
public record LinkLoad(String sending, String rate, String queueDelay, boolean overloaded) {
  private static final String UNKNOWN = "-";

  /** Reads an element of {@code GET /links}. */
  public static LinkLoad of(JsonNode link) {
    JsonNode connection = link.path("connection");
    String form = link.path("via").isString() ? "(%s)" : "%s";
    return new LinkLoad(
        shown(form, bitRate(connection.path("sentBitsPerSecond"))),
        shown(form, bitRate(connection.path("rateBitsPerSecond"))),
        shown(form, millis(connection.path("queueDelayMs"))),
        connection.path("overloaded").asBoolean(false));
  }

  private static String shown(String form, @Nullable String figure) {
    return figure == null ? UNKNOWN : form.formatted(figure);
  }

  private static @Nullable String bitRate(JsonNode bitsPerSecond) {
    if (!bitsPerSecond.isNumber()) {
      return null;
    }
    double kilo = bitsPerSecond.asDouble() / 1000;
    return kilo < 999.5 ? rounded(kilo) + " kbit/s" : rounded(kilo / 1000) + " Mbit/s";
  }

  private static @Nullable String millis(JsonNode millis) {
    if (!millis.isNumber()) {
      return null;
    }
    double value = millis.asDouble();
    return value < 999.5 ? Math.round(value) + " ms" : rounded(value / 1000) + " s";
  }

  private static String rounded(double value) {
    return String.format(Locale.ROOT, value < 9.95 ? "%.1f" : "%.0f", value);
  }
}

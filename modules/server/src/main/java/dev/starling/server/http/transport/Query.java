package dev.starling.server.http.transport;

import dev.starling.erldist.input.TypedValues;
import dev.starling.server.internal.JsonNames;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the parameters of a query. All methods throw {@link ApiError} for an unusable value. */
public record Query(Exchange exchange) {

  /** Returns the constant with this name, in any case; {@code absent} without the parameter. */
  public <E extends Enum<E>> E choice(String name, E absent) {
    return Objects.requireNonNullElse(choice(name, absent.getDeclaringClass()), absent);
  }

  /** Returns the constant with this name, in any case; null without the parameter. */
  public <E extends Enum<E>> @Nullable E choice(String name, Class<E> type) {
    String text = exchange.queryParam(name);
    if (text == null) {
      return null;
    }
    return TypedValues.constant(type, text)
        .orElseThrow(() ->
            unusable(
                name,
                Stream.of(type.getEnumConstants())
                    .map(JsonNames::of)
                    .collect(Collectors.joining(", ", "one of ", ""))));
  }

  /** Returns an integer from 1 to {@code max}; {@code absent} without the parameter. */
  public int number(String name, int max, int absent) {
    return number(name, 1, max, absent);
  }

  /** Same as {@link #number(String, int, int)}, from {@code min}, which is not negative. */
  public int number(String name, int min, int max, int absent) {
    Long number = whole(name, min, max);
    return number == null ? absent : number.intValue();
  }

  /**
   * Returns an integer; null without the parameter. If the name ends with "Ms", the value can also
   * be a duration with a unit.
   */
  public @Nullable Long whole(String name, long min, long max) {
    String text = exchange.queryParam(name);
    if (text == null) {
      return null;
    }
    boolean isDuration = name.endsWith(Parameters.MILLIS);
    String range = max == Long.MAX_VALUE ? "" : " from " + min + " to " + max;
    String accepted =
        isDuration
            ? "a number of milliseconds" + range + ", or a duration such as 5s"
            : "an integer" + range;
    return TypedValues.whole(text)
        .or(() -> TypedValues.duration(text).filter(any -> isDuration).map(Duration::toMillis))
        .filter(number -> number >= min && number <= max)
        .orElseThrow(() -> unusable(name, accepted));
  }

  /** Returns a flag; false without the parameter. */
  public boolean flag(String name) {
    String text = exchange.queryParam(name);
    return text != null
        && TypedValues.flag(text).orElseThrow(() -> unusable(name, "true or false"));
  }

  /** Returns a text; an empty one without the parameter. */
  public String text(String name) {
    return Objects.requireNonNullElse(exchange.queryParam(name), "");
  }

  public static ApiError unusable(String name, String accepted) {
    return new ApiError(
        HttpStatus.UNPROCESSABLE_CONTENT, "The parameter %s is %s.".formatted(name, accepted));
  }
}

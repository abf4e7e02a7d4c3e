package dev.starling.server.http.transport;

import dev.starling.server.json.JsonNames;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the parameters of a query. All methods throw {@link ApiError} for an unusable value. */
public record Query(Exchange exchange) {

  /** Returns the constant with this name in lower case; {@code absent} without the parameter. */
  public <E extends Enum<E>> E choice(String name, E absent) {
    return Objects.requireNonNullElse(choice(name, absent.getDeclaringClass()), absent);
  }

  /** Returns the constant with this name in lower case; null without the parameter. */
  public <E extends Enum<E>> @Nullable E choice(String name, Class<E> type) {
    String text = exchange.queryParam(name);
    if (text == null) {
      return null;
    }
    List<E> constants = List.of(type.getEnumConstants());
    for (E constant : constants) {
      if (constant.name().equalsIgnoreCase(text)) {
        return constant;
      }
    }
    throw unusable(
        name, "one of " + constants.stream().map(JsonNames::of).collect(Collectors.joining(", ")));
  }

  /** Returns an integer from 1 to {@code max}; {@code absent} without the parameter. */
  public int number(String name, int max, int absent) {
    return number(name, 1, max, absent);
  }

  /** Same as {@link #number(String, int, int)}, from {@code min}, which is not negative. */
  public int number(String name, int min, int max, int absent) {
    String text = exchange.queryParam(name);
    if (text == null) {
      return absent;
    }
    int number = text.matches("\\d{1,9}") ? Integer.parseInt(text) : -1;
    if (number < min || number > max) {
      throw unusable(name, "an integer from " + min + " to " + max);
    }
    return number;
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

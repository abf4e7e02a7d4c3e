package dev.starling.server.http.endpoint;

import dev.starling.core.api.Value;
import dev.starling.server.json.JsonValueWriter;
import java.util.Comparator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes a value as the dashboard's table does, so that a search finds what a user has read. */
final class Wording {
  private static final Pattern BLANKS = Pattern.compile("\\s+");

  private Wording() {}

  /** Returns a text such as {@code driver Ann, speed 80}, without the escapes of JSON. */
  static String of(Value value) {
    String words =
        value instanceof Value.Dictionary fields
            ? fields.entries().entrySet().stream()
                .sorted(Comparator.comparing(field -> plain(field.getKey())))
                .map(field -> plain(field.getKey()) + " " + plain(field.getValue()))
                .collect(Collectors.joining(", "))
            : value instanceof Value.Text text ? '"' + text.value() + '"' : plain(value);
    return BLANKS.matcher(words).replaceAll(" ");
  }

  private static String plain(Value value) {
    if (value instanceof Value.Text text) {
      return text.value();
    }
    return value instanceof Value.Symbol atom ? atom.name() : JsonValueWriter.write(value);
  }
}

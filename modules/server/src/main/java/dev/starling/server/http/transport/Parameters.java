package dev.starling.server.http.transport;

import dev.starling.erldist.input.TypedValues;
import dev.starling.server.json.PathId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The query parameters that an endpoint takes. In a name, case, "-" and "_" do not matter. A
 * duration can lack the "Ms" of its name if its value has a unit.
 */
final class Parameters {
  static final Parameters NONE = new Parameters(List.of(), Map.of());

  static final String MILLIS = "Ms";

  /** The parameter that is a list, and is given once for each element. */
  private static final String REPEATABLE = "only";

  private final List<String> names;
  private final Map<String, List<Target.Parameter>> given;

  private Parameters(List<String> names, Map<String, List<Target.Parameter>> given) {
    this.names = names;
    this.given = given;
  }

  /**
   * Assigns the parameters of a request to these names, and reports the others.
   *
   * @throws ApiError if a parameter has several values, or must not be ignored
   */
  static Parameters of(Exchange exchange, List<String> names) {
    Map<String, List<Target.Parameter>> given = new HashMap<>();
    for (Target.Parameter parameter : exchange.target().parameters()) {
      String name =
          names.stream().filter(each -> means(parameter.name(), each)).findAny().orElse(null);
      if (name == null) {
        exchange.ignore("parameter", parameter.name(), parameter.value(), names);
        continue;
      }
      List<Target.Parameter> values = given.computeIfAbsent(name, any -> new ArrayList<>());
      values.add(parameter);
      Target.Parameter first = values.get(0);
      if (!name.equals(REPEATABLE) && !first.value().equals(parameter.value())) {
        throw Query.unusable(name, "given twice, with different values");
      }
    }
    return new Parameters(names, given);
  }

  static boolean means(String sent, String name) {
    return plain(sent).equals(plain(name))
        || (name.endsWith(MILLIS) && plain(sent + MILLIS).equals(plain(name)));
  }

  static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
  }

  /** Returns the decoded value of a parameter; null if it is absent. */
  @Nullable String get(String name) {
    List<Target.Parameter> values = given(name);
    if (values.isEmpty()) {
      return null;
    }
    Target.Parameter parameter = values.get(0);
    String value = decode(parameter);
    if (!plain(name).equals(plain(parameter.name())) && TypedValues.duration(value).isEmpty()) {
      throw Query.unusable(parameter.name(), TypedValues.DURATIONS);
    }
    return value;
  }

  /** Returns all decoded values of a parameter that can be repeated. */
  List<String> all(String name) {
    return given(name).stream().map(Parameters::decode).toList();
  }

  private List<Target.Parameter> given(String name) {
    if (!names.contains(name)) {
      throw new IllegalStateException(name + " is missing in Endpoint.parameters()");
    }
    return given.getOrDefault(name, List.of());
  }

  private static String decode(Target.Parameter parameter) {
    try {
      return PathId.decode(parameter.value());
    } catch (IllegalArgumentException e) {
      throw new ApiError(
          HttpStatus.BAD_REQUEST,
          "The parameter %s is not percent-encoded UTF-8 (RFC 3986).".formatted(parameter.name()));
    }
  }
}

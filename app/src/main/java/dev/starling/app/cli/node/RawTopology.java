package dev.starling.app.cli.node;

import dev.starling.erldist.input.TypedValues;
import dev.starling.swarm.Discovery;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A discovery strategy with its own options, so that the same strategy can be used twice.
 *
 * @param options by option name, without leading dashes
 */
public record RawTopology(String strategy, Map<String, String> options) {

  /**
   * Parses {@code STRATEGY OPTION=VALUE OPTION=VALUE…}. The values of a repeated option are joined
   * by commas.
   */
  static final class Text implements ITypeConverter<RawTopology> {
    @Override
    public RawTopology convert(String text) {
      List<String> tokens = List.of(TypedValues.unquote(text.strip()).strip().split("\\s+"));
      Set<String> available = Discovery.strategies();
      String strategy =
          available.stream()
              .filter(name -> TypedValues.isName(name, tokens.get(0)))
              .findFirst()
              .orElseThrow(() ->
                  new TypeConversionException(
                      "first one of "
                          + String.join(", ", available)
                          + ", then OPTION=VALUE as often as wanted"));
      Map<String, String> options = new LinkedHashMap<>();
      for (String token : tokens.subList(1, tokens.size())) {
        if (token.equals("#")) {
          break;
        }
        int equals = token.indexOf('=');
        if (equals < 1) {
          throw new TypeConversionException(
              "OPTION=VALUE after the strategy, as in query=app.internal, without blanks in VALUE");
        }
        String option = token.substring(0, equals).replaceFirst("^--", "");
        options.merge(option, token.substring(equals + 1), (one, other) -> one + "," + other);
      }
      return new RawTopology(strategy, options);
    }
  }
}

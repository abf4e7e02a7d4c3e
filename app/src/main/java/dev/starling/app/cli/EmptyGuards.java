package dev.starling.app.cli;

import dev.starling.app.cli.OptionReader.Setting;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Keeps a node from running unprotected because the variable for a guard has lost its value, as
 * when a deployment passes on one that it lacks itself.
 */
final class EmptyGuards {
  /** The options of each guard. Any of them sets it, or fails for lack of the others. */
  private static final List<List<String>> GUARDS =
      List.of(
          List.of("--tls-cert", "--tls-key", "--tls-ca", "--tls-mode"),
          List.of("--rights-file"),
          List.of("--http-token", "--http-token-file"),
          List.of(
              "--http-read-token", "--http-read-token-file", "--http-token", "--http-token-file"),
          List.of("--http-tls-cert", "--http-tls-key"),
          List.of("--gossip-secret", "--gossip-secret-file"));

  private EmptyGuards() {}

  /**
   * Checks the settings of {@code starling node}.
   *
   * @throws ParameterException if a guard has a variable, but no value from any source
   */
  static void refuse(CommandLine node, List<Setting> given, Map<String, String> environment) {
    for (List<String> guard : GUARDS) {
      if (given.stream().anyMatch(setting -> guard.contains(setting.option().longestName()))) {
        continue;
      }
      for (String name : guard) {
        OptionSpec option = node.getCommandSpec().findOption(name);
        String variable = UnknownVariables.spelling(OptionReader.variableOf(option), environment);
        if (environment.containsKey(variable)) {
          throw new ParameterException(
              node,
              "%s has no usable value; give it one, or remove the variable to run without %s"
                  .formatted(variable, name));
        }
      }
    }
  }
}

package dev.starling.app.cli;

import dev.starling.app.cli.options.Secret;
import dev.starling.erldist.node.ListenAddress;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;

/**
 * Finds secrets among the arguments of a node, which other users of the machine can read while it
 * runs. Nodes on the loopback interface are for trying things out, and are not checked.
 */
final class ExposedSecrets {
  private ExposedSecrets() {}

  /** Returns a warning for each such option. */
  static List<String> warnings(CommandLine command, List<OptionReader.Setting> settings) {
    if (!command.getCommandName().equals("node") || isOnLoopback(settings)) {
      return List.of();
    }
    return settings.stream()
        .filter(setting -> setting.origin().isEmpty())
        .filter(setting -> Secret.is(setting.option()) || setting.value().contains("secret="))
        .map(setting ->
            setting.option().longestName()
                + ": other users of this machine can read the value in the list of processes;"
                + " use a file or "
                + OptionReader.variableOf(setting.option()))
        .distinct()
        .toList();
  }

  private static boolean isOnLoopback(List<OptionReader.Setting> settings) {
    return ListenAddress.isLoopback(
        valueOf("--name", settings).orElse(""), valueOf("--listen", settings).orElse(null));
  }

  private static Optional<String> valueOf(String option, List<OptionReader.Setting> settings) {
    return settings.stream()
        .filter(setting -> setting.option().longestName().equals(option))
        .map(OptionReader.Setting::value)
        .reduce((earlier, later) -> later);
  }
}

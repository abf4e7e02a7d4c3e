package dev.starling.app.cli;

import dev.starling.app.cli.lock.LockCommand;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.UnmatchedArgumentException;

/** Finds {@code STARLING_…} variables that no command reads, which are usually typos. */
final class UnknownVariables {
  static final String PREFIX = "STARLING_";

  private static final Pattern NAME_FOR_SERVICE =
      Pattern.compile(".*_SERVICE_(HOST|PORT)(_.*)?|.*_PORT_\\d+_(TCP|UDP|SCTP)(_.*)?");
  private static final Pattern ADDRESS_OF_SERVICE = Pattern.compile("(tcp|udp|sctp)://.*");

  private UnknownVariables() {}

  /**
   * Returns whether Kubernetes or Docker set the variable for a service. A service named
   * starling-dist, for example, leads to {@code STARLING_DIST_PORT=tcp://10.96.0.7:9100}.
   */
  static boolean isOfService(String name, String value) {
    return NAME_FOR_SERVICE.matcher(name).matches() || ADDRESS_OF_SERVICE.matcher(value).matches();
  }

  /**
   * Returns a warning for each variable that belongs to no option.
   *
   * @param root the command line, which may lack commands that were not called
   */
  static List<String> warnings(CommandLine root, Map<String, String> environment) {
    List<String> candidates =
        environment.entrySet().stream()
            .filter(variable -> variable.getKey().startsWith(PREFIX))
            .filter(variable -> !isOfService(variable.getKey(), variable.getValue()))
            .map(Map.Entry::getKey)
            .filter(name -> !name.equals(LockCommand.TOKEN_VARIABLE))
            .sorted()
            .toList();
    if (candidates.stream().allMatch(name -> isKnown(root, name))) {
      return List.of();
    }
    CommandLine all = Cli.commandLine(Map.of());
    return candidates.stream()
        .filter(name -> !isKnown(all, name))
        .map(name -> name + " is not the variable of any option" + suggestion(all, name))
        .toList();
  }

  private static boolean isKnown(CommandLine command, String variable) {
    OptionSpec option = command.getCommandSpec().optionsMap().get(optionOf(variable));
    return (option != null && OptionReader.variableOf(option).equals(variable))
        || command.getSubcommands().values().stream().anyMatch(each -> isKnown(each, variable));
  }

  private static String optionOf(String variable) {
    return "--" + variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static String suggestion(CommandLine root, String variable) {
    List<String> similar =
        new UnmatchedArgumentException(
                root.getSubcommands().get("node"), List.of(optionOf(variable)))
            .getSuggestions();
    return similar.isEmpty() ? "" : "; did you mean that of " + String.join(" or ", similar) + "?";
  }
}

package dev.starling.app.cli;

import dev.starling.app.cli.lock.LockCommand;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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
    return NAME_FOR_SERVICE.matcher(name).matches() || (name.endsWith("_PORT") && hasScheme(value));
  }

  /** Returns whether a value begins like the address of a service. No option is set to it. */
  static boolean hasScheme(String value) {
    return ADDRESS_OF_SERVICE.matcher(value).matches();
  }

  /**
   * Returns the name under which a variable is set. As in Spring, {@code STARLING_DATADIR} stands
   * for {@code STARLING_DATA_DIR} unless that has a value.
   */
  static String spelling(String variable, Map<String, String> environment) {
    return !environment.getOrDefault(variable, "").isEmpty()
        ? variable
        : environment.keySet().stream()
            .filter(name -> name.startsWith(PREFIX) && !name.equals(variable))
            .filter(name -> letters(name).equalsIgnoreCase(letters(variable)))
            .min(Comparator.naturalOrder())
            .orElse(variable);
  }

  /**
   * Returns a warning for each variable that belongs to no option.
   *
   * @param called the command that runs; the others are loaded only for a variable that it lacks
   */
  static List<String> warnings(CommandLine called, Map<String, String> environment) {
    List<String> candidates =
        environment.entrySet().stream()
            .filter(variable -> variable.getKey().matches("(?i)starling[_.-].*"))
            .filter(variable -> !isOfService(variable.getKey(), variable.getValue()))
            .map(Map.Entry::getKey)
            .filter(name -> !name.equals(LockCommand.TOKEN_VARIABLE))
            .sorted()
            .toList();
    if (candidates.stream().allMatch(name -> isRead(called, name, environment))) {
      return List.of();
    }
    CommandLine all = Cli.commandLine(Map.of());
    return candidates.stream()
        .filter(name -> !isRead(all, name, environment))
        .map(name -> name + " is not the variable of any option" + suggestion(all, name))
        .toList();
  }

  private static boolean isRead(CommandLine command, String name, Map<String, String> environment) {
    String letters = letters(optionOf(name));
    for (OptionSpec option : command.getCommandSpec().options()) {
      if (letters(option.longestName()).equals(letters)) {
        String variable = OptionReader.variableOf(option);
        return name.equals(variable) || name.equals(spelling(variable, environment));
      }
    }
    return command.getSubcommands().values().stream()
        .anyMatch(each -> isRead(each, name, environment));
  }

  private static String letters(String name) {
    return name.replace("_", "").replace("-", "");
  }

  private static String optionOf(String variable) {
    return "--" + variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static String suggestion(CommandLine root, String variable) {
    CommandLine node = Objects.requireNonNull(root.getSubcommands().get("node"));
    OptionSpec meant = node.getCommandSpec().findOption(optionOf(variable));
    if (meant != null) {
      return "; did you mean " + OptionReader.variableOf(meant) + "?";
    }
    List<String> similar =
        new UnmatchedArgumentException(node, List.of(optionOf(variable))).getSuggestions();
    return similar.isEmpty() ? "" : "; did you mean that of " + String.join(" or ", similar) + "?";
  }
}

package dev.starling.app.cli;

import dev.starling.app.cli.admin.DoctorCommand;
import dev.starling.app.cli.lock.LocksCommand;
import dev.starling.app.cli.log.JsonLine;
import dev.starling.app.cli.log.LogOptions;
import dev.starling.app.cli.node.NodeCommand;
import dev.starling.app.cli.options.Secret;
import dev.starling.app.cli.text.Printable;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.input.TypedValues;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/**
 * Collects options from the command line, from {@code @FILE} and from the environment, in this
 * order of precedence, and passes them to picocli as {@code --option=VALUE}. So a value has the
 * same meaning in every source. Values are not changed, except that line breaks at the end are
 * removed, which files and secrets often have.
 */
final class OptionReader {
  /** An option with its value and origin. The origin is empty for the command line. */
  record Setting(OptionSpec option, String value, String origin) {}

  private final Map<String, String> environment;
  private final List<Setting> given = new ArrayList<>();
  private final Map<String, String> origins = new HashMap<>();

  /** Options with a secret among the options of a discovery strategy. */
  private final Set<String> withSecret = new HashSet<>();

  OptionReader(Map<String, String> environment) {
    this.environment = environment;
  }

  /**
   * Returns the arguments, extended by the options of the other sources.
   *
   * @throws ParameterException if a file cannot be read, or an option lacks its value
   */
  String[] read(CommandLine root, String... arguments) {
    given.clear();
    origins.clear();
    withSecret.clear();
    CommandLine command = root;
    CommandLine accepting = root;
    List<String> path = new ArrayList<>();
    List<String> others = new ArrayList<>();
    List<String> files = new ArrayList<>();
    for (int i = 0; i < arguments.length; i++) {
      String argument = arguments[i];
      CommandLine next = others.isEmpty() ? command.getSubcommands().get(argument) : null;
      OptionSpec option = find(accepting, argument);
      if (argument.equals("--")) {
        others.addAll(Arrays.asList(arguments).subList(i, arguments.length));
        break;
      } else if (next != null) {
        moveTo(next);
        command = next;
        accepting = withAcceptedOptions(next);
        path.add(argument);
      } else if (isFile(command, argument)) {
        files.add(argument.substring(1));
      } else if (option == null) {
        others.add(argument);
      } else if (option.usageHelp() || option.versionHelp()) {
        return arguments;
      } else if (argument.indexOf('=') > 0) {
        given.add(new Setting(option, argument.substring(argument.indexOf('=') + 1), ""));
      } else if (isFlag(option)) {
        given.add(new Setting(option, "true", ""));
      } else {
        given.add(new Setting(option, following(command, accepting, option, arguments, ++i), ""));
      }
    }
    separateFencingToken(command);
    List<String> emptyFiles = new ArrayList<>();
    addAbsent(given, fromFiles(command, accepting, files, emptyFiles::add));
    if (!accepting.equals(command)) {
      CommandLine called = command;
      given.removeIf(setting -> find(called, setting.option().longestName()) == null);
      moveTo(called);
    }
    CommandLine reading = command;
    addAbsent(given, fromEnvironment(command, warning -> warn(reading, warning)));
    boolean isNode = command.getCommand() instanceof NodeCommand;
    if (isNode) {
      EmptyGuards.refuse(command, given, environment);
    }
    for (String file : emptyFiles) {
      if (isNode) {
        throw new ParameterException(
            command, "@" + file + " contains no options; write it again, or leave it out");
      }
      warn(command, "@" + file + " contains no options; what is not set elsewhere has its default");
    }
    for (String warning : UnknownVariables.warnings(command, environment)) {
      warn(command, warning);
    }
    for (String warning : ExposedSecrets.warnings(command, given)) {
      warn(command, warning);
    }
    path.addAll(tokens(command, given));
    path.addAll(others);
    return path.toArray(String[]::new);
  }

  /** Where a command takes a fencing token, the form tells it from the secret of the node. */
  private void separateFencingToken(CommandLine command) {
    OptionSpec fencing = find(command, LocksCommand.FENCING_TOKEN);
    if (fencing != null) {
      given.replaceAll(setting ->
          setting.option().longestName().equals("--token")
                  && setting.value().matches("\\d+\\.\\d+\\..+")
              ? new Setting(fencing, setting.value(), setting.origin())
              : setting);
    }
  }

  /** Passes options that precede a subcommand on to it, as in {@code voters --url URL reset}. */
  private void moveTo(CommandLine subcommand) {
    given.replaceAll(setting -> {
      OptionSpec option = find(subcommand, setting.option().longestName());
      return option == null ? setting : new Setting(option, setting.value(), setting.origin());
    });
  }

  /** Warns of options that picocli has parsed, and that hardly do what the user meant. */
  void warnOfDoubts(CommandLine command) {
    DoubtfulOptions.warnings(command, given).forEach(warning -> warn(command, warning));
  }

  private void warn(CommandLine command, String warning) {
    PrintWriter err = command.getErr();
    String line = "starling: " + Printable.of(warning);
    err.print(logsJson(command) ? JsonLine.of(Level.WARNING, line, null) : line + "\n");
    err.flush();
  }

  /** Returns whether a command logs JSON, as far as its options were read before an error. */
  boolean logsJson(CommandLine command) {
    OptionSpec format = find(command, LogOptions.FORMAT);
    return format != null
        && Stream.concat(given.stream(), fromEnvironment(command, warning -> {}).stream())
            .filter(setting -> setting.option().equals(format))
            .findFirst()
            .filter(setting -> TypedValues.isName("json", setting.value()))
            .isPresent();
  }

  /**
   * Returns the origin of an option's value, such as {@code STARLING_NAME}. Empty for the command
   * line.
   */
  String origin(String optionName) {
    return origins.getOrDefault(optionName, "");
  }

  /**
   * Returns whether a value of the option contains a secret, so that no part of it may be shown.
   */
  boolean containsSecret(OptionSpec option) {
    // A malformed URL does not show where its password or token ends.
    return Secret.is(option)
        || option.longestName().equals("--url")
        || withSecret.contains(option.longestName());
  }

  /** Returns the environment variable for an option. */
  static String variableOf(OptionSpec option) {
    return UnknownVariables.PREFIX
        + option.longestName().substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
  }

  static boolean isFlag(OptionSpec option) {
    return option.arity().max() == 0;
  }

  /**
   * Returns the option named by {@code --option} or {@code --option=VALUE}, null if there is none.
   */
  static @Nullable OptionSpec find(CommandLine command, String argument) {
    int equals = argument.indexOf('=');
    String name = equals < 0 ? argument : argument.substring(0, equals);
    return command.getCommandSpec().optionsMap().get(name);
  }

  /** {@code @x} is no file where it may be an id or a path. It is never the name of a node. */
  private static boolean isFile(CommandLine command, String argument) {
    return argument.length() > 1
        && argument.startsWith("@")
        && command.getCommandSpec().positionalParameters().stream()
            .allMatch(parameter -> parameter.type().equals(NodeName.class));
  }

  private static String following(
      CommandLine command, CommandLine accepting, OptionSpec option, String[] arguments, int at) {
    if (at == arguments.length || find(accepting, arguments[at]) != null) {
      throw new ParameterException(
          command,
          "%s: its value (%s) is missing%s"
              .formatted(
                  option.longestName(),
                  option.paramLabel(),
                  at == arguments.length
                      ? ""
                      : "; a value that looks like an option is written "
                          + option.longestName()
                          + "=VALUE"));
    }
    return arguments[at];
  }

  private static List<Setting> fromFiles(
      CommandLine command, CommandLine accepting, List<String> files, Consumer<String> ifEmpty) {
    List<Setting> settings = new ArrayList<>();
    for (String file : files) {
      try {
        List<Setting> ofFile = OptionFile.read(file, accepting);
        if (ofFile.isEmpty()) {
          ifEmpty.accept(file);
        }
        settings.addAll(ofFile);
      } catch (IOException | IllegalArgumentException e) {
        throw new ParameterException(command, String.valueOf(e.getMessage()), e);
      }
    }
    return settings;
  }

  /** The doctor accepts the options of a node, and skips those that do not concern it. */
  private static CommandLine withAcceptedOptions(CommandLine command) {
    return command.getCommand() instanceof DoctorCommand
        ? Objects.requireNonNull(Cli.commandLine(Map.of(), "node").getSubcommands().get("node"))
        : command;
  }

  /** Ignores empty variables, since many tools cannot omit a variable. */
  private List<Setting> fromEnvironment(CommandLine command, Consumer<String> warnings) {
    List<Setting> settings = new ArrayList<>();
    for (OptionSpec option : command.getCommandSpec().options()) {
      String variable = UnknownVariables.spelling(variableOf(option), environment);
      String value = environment.get(variable);
      boolean isSetting = !option.usageHelp() && !option.versionHelp();
      if (isSetting
          && value != null
          && !Secret.withoutLineEnd(value).isEmpty()
          && !UnknownVariables.isOfService(variable, value)
          && !isWaitOfLock(option, value)) {
        if (UnknownVariables.hasScheme(value)) {
          String scheme = value.substring(0, value.indexOf(':'));
          warnings.accept(variable + " is ignored; write its value without " + scheme + "://");
        } else {
          settings.add(new Setting(option, value, variable));
        }
      }
    }
    return settings;
  }

  /** "--wait" is a duration for "lock", and a flag for "send", which may run under that lock. */
  private static boolean isWaitOfLock(OptionSpec option, String value) {
    return isFlag(option)
        && option.longestName().equals("--wait")
        && TypedValues.positiveDuration(value).isPresent();
  }

  /**
   * Adds the settings that no source of higher precedence has. {@code --token} and {@code
   * --token-file} are the same setting, and so are all such pairs.
   */
  private static void addAbsent(List<Setting> given, List<Setting> more) {
    List<String> present = given.stream().map(OptionReader::nameOfSetting).toList();
    more.stream().filter(setting -> !present.contains(nameOfSetting(setting))).forEach(given::add);
  }

  private static String nameOfSetting(Setting setting) {
    return setting.option().longestName().replaceFirst("-file$", "");
  }

  private List<String> tokens(CommandLine command, List<Setting> settings) {
    Map<OptionSpec, List<String>> tokens = new LinkedHashMap<>();
    for (Setting setting : settings) {
      OptionSpec option = setting.option();
      origins.put(option.longestName(), setting.origin());
      List<String> ofOption = tokens.computeIfAbsent(option, key -> new ArrayList<>());
      if (!option.isMultiValue() && !ofOption.isEmpty()) {
        throw new ParameterException(
            command, option.longestName() + " is given twice; once is accepted");
      }
      String value = Secret.withoutLineEnd(setting.value());
      if (value.contains("secret=")) {
        withSecret.add(option.longestName());
      }
      if (!Printable.isDecoded(value)) {
        throw new ParameterException(
            command,
            option.longestName() + ": " + Printable.NOT_DECODED,
            new CharConversionException());
      }
      if (isFlag(option)) {
        value = flag(command, option, value);
      }
      ofOption.add(option.longestName() + "=" + requireNotEmpty(command, option, value));
    }
    return tokens.values().stream().flatMap(List::stream).toList();
  }

  private static String flag(CommandLine command, OptionSpec option, String value) {
    return TypedValues.flag(value)
        .orElseThrow(() -> invalidValue(command, option, value, "true or false"))
        .toString();
  }

  /** Rejects empty values, which come from unset shell variables: {@code --data-dir=$DATA}. */
  private static String requireNotEmpty(CommandLine command, OptionSpec option, String value) {
    if (value.isEmpty() && option.converters().length == 0) {
      throw invalidValue(
          command, option, value, "a value that is not empty; or leave the option out");
    }
    return value;
  }

  private static ParameterException invalidValue(
      CommandLine command, OptionSpec option, String value, String accepted) {
    return new ParameterException(
        command, accepted, new TypeConversionException(accepted), option, value);
  }
}

package dev.starling.app.cli;

import dev.starling.app.cli.options.DurationText;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.TerminalWriter;
import dev.starling.erldist.input.TypedValues;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;

/** Configures picocli for all commands. */
public final class Cli {
  private Cli() {}

  /**
   * Creates the command line.
   *
   * @param arguments if the first one is the name of a command, the others are left out, because
   *     reading the annotations of all takes longer than starting a node
   */
  @SuppressWarnings("deprecation") // Quotes are ordinary characters in values.
  public static CommandLine commandLine(Map<String, String> environment, String... arguments) {
    // Skips the converters for java.sql and java.time. No option needs them, and they load slowly.
    System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
    // Otherwise picocli searches all jars for Groovy.
    System.setProperty("picocli.disable.closures", "true");
    OptionReader options = new OptionReader(environment);
    CommandLine commandLine =
        new CommandLine(new StarlingCommand()) {
          @Override
          public CommandLine setOut(PrintWriter out) {
            return super.setOut(new TerminalWriter(out, false));
          }

          @Override
          public CommandLine setErr(PrintWriter err) {
            return super.setErr(new TerminalWriter(err, true));
          }

          @Override
          public ParseResult parseArgs(String... given) {
            if (!Stream.of(given).allMatch(Printable::isDecoded)) {
              throw new CommandLine.ParameterException(this, Printable.NOT_DECODED);
            }
            // Variables are expanded in help texts, but not in values.
            setInterpolateVariables(false);
            try {
              ParseResult parsed = super.parseArgs(options.read(this, given));
              List<CommandLine> commands = parsed.asCommandLineList();
              options.warnOfDoubts(commands.get(commands.size() - 1));
              return parsed;
            } finally {
              setInterpolateVariables(true);
            }
          }
        };
    for (Class<?> command : StarlingCommand.commands(arguments.length == 0 ? "" : arguments[0])) {
      commandLine.addSubcommand(command);
    }
    commandLine.setErr(commandLine.getErr());
    commandLine.registerConverter(int.class, text -> (int) whole(text, Integer.MAX_VALUE));
    commandLine.registerConverter(long.class, text -> whole(text, Long.MAX_VALUE));
    // The help shows a default duration as a user would write it.
    commandLine.setDefaultValueProvider(option ->
        option.initialValue() instanceof Duration time && !time.isZero()
            ? DurationText.format(time)
            : null);
    // By default, picocli would change or misinterpret some values.
    commandLine.setExpandAtFiles(false);
    commandLine.setSplitQuotedStrings(true);
    commandLine.setAllowOptionsAsOptionParameters(true);
    commandLine.setExecutionStrategy(new LastCommand());
    OneLineErrors errors = new OneLineErrors(options);
    commandLine.setParameterExceptionHandler(errors);
    commandLine.setExecutionExceptionHandler(errors);
    commandLine.setUsageHelpAutoWidth(true);
    Map<String, IHelpSectionRenderer> sections = commandLine.getHelpSectionMap();
    sections.put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, new OptionSections());
    sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, StarlingCommand::commandList);
    commandLine.setHelpSectionMap(sections);
    return commandLine;
  }

  private static long whole(String text, long max) {
    return TypedValues.whole(text)
        .filter(number -> number >= -max - 1 && number <= max)
        .orElseThrow(() -> new TypeConversionException("a whole number up to " + max));
  }

  /**
   * Runs a command. picocli does not catch an {@link Error}: it would end only the main thread, and
   * the process would continue without its node.
   */
  private static final class LastCommand extends CommandLine.RunLast {
    @Override
    public int execute(ParseResult parsed) {
      try {
        return super.execute(parsed);
      } catch (Error e) {
        List<CommandLine> commands = parsed.asCommandLineList();
        throw new ExecutionException(commands.get(commands.size() - 1), e.toString(), e);
      }
    }
  }
}

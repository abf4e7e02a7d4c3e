package dev.starling.app.cli;

import dev.starling.app.cli.log.JsonLine;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.swarm.SwarmException;
import java.util.List;
import java.util.logging.Level;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints errors in one line, and maps them to exit codes. */
final class OneLineErrors implements IParameterExceptionHandler, IExecutionExceptionHandler {
  private static final int MAX_SHOWN_CHARACTERS = 300;
  private static final Pattern OPTION = Pattern.compile("(?:--)?([a-z][a-z-]*)");
  private static final Pattern SECRET = Pattern.compile("(?<=secret=).+|(?<=://)[^/@\\s]*(?=@)");

  private final OptionReader options;

  OneLineErrors(OptionReader options) {
    this.options = options;
  }

  @Override
  public int handleParseException(ParameterException error, String[] arguments) {
    CommandLine command = error.getCommandLine();
    print(command, describe(error), null);
    return ExitCode.USAGE;
  }

  @Override
  public int handleExecutionException(
      Exception error, CommandLine command, @Nullable ParseResult parsed) throws Exception {
    if (error instanceof NotReachableException) {
      print(command, error.getMessage(), null);
      return ExitCode.NOT_REACHABLE;
    }
    if (error instanceof OutcomeUnknownException) {
      print(command, error.getMessage(), null);
      return ExitCode.OUTCOME_UNKNOWN;
    }
    if (error instanceof SwarmException || error instanceof ApiException) {
      print(command, withOrigin(masked(error.getMessage())), null);
      return ExitCode.FAILED;
    }
    if (error instanceof InterruptedException) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
    if (options.logsJson(command)) {
      print(command, "an unexpected error occurred", error);
      return ExitCode.FAILED;
    }
    throw error;
  }

  private String describe(ParameterException error) {
    if (error.getArgSpec() instanceof OptionSpec option
        && error.getCause() instanceof TypeConversionException accepted) {
      String value =
          options.containsSecret(option)
              ? "the value"
              : "'" + shortened(masked(error.getValue())) + "'";
      return withOrigin(
          "%s: %s is not usable; accepted: %s"
              .formatted(option.longestName(), value, masked(accepted.getMessage())));
    }
    if (error instanceof UnmatchedArgumentException unmatched && unmatched.isUnknownOption()) {
      // The value may be a secret.
      String option = unmatched.getUnmatched().get(0).replaceFirst("=.*", "");
      return "Unknown option: '" + option + "'" + suggestion(error);
    }
    boolean ours = error.getCause() != null;
    return withOrigin(masked(error.getMessage()) + (ours ? "" : suggestion(error)));
  }

  private static String shortened(String value) {
    return value.length() > MAX_SHOWN_CHARACTERS
        ? value.substring(0, MAX_SHOWN_CHARACTERS) + "…"
        : value;
  }

  /** Appends the origin of the option that the message starts with, such as a variable. */
  private String withOrigin(String message) {
    Matcher option = OPTION.matcher(message);
    String origin = option.lookingAt() ? options.origin("--" + option.group(1)) : "";
    return origin.isEmpty() ? message : message + " (from " + origin + ")";
  }

  /**
   * Masks secrets, which may contain blanks, in the options of raw topologies, and user information
   * in URLs.
   */
  private static String masked(@Nullable String text) {
    return SECRET.matcher(String.valueOf(text)).replaceAll("…");
  }

  private static String suggestion(ParameterException error) {
    if (error instanceof UnmatchedArgumentException unmatched) {
      List<String> similar = unmatched.getSuggestions();
      if (!similar.isEmpty()) {
        return "; did you mean " + String.join(" or ", similar) + "?";
      }
    }
    return "; see " + error.getCommandLine().getCommandSpec().qualifiedName() + " --help";
  }

  private void print(
      CommandLine command, @Nullable String message, @Nullable Exception unexpected) {
    String line = command.getCommandSpec().qualifiedName() + ": " + message;
    if (options.logsJson(command)) {
      command.getErr().print(JsonLine.of(Level.SEVERE, line, unexpected));
    } else {
      command.getErr().println(command.getColorScheme().errorText(Printable.of(line)).toString());
    }
    command.getErr().flush();
  }
}

package dev.starling.app.cli.log;

import dev.starling.app.cli.options.EnumNames;
import dev.starling.app.cli.options.WordList;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.input.TypedValues;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Options for the log. */
public final class LogOptions {
  /** The option that selects the format. */
  public static final String FORMAT = "--log-format";

  @Option(
      names = "--log-level",
      paramLabel = "LEVEL",
      converter = LevelConverter.class,
      defaultValue = "info",
      description = "error, warn, info, debug or trace (default: ${DEFAULT-VALUE}).")
  private Verbosity verbosity = Verbosity.INFO;

  @Option(
      names = FORMAT,
      paramLabel = "FORMAT",
      converter = FormatConverter.class,
      defaultValue = "text",
      description =
          "text, or json: one object per line, for programs that collect logs"
              + " (default: ${DEFAULT-VALUE}).")
  private Format format = Format.TEXT;

  @Option(
      names = "--trace",
      paramLabel = "NODE",
      split = ",",
      preprocessor = WordList.class,
      converter = NodeConverter.class,
      description =
          "Logs the direction, kind and size of each protocol message to or from these nodes,"
              + " whatever the log level.")
  private List<String> traced = new ArrayList<>();

  /** Levels from the highest to the lowest. */
  enum Verbosity {
    ERROR("SEVERE"),
    WARN("WARNING"),
    INFO("INFO"),
    DEBUG("FINE"),
    TRACE("FINER");

    private final String level;

    Verbosity(String level) {
      this.level = level;
    }

    Level level() {
      return Level.parse(level);
    }
  }

  enum Format {
    TEXT,
    JSON
  }

  static final class LevelConverter extends EnumNames<Verbosity> {
    LevelConverter() {
      super(Verbosity.class);
    }

    /** Also accepts the names that the log shows. */
    @Override
    public Verbosity convert(String text) {
      return Stream.of(Verbosity.values())
          .filter(verbosity -> TypedValues.isName(verbosity.level, text))
          .findFirst()
          .orElseGet(() -> super.convert(text));
    }
  }

  static final class FormatConverter extends EnumNames<Format> {
    FormatConverter() {
      super(Format.class);
    }
  }

  static final class NodeConverter implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      if (!NodeName.isValid(text)) {
        throw new TypeConversionException("expected the whole name of a node, such as b@10.0.0.2");
      }
      return text;
    }
  }

  public void apply() {
    Logging.configure(verbosity.level(), isJson() ? new JsonLine(null) : new Logging.OneLine());
    traced.forEach(Logging::traceMessagesOf);
  }

  public boolean isJson() {
    return format == Format.JSON;
  }
}

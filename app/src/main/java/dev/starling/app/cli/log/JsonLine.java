package dev.starling.app.cli.log;

import dev.starling.app.cli.text.Printable;
import java.io.StringWriter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.logging.Formatter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/** Formats each log entry as a JSON object on one line, for programs that collect logs. */
public final class JsonLine extends Formatter {
  /** Writes ASCII only, because standard error has the encoding of the locale. */
  private static final JsonFactory JSON =
      JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  private final @Nullable String node;

  /**
   * Creates a formatter.
   *
   * @param node the name of this node; null if it has not started
   */
  JsonLine(@Nullable String node) {
    this.node = node;
  }

  /** Formats an entry about the command line itself, which is written before the log exists. */
  public static String of(Level level, String message, @Nullable Throwable thrown) {
    LogRecord entry = new LogRecord(level, null);
    entry.setMessage(message);
    entry.setLoggerName("dev.starling.app");
    entry.setThrown(thrown);
    return new JsonLine(null).format(entry);
  }

  @Override
  public String format(LogRecord entry) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("time", Logging.time(entry));
    fields.put("level", nameOf(entry.getLevel()));
    fields.put("logger", String.valueOf(entry.getLoggerName()));
    if (node != null) {
      fields.put("node", node);
    }
    // Handlers format an entry on the thread that logs it.
    fields.put("thread", Thread.currentThread().getName());
    // Collectors show decoded text, so the escapes of JSON do not protect their terminals.
    fields.put("message", Printable.of(formatMessage(entry)));
    if (entry.getThrown() != null) {
      fields.put("exception", Logging.trace(entry.getThrown()));
    }
    StringWriter line = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), line)) {
      out.writeStartObject();
      fields.forEach(out::writeStringProperty);
      out.writeEndObject();
    }
    return line + "\n";
  }

  /** Returns the name that {@code --log-level} has for a level. */
  private static String nameOf(Level level) {
    LogOptions.Verbosity name = LogOptions.Verbosity.ERROR;
    for (LogOptions.Verbosity next : LogOptions.Verbosity.values()) {
      if (level.intValue() < name.level().intValue()) {
        name = next;
      }
    }
    return name.name().toLowerCase(Locale.ROOT);
  }
}

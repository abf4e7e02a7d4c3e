package dev.starling.app.cli.log;

import dev.starling.app.cli.text.Printable;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Collectors;

/** Writes the log of the process to standard error. */
public final class Logging {
  private static final System.Logger LOG = System.getLogger("dev.starling.app");

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSxxx").withZone(ZoneId.systemDefault());

  /**
   * Limited to warnings unless debugging. Referenced here, because a logger that is garbage
   * collected loses its level.
   */
  private static final Logger NETTY = Logger.getLogger("io.netty");

  /** Silent unless debugging, because {@link SwarmLog} writes the same problems as events. */
  private static final Logger REACHING = Logger.getLogger("dev.starling.problems.reaching");

  /** Likewise for the changes of members. */
  private static final Logger MEMBERS = Logger.getLogger("dev.starling.changes.members");

  private static final Logger CHANGES = Logger.getLogger("dev.starling.changes");

  private static final String TRACE = "dev.starling.trace.";

  /** The loggers of traced nodes, which must not be garbage collected either. */
  private static final List<Logger> TRACED = new CopyOnWriteArrayList<>();

  private Logging() {}

  /**
   * Replaces the log, for a command whose node only looks at the swarm.
   *
   * @param warnings receives the text of each warning, on any thread
   */
  public static void divert(Consumer<String> warnings) {
    CHANGES.setLevel(Level.OFF);
    Logger root = Logger.getLogger("");
    Arrays.stream(root.getHandlers()).forEach(root::removeHandler);
    root.addHandler(
        new Handler() {
          @Override
          public void publish(LogRecord entry) {
            if (entry.getLevel().intValue() >= Level.WARNING.intValue()) {
              String cause = entry.getThrown() == null ? "" : ": " + entry.getThrown();
              warnings.accept(new OneLine().formatMessage(entry) + cause);
            }
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        });
  }

  static void configure(Level level, Formatter formatter) {
    LogManager.getLogManager().reset();
    Handler handler = new BackgroundHandler(System.err, formatter);
    Logger root = Logger.getLogger("");
    root.addHandler(handler);
    root.setLevel(level);
    boolean debugging = level.intValue() < Level.INFO.intValue();
    NETTY.setLevel(debugging ? null : Level.WARNING);
    REACHING.setLevel(debugging ? null : Level.OFF);
    MEMBERS.setLevel(debugging ? null : Level.OFF);
    Thread.setDefaultUncaughtExceptionHandler((thread, error) ->
        LOG.log(
            System.Logger.Level.ERROR,
            "the thread " + thread.getName() + " ended with an exception",
            error));
  }

  static void traceMessagesOf(String node) {
    Logger logger = Logger.getLogger(TRACE + node);
    logger.setLevel(Level.FINE);
    TRACED.add(logger);
  }

  /** Adds the name of this node to all further entries, if the log is JSON. */
  public static void setNode(String name) {
    for (Handler handler : Logger.getLogger("").getHandlers()) {
      if (handler.getFormatter() instanceof JsonLine) {
        handler.setFormatter(new JsonLine(name));
      }
    }
  }

  /** Waits until all entries are written, for one second at most. */
  public static void flush() {
    for (Handler handler : Logger.getLogger("").getHandlers()) {
      handler.flush();
    }
  }

  static String time(LogRecord entry) {
    return TIME.format(Instant.ofEpochMilli(entry.getMillis()));
  }

  /** Returns the stack trace without control characters. */
  static String trace(Throwable thrown) {
    StringWriter trace = new StringWriter();
    thrown.printStackTrace(new PrintWriter(trace, true));
    return trace.toString().lines().map(Logging::traceLine).collect(Collectors.joining());
  }

  /** Keeps the tab before the name of a method. */
  private static String traceLine(String line) {
    String start = line.startsWith("\t") ? "\t" : "";
    return start + Printable.of(line.substring(start.length())) + "\n";
  }

  /** Writes one line per entry, and the stack trace below it. */
  static final class OneLine extends Formatter {
    @Override
    public String format(LogRecord entry) {
      String logger = String.valueOf(entry.getLoggerName());
      StringBuilder line = new StringBuilder();
      line.append(time(entry))
          .append(String.format(" %-7s ", entry.getLevel().getName()))
          .append(
              logger.startsWith(TRACE) ? "trace" : logger.substring(logger.lastIndexOf('.') + 1))
          .append(": ")
          .append(Printable.of(formatMessage(entry)))
          .append('\n');
      if (entry.getThrown() != null) {
        line.append(trace(entry.getThrown()));
      }
      return line.toString();
    }
  }
}

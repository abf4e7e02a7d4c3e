package dev.starling.erldist.callback;

import dev.starling.erldist.internal.LogLimiter;
import java.util.ResourceBundle;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Creates entries for {@code java.util.logging} on the thread that logs. That library takes the
 * source, the thread and the time of an entry from the thread that creates it, and would otherwise
 * name the background thread.
 */
final class SourcedEntry {
  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private SourcedEntry() {}

  /** Returns whether this is a logger of the JDK, which writes to {@code java.util.logging}. */
  static boolean isNeededFor(System.Logger logger) {
    return logger.getClass().getModule().equals(Logger.class.getModule());
  }

  /** Returns a task that writes the entry. */
  static Runnable of(
      String logger,
      System.Logger.Level level,
      @Nullable ResourceBundle bundle,
      @Nullable String text,
      @Nullable Object @Nullable [] parameters,
      @Nullable Throwable thrown) {
    LogRecord entry = new LogRecord(levelOf(level), text);
    entry.setLoggerName(logger);
    entry.setResourceBundle(bundle);
    entry.setParameters(parameters);
    entry.setThrown(thrown);
    STACK
        .walk(frames -> frames.filter(frame -> !onlyLogs(frame.getDeclaringClass())).findFirst())
        .ifPresent(source -> {
          entry.setSourceClassName(source.getClassName());
          entry.setSourceMethodName(source.getMethodName());
        });
    return () -> Logger.getLogger(logger).log(entry);
  }

  /** {@link Level#parse} would make all event loops of a process wait for one lock. */
  private static Level levelOf(System.Logger.Level level) {
    return switch (level) {
      case ALL -> Level.ALL;
      case TRACE -> Level.FINER;
      case DEBUG -> Level.FINE;
      case INFO -> Level.INFO;
      case WARNING -> Level.WARNING;
      case ERROR -> Level.SEVERE;
      case OFF -> Level.OFF;
    };
  }

  private static boolean onlyLogs(Class<?> type) {
    return System.Logger.class.isAssignableFrom(type)
        || type == SourcedEntry.class
        || type == RetryLog.class
        || type == LogLimiter.class;
  }
}

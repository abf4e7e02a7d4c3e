package dev.starling.erldist.callback;

import dev.starling.erldist.input.Controls;
import dev.starling.erldist.support.Daemons;
import java.util.Arrays;
import java.util.ResourceBundle;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * A logger for threads that must not block, such as event loops. The underlying {@link
 * System.Logger} may block while its output is not read, so one background thread writes the
 * entries of all these loggers. When 1,000 entries are pending, or the thread cannot be started,
 * further ones are dropped, and the log states how many. Logging never throws.
 *
 * <p>Entries contain text from other nodes. Control characters, which a terminal would interpret,
 * are replaced.
 */
public final class BackgroundLogger implements System.Logger {
  private static final int MAX_PENDING = 1_000;
  private static final LongAdder LOST = new LongAdder();
  private static final ThreadPoolExecutor WRITER = writer();

  private final System.Logger logger;
  private final Executor writer;
  private final boolean namesSource;

  BackgroundLogger(System.Logger logger, Executor writer) {
    this.namesSource = SourcedEntry.isNeededFor(logger);
    this.logger = logger;
    this.writer = writer;
  }

  /** Returns a logger that writes in the background to the {@link System.Logger} of this name. */
  public static System.Logger of(String name) {
    return new BackgroundLogger(System.getLogger(name), WRITER);
  }

  private static ThreadPoolExecutor writer() {
    ThreadPoolExecutor writer =
        new ThreadPoolExecutor(
            1,
            1,
            // Short, because "mvn exec:java" waits for this thread at the end of a program.
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_PENDING),
            Daemons.shared("starling-log"),
            (task, executor) -> LOST.increment());
    writer.allowCoreThreadTimeOut(true);
    return writer;
  }

  @Override
  public String getName() {
    return logger.getName();
  }

  @Override
  public boolean isLoggable(Level level) {
    return logger.isLoggable(level);
  }

  @Override
  public void log(
      Level level, @Nullable ResourceBundle bundle, @Nullable String text, @Nullable Throwable t) {
    if (isLoggable(level)) {
      write(
          namesSource
              ? SourcedEntry.of(getName(), level, bundle, printable(text), null, t)
              : () -> logger.log(level, bundle, printable(text), t));
    }
  }

  @Override
  public void log(
      Level level,
      @Nullable ResourceBundle bundle,
      @Nullable String format,
      @Nullable Object @Nullable ... parameters) {
    if (!isLoggable(level)) {
      return;
    }
    Object[] safe =
        parameters == null
            ? null
            : Arrays.stream(parameters)
                .map(each -> each instanceof String text ? printable(text) : each)
                .toArray();
    write(
        namesSource
            ? SourcedEntry.of(getName(), level, bundle, printable(format), safe, null)
            : () -> logger.log(level, bundle, printable(format), safe));
  }

  private static @Nullable String printable(@Nullable String text) {
    return text == null ? null : Advice.of(Controls.masked(text));
  }

  private void write(Runnable entry) {
    try {
      writer.execute(() -> writeNow(entry));
    } catch (Throwable t) {
      // The operating system or a container may allow no further thread.
      LOST.increment();
    }
  }

  private void writeNow(Runnable entry) {
    long lost = LOST.sumThenReset();
    if (lost > 0) {
      logger.log(
          Level.WARNING, lost + " log entries were lost, because writing them took too long");
    }
    entry.run();
  }
}

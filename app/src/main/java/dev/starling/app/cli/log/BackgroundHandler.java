package dev.starling.app.cli.log;

import dev.starling.erldist.support.Daemons;
import java.io.PrintStream;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;

/**
 * Writes the log on its own thread, so that a slow reader does not block the threads that log: a
 * pipe is full after 64 KiB. Entries that exceed the buffer are dropped, and the log says how many.
 */
final class BackgroundHandler extends Handler {
  static final int MAX_WAITING_CHARS = 1 << 20;

  private final PrintStream out;
  private final ThreadPoolExecutor writer =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Daemons.named("log"),
          new ThreadPoolExecutor.DiscardPolicy());
  private int waitingChars;
  private long lost;

  BackgroundHandler(PrintStream out, Formatter formatter) {
    this.out = out;
    setFormatter(formatter);
    writer.prestartCoreThread(); // A process that runs out of threads must be able to say so.
  }

  @Override
  public void publish(LogRecord entry) {
    if (isLoggable(entry)) {
      offer(getFormatter().format(entry));
    }
  }

  private synchronized void offer(String text) {
    if (waitingChars + text.length() > MAX_WAITING_CHARS) {
      lost++;
    } else {
      reportLost();
      write(text);
    }
  }

  private synchronized void reportLost() {
    if (lost > 0) {
      LogRecord entry =
          new LogRecord(
              Level.WARNING, lost + " log entries were dropped here, because the log was not read");
      entry.setLoggerName("log");
      lost = 0;
      write(getFormatter().format(entry));
    }
  }

  private synchronized void write(String text) {
    waitingChars += text.length();
    writer.execute(() -> {
      out.print(text);
      out.flush();
      written(text);
    });
  }

  private synchronized void written(String text) {
    waitingChars -= text.length();
    if (waitingChars == 0) {
      reportLost();
    }
  }

  /** Waits until all entries are written, for one second at most. */
  @Override
  public void flush() {
    reportLost();
    try {
      writer.submit(out::flush).get(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      // Nobody reads the log.
    }
  }

  @Override
  public void close() {
    flush();
    writer.shutdown();
  }
}

package dev.starling.app.cli.log;

import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;

/**
 * Writes the log on its own thread, so that a slow reader does not block the threads that log: a
 * pipe is full after 64 KiB. Entries that exceed the buffer are dropped, and the log says how many.
 */
final class BackgroundHandler extends Handler {
  static final int MAX_WAITING_CHARS = 1 << 20;
  private static final long FLUSH_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final PrintStream out;
  private final Queue<String> waiting = new ArrayDeque<>();
  private int waitingChars;
  private long lost;
  private boolean writing;
  private boolean closed;

  BackgroundHandler(PrintStream out, Formatter formatter) {
    this.out = out;
    setFormatter(formatter);
    Thread thread = new Thread(this::run, "log");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void publish(LogRecord entry) {
    if (!isLoggable(entry)) {
      return;
    }
    String text = getFormatter().format(entry);
    synchronized (waiting) {
      if (waitingChars + text.length() > MAX_WAITING_CHARS) {
        lost++;
        return;
      }
      if (lost > 0) {
        add(getFormatter().format(lostEntry()));
        lost = 0;
      }
      add(text);
    }
  }

  /** The caller holds the lock on {@code waiting}. */
  private void add(String text) {
    waiting.add(text);
    waitingChars += text.length();
    waiting.notifyAll();
  }

  private LogRecord lostEntry() {
    LogRecord entry =
        new LogRecord(
            Level.WARNING, lost + " log entries were dropped here, because the log was not read");
    entry.setLoggerName("log");
    return entry;
  }

  private void run() {
    try {
      for (String text = next(); text != null; text = next()) {
        out.print(text);
        out.flush();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Waits for the next entry. Returns null if the handler is closed and all entries are written.
   */
  private @Nullable String next() throws InterruptedException {
    synchronized (waiting) {
      writing = false;
      while (waiting.isEmpty()) {
        if (lost > 0) {
          add(getFormatter().format(lostEntry()));
          lost = 0;
          break;
        }
        waiting.notifyAll();
        if (closed) {
          return null;
        }
        waiting.wait();
      }
      String text = waiting.remove();
      waitingChars -= text.length();
      writing = true;
      return text;
    }
  }

  /** Waits until all entries are written, for one second at most. */
  @Override
  public void flush() {
    long end = System.nanoTime() + FLUSH_TIMEOUT_NANOS;
    synchronized (waiting) {
      long leftNanos = FLUSH_TIMEOUT_NANOS;
      while ((writing || !waiting.isEmpty()) && leftNanos > 0) {
        try {
          TimeUnit.NANOSECONDS.timedWait(waiting, leftNanos);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          return;
        }
        leftNanos = end - System.nanoTime();
      }
    }
  }

  @Override
  public void close() {
    synchronized (waiting) {
      closed = true;
      waiting.notifyAll();
    }
    flush();
  }
}

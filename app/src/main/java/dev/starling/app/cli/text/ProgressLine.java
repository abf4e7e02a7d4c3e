package dev.starling.app.cli.text;

import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Reports the progress of a long command on standard error, at most every two seconds. */
public final class ProgressLine {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final PrintWriter err;
  private final LongSupplier nanos;
  private long printedNanos;

  public ProgressLine(PrintWriter err, LongSupplier nanos) {
    this.err = err;
    this.nanos = nanos;
    this.printedNanos = nanos.getAsLong();
  }

  public synchronized void report(Supplier<String> text) {
    long now = nanos.getAsLong();
    if (now - printedNanos >= PAUSE_NANOS) {
      printedNanos = now;
      err.println(text.get());
      err.flush();
    }
  }
}

package dev.starling.swarm.internal.loop;

import dev.starling.core.port.Now;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;

/**
 * Reads the clocks, and counts the time in standby, in which the monotonic clock of Linux stops.
 * The wall clock then seems to jump. Only the uptime tells that from a clock that was set, so it is
 * read after each jump. Thread-safe.
 *
 * <p>The pause of a virtual machine can stop the uptime, too, and is then not counted.
 */
class StandbyClock {
  static final StandbyClock SYSTEM = new StandbyClock();

  /** Well above the 10 ms in which the uptime counts. */
  private static final long JUMP_NANOS = 50_000_000;

  private static final long MAX_READING_NANOS = 10_000_000;
  private static final int MAX_ATTEMPTS = 5;

  /** How far the wall clock and the uptime were ahead of the monotonic clock at the last jump. */
  private record Offsets(long wallNanos, OptionalLong uptimeNanos, long standbyNanos) {}

  /** Until the first reading, which looks like a jump. */
  private volatile Offsets offsets = new Offsets(Long.MIN_VALUE / 2, OptionalLong.empty(), 0);

  Now now() {
    Offsets known = offsets;
    long nanos = nanos();
    long millis = epochMillis();
    long jump = millis * 1_000_000 - nanos - known.wallNanos;
    return jump < JUMP_NANOS && jump > -JUMP_NANOS
        ? new Now(nanos, millis, nanos + known.standbyNanos)
        : afterJump();
  }

  private synchronized Now afterJump() {
    for (int attempt = 1; ; attempt++) {
      long nanos = nanos();
      long millis = epochMillis();
      OptionalLong uptime = uptimeNanos();
      // A pause of this thread between the readings would look like a standby.
      if (Math.abs(epochMillis() - millis) * 1_000_000 + nanos() - nanos <= MAX_READING_NANOS
          || attempt == MAX_ATTEMPTS) {
        count(
            millis * 1_000_000 - nanos,
            uptime.isPresent() ? OptionalLong.of(uptime.getAsLong() - nanos) : uptime);
        return new Now(nanos, millis, nanos + offsets.standbyNanos);
      }
    }
  }

  /** Only time that both clocks have gained counts, since a container may get another uptime. */
  private void count(long wallNanos, OptionalLong uptimeNanos) {
    Offsets last = offsets;
    long gained =
        uptimeNanos.isPresent() && last.uptimeNanos.isPresent()
            ? Math.min(
                wallNanos - last.wallNanos, uptimeNanos.getAsLong() - last.uptimeNanos.getAsLong())
            : 0;
    offsets =
        new Offsets(
            wallNanos, uptimeNanos, last.standbyNanos + (gained > JUMP_NANOS / 2 ? gained : 0));
  }

  private OptionalLong uptimeNanos() {
    try {
      return OptionalLong.of((long) (Double.parseDouble(uptime().split(" ", 2)[0]) * 1e9));
    } catch (IOException | NumberFormatException | SecurityException unknown) {
      return OptionalLong.empty();
    }
  }

  long nanos() {
    return System.nanoTime();
  }

  long epochMillis() {
    return System.currentTimeMillis();
  }

  String uptime() throws IOException {
    try (InputStream in = new FileInputStream("/proc/uptime")) {
      byte[] line = new byte[64];
      return new String(line, 0, Math.max(0, in.read(line)), StandardCharsets.US_ASCII);
    }
  }
}

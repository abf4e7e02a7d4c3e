package dev.starling.erldist.internal;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A timeout that grows by the delays of its own event loop: it passes in steps, and each step
 * begins when the loop has handled the one before.
 *
 * <p>On an overloaded machine, fixed timeouts end all handshakes shortly before they succeed, and
 * the repetitions keep the machine overloaded.
 */
public final class PatientTimeout implements Runnable {
  /** More than the turns of the loop that a lookup and a handshake take together. */
  private static final int STEPS = 20;

  private final Runnable action;
  private int stepsLeft = STEPS;
  private @Nullable Future<?> timer;

  private PatientTimeout(Runnable action) {
    this.action = action;
  }

  /** Runs an action after the timeout, unless the result is canceled. Call this on the loop. */
  public static Future<?> start(EventExecutor loop, Duration timeout, Runnable action) {
    long stepNanos = Math.max(1, timeout.toNanos() / STEPS);
    PatientTimeout steps = new PatientTimeout(action);
    Future<?> timer =
        loop.scheduleWithFixedDelay(steps, stepNanos, stepNanos, TimeUnit.NANOSECONDS);
    steps.timer = timer;
    return timer;
  }

  @Override
  public void run() {
    if (--stepsLeft == 0) {
      Objects.requireNonNull(timer).cancel(false);
      action.run();
    }
  }
}

package dev.starling.swarm.internal.outbox;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a change that nobody awaits can wait for the next sync. That saves a sync only if
 * more work follows, so the first change after a pause does not wait. Thread-safe.
 *
 * <p>Callers first add the change to the {@link Requests} and then ask, and the worker first calls
 * {@link #beginRound} and then takes the requests. So a round has all changes that it releases.
 */
final class Deferral {
  /** A change waits until the second tick at most. */
  private static final Duration TICK = Duration.ofMillis(2_500);

  /** So many ticks without such a change are a pause. */
  private static final int PAUSE_TICKS = 3;

  /** A crash makes the sender repeat the messages whose outcomes wait. */
  private static final int MAX_OUTCOMES = 64;

  private enum Phase {
    EMPTY,
    WAITING,
    DUE_AT_NEXT_TICK
  }

  private final OutboxDisk.Worker worker;
  private final Runnable write;
  private Phase phase = Phase.EMPTY;

  /** 0 during a pause, in which no timer runs. */
  private int ticksLeft;

  private int outcomes;

  /** Whether the program has read the outbox since the last round with outcomes. */
  private boolean watched;

  /** Opens when the worker has tried to write the latest outcome that was deferred. */
  private CountDownLatch written = new CountDownLatch(0);

  /** Whether no round has taken that outcome yet. */
  private boolean holdsOutcomes;

  Deferral(OutboxDisk.Worker worker, Runnable write) {
    this.worker = worker;
    this.write = write;
  }

  /** Returns whether a change that no program can read may wait. */
  synchronized boolean defersNote() {
    boolean paused = ticksLeft == 0;
    ticksLeft = PAUSE_TICKS;
    if (paused) {
      worker.runAfter(TICK, this::tick);
    } else if (phase == Phase.EMPTY) {
      phase = Phase.WAITING;
    }
    return !paused;
  }

  /** Returns whether a delivery may wait. */
  synchronized boolean defersOutcome() {
    outcomes++;
    if (!defersNote() || watched || outcomes > MAX_OUTCOMES) {
      return false;
    }
    if (!holdsOutcomes) {
      holdsOutcomes = true;
      written = new CountDownLatch(1);
    }
    return true;
  }

  /** The program reads the outbox. Returns what it must wait for to see the deferred outcomes. */
  synchronized CountDownLatch watch() {
    watched = true;
    return written;
  }

  /** Returns what the worker must open after its attempt to write, if anything. */
  synchronized @Nullable CountDownLatch beginRound() {
    CountDownLatch taken = holdsOutcomes ? written : null;
    watched &= outcomes == 0 || holdsOutcomes;
    holdsOutcomes = false;
    outcomes = 0;
    phase = Phase.EMPTY;
    return taken;
  }

  private synchronized void tick() {
    if (phase == Phase.DUE_AT_NEXT_TICK) {
      write.run();
    } else if (phase == Phase.WAITING) {
      phase = Phase.DUE_AT_NEXT_TICK;
    }
    if (--ticksLeft > 0) {
      worker.runAfter(TICK, this::tick);
    }
  }
}

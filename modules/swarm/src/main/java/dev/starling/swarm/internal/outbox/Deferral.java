package dev.starling.swarm.internal.outbox;

import dev.starling.core.outbox.LetterId;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a change that nobody awaits can wait for the next sync. That saves a sync only if
 * more work follows, so the changes at the start of a stream do not wait. Thread-safe.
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

  /** A stream has more changes, and outlasts a tick. The last of a few orders may cut the power. */
  private static final int FEW_CHANGES = 3;

  /** Once a read has waited, no outcome does until the program has not read for so many ticks. */
  private static final int READER_TICKS = 25;

  private enum Phase {
    EMPTY,
    WAITING,
    DUE_AT_NEXT_TICK
  }

  private final OutboxDisk.Worker worker;
  private final Runnable write;
  private Phase phase = Phase.EMPTY;

  /** 0 during a pause. The timer runs while this or {@link #readerTicksLeft} is positive. */
  private int ticksLeft;

  private int readerTicksLeft;
  private long changesSincePause;
  private boolean hasTickedSincePause;

  /** A ring with room for the deferred outcomes of the running round and the next. */
  private final @Nullable LetterId[] latest = new LetterId[2 * MAX_OUTCOMES];

  private int nextPlace;

  private int outcomes;
  private boolean ended;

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
    if (ticksLeft == 0) {
      startTimer();
      changesSincePause = 0;
      hasTickedSincePause = false;
    }
    ticksLeft = PAUSE_TICKS;
    boolean defers = ++changesSincePause > FEW_CHANGES && hasTickedSincePause && !ended;
    if (defers && phase == Phase.EMPTY) {
      phase = Phase.WAITING;
    }
    return defers;
  }

  /** Has the changes written that wait, and lets none wait from now on. */
  synchronized void end() {
    ended = true;
    if (phase != Phase.EMPTY) {
      write.run();
    }
  }

  private void startTimer() {
    if (ticksLeft == 0 && readerTicksLeft == 0) {
      worker.runAfter(TICK, this::tick);
    }
  }

  /** Returns whether a delivery may wait. */
  synchronized boolean defersOutcome(LetterId id) {
    outcomes++;
    if (!defersNote() || watched || readerTicksLeft > 0 || outcomes > MAX_OUTCOMES) {
      return false;
    }
    latest[nextPlace] = id;
    nextPlace = (nextPlace + 1) % latest.length;
    if (!holdsOutcomes) {
      holdsOutcomes = true;
      written = new CountDownLatch(1);
    }
    return true;
  }

  /** The program reads the outbox. Returns what it must wait for to see the deferred outcomes. */
  synchronized CountDownLatch watch() {
    watched = true;
    if (written.getCount() > 0 || readerTicksLeft > 0) {
      startTimer();
      readerTicksLeft = READER_TICKS;
    }
    return written;
  }

  /**
   * Has the deferred outcomes written, for a reader that does not wait. Returns their ids, among
   * those of some that are written already.
   */
  synchronized List<LetterId> hurry() {
    if (holdsOutcomes) {
      write.run();
    }
    return Arrays.stream(latest).filter(Objects::nonNull).toList();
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
    hasTickedSincePause = true;
    ticksLeft = Math.max(0, ticksLeft - 1);
    readerTicksLeft = Math.max(0, readerTicksLeft - 1);
    if (ticksLeft > 0 || readerTicksLeft > 0) {
      worker.runAfter(TICK, this::tick);
    }
  }
}

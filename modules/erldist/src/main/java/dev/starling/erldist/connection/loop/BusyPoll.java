package dev.starling.erldist.connection.loop;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Lets an event loop poll for a short time before it blocks, as the schedulers of the BEAM do.
 * Waking a blocked thread takes several times as long as the round trip of a small message, so
 * polling keeps the latency of quick answers low.
 *
 * <p>The polling adapts. After a poll that found nothing, the loop blocks without polling for the
 * next few times; their number doubles with each such poll, up to {@link #MAX_SLEEPS}, and is reset
 * after as many polls in a row that found something. A loop that waits for rare messages therefore
 * spends almost no CPU time on polling, even if each of them is followed by quick answers. On a
 * busy machine, a {@link PollingPause} suspends the polling.
 *
 * <p>The loop yields between polls, because the next event may come from a thread that waits for
 * this processor. But a yield delays an event that arrives meanwhile. So while only sockets end the
 * waits, and do so quickly, the loop yields only once in the first {@link #QUICK_NANOS} of a wait.
 *
 * <p>Each event loop needs an instance of its own.
 */
public final class BusyPoll implements SelectStrategy {
  /**
   * More than the round trip to a peer on the same host whose threads have to be woken. So polling
   * begins to pay while the peer does not poll yet.
   */
  static final long SPIN_NANOS = 200_000;

  static final int MAX_SLEEPS = 64;

  /** More than the round trip to a peer on the same host that polls, too. */
  static final long QUICK_NANOS = 50_000;

  static final int ENOUGH_QUICK_ANSWERS = 16;

  private final LongSupplier nanoClock;
  private final Runnable yielder;
  private final PollingPause pause;
  private boolean spinning;
  private long spinningSinceNanos;
  private int sleepsAfterMiss = 1;
  private int sleeps;
  private int hitsInARow;

  /** Number of consecutive waits that ended quickly and without {@link #ranOtherTask}. */
  private int quickAnswers;

  @SuppressWarnings("ThreadPriorityCheck") // Yielding only affects how fast events are found.
  public BusyPoll() {
    this(System::nanoTime, Thread::yield);
  }

  BusyPoll(LongSupplier nanoClock, Runnable yielder) {
    this.nanoClock = nanoClock;
    this.yielder = yielder;
    this.pause = new PollingPause(nanoClock.getAsLong());
  }

  @Override
  public int calculateStrategy(IntSupplier selectNow, boolean hasTasks) throws Exception {
    if (!hasTasks && !spinning && sleeps > 0) {
      sleeps--;
      return SelectStrategy.SELECT;
    }
    int ready = selectNow.get();
    if (ready > 0 || hasTasks) {
      if (spinning) {
        spinning = false;
        quickAnswers = hasTasks ? 0 : Math.min(quickAnswers + 1, ENOUGH_QUICK_ANSWERS);
        hitsInARow++;
        if (hitsInARow >= MAX_SLEEPS) {
          sleepsAfterMiss = 1;
        }
      }
      return ready;
    }
    return spin(nanoClock.getAsLong());
  }

  /** The loop has run a task that no socket event caused, so another thread may be active. */
  void ranOtherTask() {
    quickAnswers = 0;
  }

  private int spin(long nowNanos) {
    if (!pause.isOver(nowNanos)) {
      spinning = false;
      return SelectStrategy.SELECT;
    }
    if (!spinning) {
      spinning = true;
      spinningSinceNanos = nowNanos;
    } else if (nowNanos - spinningSinceNanos >= SPIN_NANOS) {
      spinning = false;
      hitsInARow = 0;
      quickAnswers = 0;
      sleeps = sleepsAfterMiss;
      sleepsAfterMiss = Math.min(2 * sleepsAfterMiss, MAX_SLEEPS);
      return SelectStrategy.SELECT;
    } else if (nowNanos - spinningSinceNanos >= QUICK_NANOS) {
      quickAnswers = 0;
    } else if (quickAnswers == ENOUGH_QUICK_ANSWERS) {
      return SelectStrategy.CONTINUE;
    }
    yielder.run();
    pause.yielded(nowNanos, nanoClock.getAsLong());
    return SelectStrategy.CONTINUE;
  }
}

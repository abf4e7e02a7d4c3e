package dev.starling.erldist.connection;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets an event loop wait in the {@link TurnQueue} of its JVM, if that has many more nodes than
 * processors. Has no effect otherwise. Each event loop needs an instance of its own.
 */
final class TakingTurns implements SelectStrategy {
  private static final int MAX_RUNNING = 2 * Runtime.getRuntime().availableProcessors();
  private static final int MANY_LOOPS = 4 * MAX_RUNNING;
  private static final long MAX_TURN_NANOS = 500_000_000;
  private static final TurnQueue QUEUE = new TurnQueue(MAX_RUNNING, MAX_TURN_NANOS);
  private static final AtomicInteger LOOPS = new AtomicInteger();

  private final SelectStrategy amongFew;

  TakingTurns(SelectStrategy amongFew) {
    this.amongFew = amongFew;
    LOOPS.incrementAndGet();
  }

  @Override
  public int calculateStrategy(IntSupplier selectNow, boolean hasTasks) throws Exception {
    if (LOOPS.get() <= MANY_LOOPS) {
      return amongFew.calculateStrategy(selectNow, hasTasks);
    }
    QUEUE.end(this);
    QUEUE.begin(this);
    int ready = selectNow.get();
    if (ready > 0 || hasTasks) {
      return ready;
    }
    QUEUE.end(this);
    return SelectStrategy.SELECT;
  }

  /** The event loop has ended. */
  void close() {
    LOOPS.decrementAndGet();
    QUEUE.end(this);
  }
}

package dev.starling.swarm.internal.messaging;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the numbers of handled critical messages, since reporting each would cost more than a
 * quick handler. A timer reports them if the next handler is slow. Thread-safe.
 */
final class Acknowledgements {
  private static final int BATCH_SIZE = 64;
  private static final Duration DELAY = Duration.ofMillis(20);

  private final MessageInbox.Outcomes outcomes;
  private final MessageInbox.Timer timer;
  private List<Long> numbers = new ArrayList<>();
  private List<Long> failed = new ArrayList<>();
  private volatile boolean timed;

  Acknowledgements(MessageInbox.Outcomes outcomes, MessageInbox.Timer timer) {
    this.outcomes = outcomes;
    this.timer = timer;
  }

  void add(long number, boolean hasFailed) {
    boolean isFull;
    synchronized (this) {
      (hasFailed ? failed : numbers).add(number);
      isFull = numbers.size() + failed.size() >= BATCH_SIZE;
    }
    if (isFull) {
      flush();
    }
  }

  /** Call it before a handler starts, on its thread. */
  void flushSoon() {
    if (!timed && !isEmpty()) {
      timed = true;
      timer.after(
          DELAY,
          () -> {
            timed = false;
            flush();
          });
    }
  }

  private synchronized boolean isEmpty() {
    return numbers.isEmpty() && failed.isEmpty();
  }

  void flush() {
    List<Long> returned;
    List<Long> thrown;
    synchronized (this) {
      if (isEmpty()) {
        return;
      }
      returned = numbers;
      thrown = failed;
      numbers = new ArrayList<>();
      failed = new ArrayList<>();
    }
    if (!returned.isEmpty()) {
      outcomes.handled(returned);
    }
    if (!thrown.isEmpty()) {
      outcomes.failed(thrown);
    }
  }
}

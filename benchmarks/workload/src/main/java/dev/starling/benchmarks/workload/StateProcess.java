package dev.starling.benchmarks.workload;

import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The main program of every contender in {@link SharedState}. Its parent sends one command per
 * line, and each command prints a result:
 *
 * <table>
 * <caption>Commands</caption>
 * <tr><td>{@code fill N}</td><td>writes N entities as fast as possible</td></tr>
 * <tr><td>{@code paced N OVER}</td><td>updates OVER entities in turn, N times in total, with pauses
 * of 20 to 50 ms</td></tr>
 * <tr><td>{@code rate N SECONDS OVER}</td><td>updates random entities out of OVER, N times a
 * second</td></tr>
 * <tr><td>{@code await N}</td><td>waits until N entities exist</td></tr>
 * <tr><td>{@code expect N}</td><td>measures the time until N entities written from now on are
 * visible</td></tr>
 * <tr><td>{@code watch SKIP N}</td><td>measures the age of N updates when they become visible,
 * after SKIP updates for the warm-up</td></tr>
 * </table>
 */
public final class StateProcess {
  private static final int MAX_OUTSTANDING = 1_000;
  private static final long TIMEOUT_SECONDS = 60;
  private static final int POLL_MILLIS = 10;
  private static final int MIN_PAUSE_MILLIS = 20;
  private static final int MAX_PAUSE_MILLIS = 50;

  private final SharedState state;
  private final Watch watch;
  private final Semaphore outstanding = new Semaphore(MAX_OUTSTANDING);
  private final Random random = new Random(42);

  private StateProcess(SharedState state) {
    this.state = state;
    this.watch = new Watch(this::seen);
  }

  /** Executes commands with {@code state} until the parent ends. */
  public static void run(SharedState state, String[] arguments) {
    try {
      StateProcess process = new StateProcess(state);
      state.start(StateSettings.parse(arguments), process.watch);
      Output.ready();
      Parent.listen(line -> process.execute(line.split(" ", -1)));
    } catch (Throwable e) {
      Parent.fail(e);
    }
  }

  private void seen(String name, double value) {
    state.watchClosely(false);
    Output.result(name, value);
  }

  private void execute(String[] words) {
    int count = Integer.parseInt(words[1]);
    try {
      switch (words[0]) {
        case "fill" -> fill(count);
        case "paced" -> paced(count, Integer.parseInt(words[2]));
        case "rate" -> rate(count, Integer.parseInt(words[2]), Integer.parseInt(words[3]));
        case "await" -> {
          while (state.size() < count) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
          }
          Output.result("has", count);
        }
        case "expect" -> {
          state.watchClosely(true);
          watch.expect(count);
          Output.result("watching", count);
        }
        case "watch" -> {
          state.watchClosely(true);
          watch.sample(count, Integer.parseInt(words[2]));
          Output.result("watching", count);
        }
        default -> throw new IllegalArgumentException("unknown: " + words[0]);
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private void fill(int count) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      put(i);
    }
    written(count);
  }

  private void paced(int count, int over) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      put(i % over);
      TimeUnit.MILLISECONDS.sleep(random.nextInt(MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS + 1));
    }
    written(count);
  }

  private void rate(int perSecond, int seconds, int over) throws InterruptedException {
    int count = perSecond * seconds;
    long start = System.nanoTime();
    for (int i = 0; i < count; i++) {
      long due = start + TimeUnit.SECONDS.toNanos(1) * i / perSecond;
      for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
        LockSupport.parkNanos(left);
      }
      put(random.nextInt(over));
    }
    written(count);
  }

  private void put(int number) throws InterruptedException {
    if (!outstanding.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException("writes are not acknowledged");
    }
    state
        .put(Entity.moved(number, random))
        .whenComplete((done, failure) -> {
          if (failure != null) {
            Parent.fail(failure);
          }
          outstanding.release();
        });
  }

  private void written(int count) throws InterruptedException {
    if (!outstanding.tryAcquire(MAX_OUTSTANDING, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException("writes are not acknowledged");
    }
    outstanding.release(MAX_OUTSTANDING);
    Output.result("written", count);
  }
}

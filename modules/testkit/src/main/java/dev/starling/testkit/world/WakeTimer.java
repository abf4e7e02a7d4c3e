package dev.starling.testkit.world;

import java.util.function.IntSupplier;

/** The timer of a core. It fails if the core wakes again and again, as in a busy loop. */
final class WakeTimer {
  /**
   * A core in a swarm of seven has about ten timers. While a large swarm forms, there are several
   * timers for each other node.
   */
  private static final int MAX_WAKES_A_SECOND = 200;

  private static final int MAX_WAKES_A_SECOND_FOR_EACH_NODE = 5;

  /** A base passes over its keys several times for its restricted leaves, 2,048 in each step. */
  private static final int KEYS_FOR_EACH_WAKE = 256;

  private static final long SECOND_NANOS = 1_000_000_000;

  private final World world;
  private final String node;
  private final Runnable action;
  private final IntSupplier storedKeys;
  private long wakeNanos = Long.MAX_VALUE;

  /** The time of the queued event that checks the timer. It is never later than the wake-up. */
  private long queuedNanos = Long.MAX_VALUE;

  private long second;
  private int wakes;

  /** The largest size of the store so far, since removed keys take steps, too. */
  private int mostKeys;

  WakeTimer(World world, String node, Runnable action, IntSupplier storedKeys) {
    this.world = world;
    this.node = node;
    this.action = action;
    this.storedKeys = storedKeys;
  }

  /** Wakes the core at this virtual time instead of the one that was set before. */
  void set(long atNanos) {
    wakeNanos = atNanos;
    queue();
  }

  void cancel() {
    wakeNanos = Long.MAX_VALUE;
  }

  /** Queues one event at most, however often the timer is postponed. */
  private void queue() {
    if (wakeNanos < queuedNanos) {
      long atNanos = wakeNanos;
      queuedNanos = atNanos;
      world.eventQueue().at(atNanos, () -> check(atNanos));
    }
  }

  private void check(long atNanos) {
    if (atNanos != queuedNanos) {
      return;
    }
    queuedNanos = Long.MAX_VALUE;
    if (wakeNanos > world.nowNanos()) {
      queue();
      return;
    }
    wakeNanos = Long.MAX_VALUE;
    countWake();
    action.run();
  }

  /** Any other input may need a timer of its own, such as the end of a pause. */
  void countInput() {
    wakes = Math.max(0, wakes - 1);
  }

  private void countWake() {
    long now = world.nowNanos() / SECOND_NANOS;
    wakes = now == second ? wakes + 1 : 1;
    second = now;
    int most = MAX_WAKES_A_SECOND + world.nodes().size() * MAX_WAKES_A_SECOND_FOR_EACH_NODE;
    mostKeys = Math.max(mostKeys, storedKeys.getAsInt());
    if (wakes > most + mostKeys / KEYS_FOR_EACH_WAKE) {
      throw new AssertionError(node + " wakes too often, as in a busy loop");
    }
  }
}

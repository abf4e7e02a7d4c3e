package dev.starling.simulator.links;

import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/** Advances a swarm, and runs the repeated actions of its applications in between. */
final class Timeline {
  private record Due(double at, long order, double period, Runnable action) {}

  private final VirtualSwarm swarm;
  private final boolean printed;
  private final Queue<Due> due =
      new PriorityQueue<>(Comparator.comparingDouble(Due::at).thenComparingLong(Due::order));

  Timeline(VirtualSwarm swarm, boolean printed) {
    this.swarm = swarm;
    this.printed = printed;
  }

  static Duration duration(double seconds) {
    return Duration.ofNanos((long) (seconds * 1e9));
  }

  double now() {
    return swarm.elapsed().toNanos() / 1e9;
  }

  /** Repeats an action, at moments that differ from those of other actions with that period. */
  void every(double period, Runnable action) {
    double phase = (due.size() + 1) * 0.618 % 1;
    due.add(new Due(now() + phase * period, due.size(), period, action));
  }

  void stopActions() {
    due.clear();
  }

  void advance(double seconds) {
    double end = now() + seconds;
    while (!due.isEmpty() && due.element().at() <= end) {
      Due next = due.remove();
      due.add(new Due(next.at() + next.period(), next.order(), next.period(), next.action()));
      swarm.advance(duration(Math.max(0, next.at() - now())));
      next.action().run();
    }
    swarm.advance(duration(Math.max(0, end - now())));
  }

  boolean advanceUntil(BooleanSupplier condition, double atMost) {
    double end = now() + atMost;
    while (!condition.getAsBoolean() && now() < end) {
      advance(0.5);
    }
    return condition.getAsBoolean();
  }

  void log(Object what) {
    if (printed) {
      System.out.printf(Locale.ROOT, "%9.3f %s%n", now(), what);
    }
  }
}

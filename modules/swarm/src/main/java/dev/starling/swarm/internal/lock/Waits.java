package dev.starling.swarm.internal.lock;

import dev.starling.core.port.Now;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Measures how long requests for locks take, whatever their outcome. Thread-safe. */
final class Waits {
  private final Supplier<Now> clock;
  private final Map<HeldLease, Long> beganNanos = new ConcurrentHashMap<>();
  private final LongAdder ended = new LongAdder();
  private final LongAdder micros = new LongAdder();

  Waits(Supplier<Now> clock) {
    this.clock = clock;
  }

  void begin(HeldLease request) {
    beganNanos.put(request, clock.get().nanos());
  }

  /** Only the first call for a request counts. */
  void end(HeldLease request) {
    var unused =
        beganNanos.computeIfPresent(
            request,
            (same, began) -> {
              micros.add(Math.max(0, clock.get().nanos() - began) / 1_000);
              ended.increment();
              return null;
            });
  }

  boolean hasRequestFor(String name) {
    return beganNanos.keySet().stream().anyMatch(request -> request.name().equals(name));
  }

  long open() {
    return beganNanos.size();
  }

  void addCounters(Map<String, Long> counters) {
    counters.merge("lock_waits", ended.sum(), Long::sum);
    counters.merge("lock_wait_millis", micros.sum() / 1_000, Long::sum);
  }
}

package dev.starling.swarm.internal.state;

import dev.starling.swarm.internal.loop.CoreAccess;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The ids for which the listener of a watch has thrown, and their pauses. An id's pause doubles
 * with each failure. Ids with the same pause share a timer, so there are at most ten. Thread-safe.
 */
final class Repeats {
  private static final long FIRST_PAUSE_MILLIS = 100;
  private static final long LONGEST_PAUSE_MILLIS = 30_000;

  private final CoreAccess loop;
  private final Consumer<Set<String>> due;
  private final Map<String, Long> pauseMillis = new ConcurrentHashMap<>();

  /** Guarded by this object. */
  private final Map<Long, Set<String>> byPause = new HashMap<>();

  /**
   * Creates an instance without failures.
   *
   * @param due gets the ids whose pause is over. It runs on the event loop, so it must be quick
   */
  Repeats(CoreAccess loop, Consumer<Set<String>> due) {
    this.loop = loop;
    this.due = due;
  }

  /** Returns the ids whose last call has failed, as a live view. */
  Set<String> failed() {
    return pauseMillis.keySet();
  }

  void handleSuccess(String id) {
    pauseMillis.remove(id);
  }

  void handleFailure(String id) {
    long pause =
        pauseMillis.merge(
            id, FIRST_PAUSE_MILLIS, (last, first) -> Math.min(2 * last, LONGEST_PAUSE_MILLIS));
    if (beginsPause(id, pause)) {
      loop.after(Duration.ofMillis(pause), () -> due.accept(endPause(pause)));
    }
  }

  private synchronized boolean beginsPause(String id, long pause) {
    Set<String> ids = byPause.computeIfAbsent(pause, any -> new LinkedHashSet<>());
    return ids.add(id) && ids.size() == 1;
  }

  private synchronized Set<String> endPause(long pause) {
    return Objects.requireNonNull(byPause.remove(pause));
  }
}

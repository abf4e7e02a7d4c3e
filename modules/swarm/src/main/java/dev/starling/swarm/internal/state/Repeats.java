package dev.starling.swarm.internal.state;

import dev.starling.core.api.Value;
import dev.starling.core.value.ValueMemory;
import dev.starling.swarm.internal.loop.CoreAccess;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The ids for which the listener of a watch has thrown, and their pauses. An id's pause doubles
 * with each failure. Ids with the same pause share a timer, so there are at most ten. Thread-safe.
 */
final class Repeats {
  private static final long FIRST_PAUSE_MILLIS = 100;
  private static final long LONGEST_PAUSE_MILLIS = 30_000;

  /** What a watch keeps for a failed id, besides the value that its listener last accepted. */
  private static final long FAILURE_BYTES = 512;

  private record Failure(long pauseMillis, long bytes, boolean isRemoval) {
    long removalBytes() {
      return isRemoval ? bytes : 0;
    }
  }

  private final CoreAccess loop;
  private final Consumer<Set<String>> due;
  private final Map<String, Failure> failures = new ConcurrentHashMap<>();

  /** Belongs to the thread of the listener, as do the methods that use it. */
  private long removalBytes;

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
    return failures.keySet();
  }

  /** Returns what is kept for keys that no longer exist. The store bounds all else. */
  long removalBytes() {
    return removalBytes;
  }

  void handleSuccess(String id) {
    Failure last = failures.remove(id);
    removalBytes -= last == null ? 0 : last.removalBytes();
  }

  /**
   * Repeats an id after a pause.
   *
   * @param before the value of the previous call for that id; null if there is none
   */
  void handleFailure(String id, @Nullable Value before, boolean isRemoval) {
    Failure last = failures.get(id);
    long pause =
        last == null ? FIRST_PAUSE_MILLIS : Math.min(2 * last.pauseMillis, LONGEST_PAUSE_MILLIS);
    long bytes =
        last != null
            ? last.bytes
            : FAILURE_BYTES + (before == null ? 0 : ValueMemory.bytes(before));
    Failure next = new Failure(pause, bytes, isRemoval);
    failures.put(id, next);
    removalBytes += next.removalBytes() - (last == null ? 0 : last.removalBytes());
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

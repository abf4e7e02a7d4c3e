package dev.starling.testkit.data;

import static java.time.Duration.ofMillis;

import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import dev.starling.swarm.Watch;
import dev.starling.swarm.internal.leader.VirtualSleep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A program's copy of a map or set, with a listener of some temper. It checks each change. */
final class WatchedCopy {
  enum Temper {
    PROMPT,
    SLOW,
    THROWS,
    REFUSES,
    WRITES,
    CLOSES
  }

  final Temper temper;
  final List<String> errors = new ArrayList<>();
  private final Map<Integer, Object> copy = new HashMap<>();

  /** The keys whose last call has thrown. */
  private final Set<Integer> failed = new HashSet<>();

  private final SplittableRandom random;
  private final SharedMap<Integer, Integer> map;
  private final @Nullable SharedSet<Integer> set;
  private final Watch watch;
  private boolean closed;
  private boolean running;
  private int writesLeft = 20;
  int changes;

  /** Watches the set, or the map if there is none. A slow listener needs a {@link TaskThread}. */
  WatchedCopy(
      SharedMap<Integer, Integer> map,
      @Nullable SharedSet<Integer> set,
      Temper temper,
      SplittableRandom random) {
    this.map = map;
    this.set = set;
    this.temper = temper;
    this.random = random;
    this.watch =
        set == null
            ? map.watch(change -> apply(change.key(), change.before(), change.after()))
            : set.watch(change ->
                apply(
                    change.element(),
                    change.isMember() ? null : true,
                    change.isMember() ? true : null));
  }

  private void apply(int key, @Nullable Object before, @Nullable Object after) {
    boolean isRepeat = !failed.add(key);
    if (temper == Temper.REFUSES && random.nextInt(3) == 0) {
      throw new IllegalStateException("the database is away");
    }
    Object had = after == null ? copy.remove(key) : copy.put(key, after);
    boolean follows =
        isRepeat
            ? temper == Temper.THROWS || set != null || Objects.equals(had, before)
            : Objects.equals(had, before) && !Objects.equals(before, after);
    if (closed || running || !follows) {
      errors.add(
          "%s changes from %s to %s; had %s, closed %s, running %s"
              .formatted(key, before, after, had, closed, running));
    }
    changes++;
    running = true;
    try {
      misbehave();
      failed.remove(key);
    } catch (InterruptedException e) {
      errors.add("interrupted");
    } finally {
      running = false;
    }
  }

  private void misbehave() throws InterruptedException {
    if (temper == Temper.SLOW) {
      ((VirtualSleep) Thread.currentThread()).sleepFor(ofMillis(random.nextInt(1_500)));
    } else if (temper == Temper.THROWS && random.nextInt(3) == 0) {
      throw new IllegalStateException("a bug of the program");
    } else if (temper == Temper.WRITES && writesLeft-- > 0) {
      var unused =
          map.put(random.nextInt(WatchScenario.KEYS), random.nextInt()).toCompletableFuture();
    } else if (temper == Temper.CLOSES && changes > WatchScenario.KEYS + 5) {
      watch.close(); // By now the constructor has returned.
      closed = true;
    }
  }

  boolean isClosed() {
    return closed;
  }

  void checkEnd() {
    Object has = set == null ? copy : copy.keySet();
    Object wanted = set == null ? map.entries() : set.elements();
    if (!closed && !has.equals(wanted)) {
      errors.add("the copy is " + has + " instead of " + wanted);
    }
    CompletableFuture<Void> loaded = watch.loaded().toCompletableFuture();
    if (!closed && (!loaded.isDone() || loaded.isCompletedExceptionally())) {
      errors.add("it has not loaded: " + loaded);
    }
  }
}

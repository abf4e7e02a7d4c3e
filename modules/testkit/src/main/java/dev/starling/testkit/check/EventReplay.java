package dev.starling.testkit.check;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks the events of an overlay: those of each id form a chain of values that ends with the value
 * in the snapshot.
 */
final class EventReplay {
  static final Comparator<OverlayKey> ORDER =
      Comparator.comparing(OverlayKey::kind).thenComparing(OverlayKey::id);

  private final Map<OverlayKey, Value.Dictionary> values = new TreeMap<>(ORDER);
  private final Set<OverlayKey> changed = new HashSet<>();
  private final Function<String, AssertionError> violation;

  EventReplay(OverlaySnapshot start, Function<String, AssertionError> violation) {
    start.forEach(values::put);
    this.violation = violation;
  }

  void add(SwarmEvent.OverlayChanged change) {
    OverlayKey key = new OverlayKey(change.kind(), change.id());
    Value.Dictionary before =
        change.after() == null ? values.remove(key) : values.put(key, change.after());
    changed.add(key);
    if (!Objects.equals(before, change.before())) {
      throw violation.apply(
          key
              + " was "
              + before
              + " according to the events so far; the next event has "
              + change.before());
    }
  }

  /** Checks that there was no event since the last check. */
  void checkNoEvent() {
    if (!changed.isEmpty()) {
      throw violation.apply("an event without a change");
    }
  }

  /** Checks the ids that had events since the last check. */
  void checkChanged(OverlaySnapshot now) {
    changed.forEach(key -> check(key, now.get(key.kind(), key.id())));
    changed.clear();
  }

  void checkAll(OverlaySnapshot now) {
    now.forEach(this::check);
    if (now.size() != values.size()) {
      throw violation.apply(
          "the snapshot has " + now.size() + " ids, but the events lead to " + values);
    }
  }

  private void check(OverlayKey key, Value.@Nullable Dictionary shown) {
    Value.Dictionary replayed = values.get(key);
    if (!Objects.equals(shown, replayed)) {
      throw violation.apply(key + " is " + shown + ", but the events lead to " + replayed);
    }
  }
}

package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.port.EventSink;
import dev.starling.core.port.Now;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Creates the events for changed entries of the store, except those of counters. */
final class ChangeEvents {
  /** The events of a large transfer wait in memory together, and share this name. */
  private String recentCollection = "";

  /** Whether a write of the very same object is no change. */
  boolean quiet;

  /** The values that keys had within the delta that a leader applies. Empty ones were removals. */
  Map<OverlayKey, List<Optional<Value.Dictionary>>> passed = Map.of();

  /** The keys whose expiry has been reported ahead of their removal. */
  private final Set<OverlayKey> reportedEnds = new HashSet<>();

  /**
   * Returns the event for a key that may have changed; null if its visible value is the same.
   *
   * @param ended whether the present write has expired, and so counts as removed
   */
  @Nullable SwarmEvent of(
      Now now,
      OverlayKey key,
      @Nullable Write<OverlayKey, Value.Dictionary> old,
      @Nullable Write<OverlayKey, Value.Dictionary> present,
      boolean ended) {
    boolean hadEnded = ended ? !reportedEnds.add(key) : reportedEnds.remove(key);
    return between(now, key, hadEnded ? null : old, ended ? null : present);
  }

  /** Emits the change of a map through the values that it has {@link #passed}. */
  void emitSteps(Now now, OverlayKey key, SwarmEvent.@Nullable SharedChanged net, EventSink to) {
    SharedKey place = Objects.requireNonNull(SharedKey.of(key));
    List<@Nullable Value> values = new ArrayList<>();
    for (Optional<Value.Dictionary> step : passed.getOrDefault(key, List.of())) {
      values.add(step.map(SharedEntry::of).map(SharedEntry::value).orElse(null));
    }
    values.add(net == null ? null : net.after());
    Value before = net == null ? null : net.before();
    for (Value after : values) {
      if (before != null || after != null) {
        to.emit(
            new SwarmEvent.SharedChanged(
                now.epochMillis(), place.kind(), place.collection(), place.key(), before, after));
      }
      before = after;
    }
  }

  @SuppressWarnings("ReferenceEquality") // An equal value of another writer is a change.
  private @Nullable SwarmEvent between(
      Now now,
      OverlayKey key,
      @Nullable Write<OverlayKey, Value.Dictionary> old,
      @Nullable Write<OverlayKey, Value.Dictionary> shown) {
    SharedKey shared = SharedKey.of(key);
    boolean changed = old == null ? shown != null : shown == null || !shown.dot().equals(old.dot());
    if (!changed || (quiet && old != null && shown != null && old.value() == shown.value())) {
      return null;
    } else if (shared != null) {
      if (!shared.collection().equals(recentCollection)) {
        recentCollection = shared.collection();
      }
      return new SwarmEvent.SharedChanged(
          now.epochMillis(),
          shared.kind(),
          recentCollection,
          shared.key(),
          valueOf(old),
          valueOf(shown));
    } else if (SharedKey.isShared(key)) {
      return null; // Belongs to a kind of collection that this node does not know.
    }
    return new SwarmEvent.OverlayChanged(
        now.epochMillis(),
        key.kind(),
        key.id(),
        old == null ? null : old.value(),
        shown == null ? null : shown.value());
  }

  private static @Nullable Value valueOf(@Nullable Write<OverlayKey, Value.Dictionary> write) {
    SharedEntry entry = write == null ? null : SharedEntry.of(write.value());
    return entry == null ? null : entry.value();
  }
}

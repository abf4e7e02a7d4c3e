package dev.starling.core.atomic.client;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage.Step;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.slice.NameMap;
import dev.starling.core.value.SharedEntry;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.VersionVector;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the open transactions of this node make of its store, so that the next one need not wait for
 * their answers. That is only a guess: the leader compares all that a run has read.
 *
 * <p><b>Invariant: a {@link #state} is one store, after some of the open writes, in their order,
 * each of which has found all that it had read.</b>
 */
final class OwnWrites {
  private static final int MAX_BEHIND = 64;

  private final TacticalOverlay overlay;
  private final Map<OpenTransaction, List<Step>> open = new LinkedHashMap<>();

  /** The last part that changes each key, by its id. */
  private NameMap<Step> ahead = NameMap.empty();

  /** The version of the store for which {@link #ahead} is exact; null if there is none. */
  private @Nullable VersionVector base;

  /** The latest keys whose last turn has brought a value that this node lacked. */
  private final SequencedSet<OverlayKey> behind = new LinkedHashSet<>();

  OwnWrites(TacticalOverlay overlay) {
    this.overlay = overlay;
  }

  /** Returns the entries that the leader will probably have. Any thread may read them later. */
  Function<OverlayKey, Value.@Nullable Dictionary> state() {
    var store = overlay.snapshot().store();
    if (base == null || !store.vector().equals(base)) {
      base = store.vector();
      ahead = NameMap.empty();
      open.values().forEach(this::anticipate);
    }
    NameMap<Step> changes = ahead;
    return key -> entry(changes, store, key);
  }

  private static Value.@Nullable Dictionary entry(
      NameMap<Step> changes, CausalStore<OverlayKey, Value.Dictionary> store, OverlayKey key) {
    Step change = changes.get(key.id());
    Value.Dictionary entry = change == null ? store.get(key) : change.value();
    return SharedEntry.of(entry) == null ? null : entry;
  }

  boolean changes(OverlayKey key) {
    return ahead.containsKey(key.id());
  }

  /** Returns whether a key still has the value that was read, as far as this node can tell. */
  boolean holds(Step part) {
    return Objects.equals(part.read(), entry(ahead, overlay.snapshot().store(), part.key()));
  }

  /** The leader has given the turn of a key with this value. */
  void noteTurn(OverlayKey key, Value.@Nullable Dictionary value) {
    behind.remove(key);
    if (!holds(Step.part(key, value, null))) {
      behind.add(key);
    }
    if (behind.size() > MAX_BEHIND) {
      behind.removeFirst();
    }
  }

  boolean wasBehind(OverlayKey key) {
    return behind.contains(key);
  }

  void add(OpenTransaction by, List<Step> parts) {
    if (parts.stream().anyMatch(Step::changes)) {
      open.put(by, parts);
      anticipate(parts);
    }
  }

  private void anticipate(List<Step> parts) {
    if (parts.stream().allMatch(this::holds)) {
      for (Step part : parts) {
        ahead = part.changes() ? ahead.with(part.key().id(), part) : ahead;
      }
    }
  }

  /** The write of a transaction has failed, or the store has it. */
  void remove(OpenTransaction by) {
    for (Step part : Objects.requireNonNullElse(open.remove(by), List.<Step>of())) {
      base = null;
      if (part.equals(ahead.get(part.key().id()))) {
        ahead = ahead.with(part.key().id(), null);
      }
    }
  }
}

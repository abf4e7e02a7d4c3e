package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.Write;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.internal.beam.RaxolRecords;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes records of Raxol nodes to the shared state. */
final class RaxolWriter {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.raxol");

  private final Overlay overlay;
  private final Consumer<OverlayKey> overwritten;

  /** The latest incomplete write for each key. The snapshot may not contain it yet. */
  private final Map<OverlayKey, Pending> pending = new ConcurrentHashMap<>();

  /** Keys that the shared state lacks because it refused their write. */
  private final Set<OverlayKey> refusals = ConcurrentHashMap.newKeySet();

  /** A write, or a removal if the value is null. */
  private record Pending(CompletionStage<?> written, Value.@Nullable Dictionary value) {}

  /**
   * @param overwritten is called with the key if a write completes and another writer has already
   *     replaced its value. {@link #current} did not return that newer value until then
   */
  RaxolWriter(Overlay overlay, Consumer<OverlayKey> overwritten) {
    this.overlay = overlay;
    this.overwritten = overwritten;
  }

  /**
   * Returns the value that an entry has after all writes so far; null if there is none. Writes are
   * asynchronous, so a snapshot alone could be older than what Raxol nodes have sent.
   */
  Value.@Nullable Dictionary current(OverlayKey key) {
    Pending last = pending.get(key);
    return last != null ? last.value : stored(key);
  }

  /** An annotation of Raxol can have the id of a map's entry, which it must not get in return. */
  private Value.@Nullable Dictionary stored(OverlayKey key) {
    return SharedKey.isShared(key) ? null : overlay.snapshot().store().get(key);
  }

  /** Returns the stamp of the write behind {@link #current}; null if it has none yet. */
  @Nullable Long stamp(OverlayKey key) {
    Write<?, ?> write = pending.containsKey(key) ? null : overlay.snapshot().store().write(key);
    return write == null ? null : write.stamp();
  }

  /** Returns when {@link #current} was written, since the epoch. */
  long writtenMillis(OverlayKey key) {
    Long stamp = stamp(key);
    long now = System.currentTimeMillis();
    return stamp == null ? now : Math.min(now, HybridClock.millisOf(stamp));
  }

  /** Returns whether the shared state lacks an entry because it refused the write. */
  boolean wasRefused(OverlayKey key) {
    return refusals.contains(key);
  }

  /** Forgets the refusal of a key if the shared state has a value for it by now. */
  void forgetRefusalIfStored(OverlayKey key) {
    if (!pending.containsKey(key) && refusals.contains(key) && stored(key) != null) {
      refusals.remove(key);
    }
  }

  /** Forgets the refusals of all other keys. */
  void retainRefusals(Set<OverlayKey> keys) {
    refusals.retainAll(keys);
  }

  /** Writes a record unless the shared state has it. Logs if it cannot be shared. */
  void write(OverlayKey key, Term record) {
    if (key.kind() != OverlayKind.WAYPOINT && RaxolRecords.isRemoved(record)) {
      return;
    }
    Term shared = RaxolRecords.shared(record);
    Value.Dictionary current = current(key);
    if (current != null && RaxolRecords.isSame(key, record, current)) {
      return;
    }
    try {
      if (!(ValueCodec.fromTerm(shared) instanceof Value.Dictionary value)) {
        throw new IllegalArgumentException("it is not a map");
      }
      CompletionStage<?> written =
          switch (key.kind()) {
            case ENTITY -> overlay.updateEntity(key.id(), value);
            case WAYPOINT -> overlay.addWaypoint(value);
            case ANNOTATION -> overlay.addAnnotation(key.id(), value);
          };
      track(key, new Pending(written, value));
    } catch (IllegalArgumentException e) {
      noteRefusal(key, current, e);
    }
  }

  void removeWaypoint(OverlayKey key) {
    track(key, new Pending(overlay.removeWaypoint(key.id()), null));
  }

  private void track(OverlayKey key, Pending write) {
    pending.put(key, write);
    refusals.remove(key);
    var unused =
        write.written.whenComplete((done, refused) -> {
          if (refused != null) {
            // Must come first, or another thread could mistake the refusal for a removal.
            noteRefusal(key, stored(key), refused);
          }
          boolean wasLast = pending.remove(key, write);
          if (wasLast && refused == null && !Objects.equals(write.value, stored(key))) {
            overwritten.accept(key);
          }
        });
  }

  private void noteRefusal(OverlayKey key, Value.@Nullable Dictionary kept, Throwable cause) {
    if (kept == null) {
      refusals.add(key);
    }
    LOG.log(Level.WARNING, "{0} of a Raxol node is not shared: {1}", key, Causes.describe(cause));
  }
}

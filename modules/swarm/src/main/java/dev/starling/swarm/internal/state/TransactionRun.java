package dev.starling.swarm.internal.state;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.AtomicMessage.Step;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Transaction;
import dev.starling.swarm.internal.host.OwnerChanges;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects what one run of a transaction reads and writes. */
final class TransactionRun implements Transaction, OwnerChanges {
  /** For the present values of all keys, and again for the new ones. */
  static final long MAX_BYTES = 256 << 10;

  /** Gives the entry of a key as it was before this run, or throws to refuse that use of it. */
  interface Reads {
    Value.@Nullable Dictionary of(NamedCollection view, SharedKey place);
  }

  private final Reads reads;
  private final Map<OverlayKey, Step> parts = new LinkedHashMap<>();
  private long readBytes;
  private long writtenBytes;

  TransactionRun(Reads reads) {
    this.reads = reads;
  }

  /** Returns a part for each key, as they were used. Without writes, they confirm the reads. */
  List<Step> parts(boolean writes) {
    return parts.values().stream()
        .map(part -> writes ? part : Step.part(part.key(), part.read(), null))
        .toList();
  }

  @Override
  public <K, V> Optional<V> get(SharedMap<K, V> map, K key) {
    MapView<K, V> view = MapView.of(map);
    SharedKey place = view.calls.place(key);
    return valueOf(view, place, use(view.data, place));
  }

  @Override
  public <K, V> void put(SharedMap<K, V> map, K key, V value) {
    MapView<K, V> view = MapView.of(map);
    Step part = use(view.data, view.calls.place(key));
    set(part, view.calls.toStored(entryOf(part), Objects.requireNonNull(value, "value")));
  }

  @Override
  public <K, V> Optional<V> remove(SharedMap<K, V> map, K key) {
    MapView<K, V> view = MapView.of(map);
    SharedKey place = view.calls.place(key);
    Step part = use(view.data, place);
    Optional<V> old = valueOf(view, place, part);
    set(part, removal(part));
    return old;
  }

  @Override
  public <K, V> void dropOwner(SharedMap<K, V> map, K key) {
    MapView<K, V> view = MapView.of(map);
    Step part = use(view.data, view.calls.place(key));
    SharedEntry entry = entryOf(part);
    if (entry != null && entry.owner() != null) {
      set(part, new SharedEntry(entry.value(), entry.ttlMillis()).toStored());
    }
  }

  /** Same as {@link #get}, without a conversion. */
  Optional<Value> read(NamedCollection view, SharedKey place) {
    return Optional.ofNullable(entryOf(use(view, place))).map(SharedEntry::value);
  }

  /**
   * Same as {@link #put}, or as {@link #remove} if the value is null.
   *
   * @param ttlMillis see {@link NamedCollection#toStored}
   */
  void write(NamedCollection view, SharedKey place, @Nullable Value value, long ttlMillis) {
    Step part = use(view, place);
    set(part, value == null ? removal(part) : view.toStored(entryOf(part), value, ttlMillis, 0));
  }

  private static Value.@Nullable Dictionary removal(Step part) {
    return part.read() == null ? null : AtomicMessage.REMOVAL;
  }

  private Step use(NamedCollection view, SharedKey place) {
    OverlayKey key = place.toOverlayKey();
    Value.Dictionary read = reads.of(view, place);
    Step part = parts.get(key);
    if (part == null) {
      if (parts.size() == AtomicMessage.MAX_PARTS) {
        throw tooLarge(AtomicMessage.MAX_PARTS + " keys");
      }
      readBytes = within(readBytes + sizeOf(read), "present");
      part = Step.part(key, read, null);
      parts.put(key, part);
    }
    return part;
  }

  private void set(Step part, Value.@Nullable Dictionary value) {
    writtenBytes = within(writtenBytes + sizeOf(value) - sizeOf(part.value()), "new");
    parts.put(part.key(), Step.part(part.key(), part.read(), value));
  }

  private static long sizeOf(Value.@Nullable Dictionary stored) {
    SharedEntry entry = SharedEntry.of(stored);
    return entry == null ? 0 : OverlayLimits.size(entry.value());
  }

  private static long within(long bytes, String which) {
    if (bytes > MAX_BYTES) {
      throw tooLarge((MAX_BYTES >> 10) + " KiB in the " + which + " values of its keys");
    }
    return bytes;
  }

  private static OverlayException tooLarge(String limit) {
    return new OverlayException(
        OverlayException.Reason.TOO_LARGE, "a transaction has at most " + limit);
  }

  private static @Nullable SharedEntry entryOf(Step part) {
    return SharedEntry.of(part.value() == null ? part.read() : part.value());
  }

  private static <V> Optional<V> valueOf(MapView<?, V> view, SharedKey place, Step part) {
    SharedEntry entry = entryOf(part);
    return view.values.read(place.key(), entry == null ? null : entry.value());
  }
}

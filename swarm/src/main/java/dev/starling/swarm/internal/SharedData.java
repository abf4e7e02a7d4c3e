package dev.starling.swarm.internal;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedEntry;
import dev.starling.core.api.SharedKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.SwarmEvent.SharedChanged;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.SharedCounter;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import dev.starling.swarm.Subscription;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Creates the named maps, sets and counters of a node. */
public final class SharedData {
  private final SharedIndex index;
  private final EventHub events;
  private final OverlayWrites writes;

  /**
   * Creates a view of the core that {@code loop} runs.
   *
   * @param calls tracks writes until they are complete
   */
  public SharedData(CoreAccess loop, EventHub events, PendingCalls calls) {
    this.index = loop.shared();
    this.events = events;
    this.writes = new OverlayWrites(loop, calls);
  }

  public <K, V> SharedMap<K, V> map(String name, Class<K> keyType, Class<V> valueType) {
    SharedKey.checkName(name);
    return new MapView<>(name, keyType, valueType);
  }

  public <E> SharedSet<E> set(String name, Class<E> elementType) {
    SharedKey.checkName(name);
    return new SetView<>(name, elementType);
  }

  public SharedCounter counter(String name) {
    SharedKey.checkName(name);
    return new CounterView(name);
  }

  public SortedSet<String> names(SharedKind kind) {
    return new TreeSet<>(index.names(kind).keySet());
  }

  public Page<String> names(SharedKind kind, PageQuery query) {
    return Pages.of(index.names(kind), query, (name, present) -> name);
  }

  public int count(SharedKind kind) {
    return index.names(kind).size();
  }

  private CompletionStage<Void> put(SharedKey key, SharedEntry entry) {
    return writes.put(key.toOverlayKey(), entry.toStored());
  }

  private CompletionStage<Boolean> remove(SharedKey key) {
    OverlayKey place = key.toOverlayKey();
    return writes.write(
        0, (overlay, now, outcome) -> overlay.remove(now, place.kind(), place.id(), outcome));
  }

  private Subscription subscribe(
      SharedKind kind,
      String name,
      Consumer<SharedChanged> listener,
      Consumer<? super EventsMissed> missed) {
    return events.subscribe(
        event ->
            event instanceof SharedChanged change
                && change.kind() == kind
                && change.collection().equals(name),
        event -> {
          if (event instanceof SharedChanged change) {
            listener.accept(change);
          } else if (event instanceof EventsMissed gap) {
            missed.accept(gap);
          }
        });
  }

  /** Passes the key, without its prefix, and the value of each entry to {@code action}. */
  private void forEach(SharedKind kind, String name, BiConsumer<String, Value> action) {
    for (String key : index.keys(kind, name).keySet()) {
      Value value = index.get(kind, name, key);
      try {
        if (value != null) {
          action.accept(key, value);
        }
      } catch (ValueException e) {
        throw e.under(key).under(name);
      }
    }
  }

  private final class MapView<K, V> implements SharedMap<K, V> {
    private final String name;
    private final Class<K> keyType;
    private final Class<V> valueType;

    MapView(String name, Class<K> keyType, Class<V> valueType) {
      this.name = name;
      this.keyType = keyType;
      this.valueType = valueType;
    }

    @Override
    public String name() {
      return name;
    }

    private SharedKey place(K key) {
      return new SharedKey(SharedKind.MAP, name, SharedKey.textOf(key));
    }

    @Override
    public Optional<V> get(K key) {
      return Optional.ofNullable(index.get(SharedKind.MAP, name, SharedKey.textOf(key)))
          .map(value -> value.as(valueType));
    }

    @Override
    public Map<K, V> entries() {
      Map<K, V> entries = new LinkedHashMap<>();
      forEach(
          SharedKind.MAP,
          name,
          (key, value) -> entries.put(SharedKey.keyOf(key, keyType), value.as(valueType)));
      return Collections.unmodifiableMap(entries);
    }

    @Override
    public int size() {
      return index.keys(SharedKind.MAP, name).size();
    }

    @Override
    public Page<Map.Entry<K, V>> page(PageQuery query) {
      return Pages.of(
          index.keys(SharedKind.MAP, name),
          query,
          (key, present) -> {
            Value value = index.get(SharedKind.MAP, name, key);
            return value == null
                ? null
                : Map.entry(SharedKey.keyOf(key, keyType), value.as(valueType));
          });
    }

    @Override
    public CompletionStage<Void> put(K key, V value) {
      SharedKey place = place(key);
      return SharedData.this.put(place, new SharedEntry(toValue(place, value), 0));
    }

    @Override
    public CompletionStage<Void> put(K key, V value, Duration ttl) {
      SharedKey place = place(key);
      return SharedData.this.put(place, SharedEntry.expiring(toValue(place, value), ttl));
    }

    /** Keeps the fields that a newer version of the program has added. */
    private Value toValue(SharedKey place, V value) {
      return value instanceof Record record
              && !(value instanceof Value)
              && index.get(place.kind(), name, place.key()) instanceof Value.Dictionary present
          ? present.with(record)
          : Value.from(value);
    }

    @Override
    public CompletionStage<Boolean> remove(K key) {
      return SharedData.this.remove(place(key));
    }

    @Override
    public Subscription subscribe(
        Consumer<? super SharedMap.Change<K, V>> listener, Consumer<? super EventsMissed> missed) {
      return SharedData.this.subscribe(
          SharedKind.MAP,
          name,
          change ->
              listener.accept(
                  new SharedMap.Change<>(
                      SharedKey.keyOf(change.key(), keyType),
                      convert(change.before()),
                      convert(change.after()))),
          missed);
    }

    private @Nullable V convert(@Nullable Value value) {
      return value == null ? null : value.as(valueType);
    }
  }

  private final class SetView<E> implements SharedSet<E> {
    private final String name;
    private final Class<E> type;

    SetView(String name, Class<E> type) {
      this.name = name;
      this.type = type;
    }

    @Override
    public String name() {
      return name;
    }

    private SharedKey place(E element) {
      return new SharedKey(SharedKind.SET, name, SharedKey.textOf(element));
    }

    @Override
    public boolean contains(E element) {
      return index.get(SharedKind.SET, name, SharedKey.textOf(element)) != null;
    }

    @Override
    public Set<E> elements() {
      Set<E> elements = new LinkedHashSet<>();
      forEach(SharedKind.SET, name, (key, value) -> elements.add(SharedKey.keyOf(key, type)));
      return Collections.unmodifiableSet(elements);
    }

    @Override
    public int size() {
      return index.keys(SharedKind.SET, name).size();
    }

    @Override
    public Page<E> page(PageQuery query) {
      return Pages.of(
          index.keys(SharedKind.SET, name), query, (key, present) -> SharedKey.keyOf(key, type));
    }

    @Override
    public CompletionStage<Void> add(E element) {
      return put(place(element), new SharedEntry(Value.TRUE, 0));
    }

    @Override
    public CompletionStage<Void> add(E element, Duration ttl) {
      return put(place(element), SharedEntry.expiring(Value.TRUE, ttl));
    }

    @Override
    public CompletionStage<Boolean> remove(E element) {
      return SharedData.this.remove(place(element));
    }

    @Override
    public Subscription subscribe(
        Consumer<? super SharedSet.Change<E>> listener, Consumer<? super EventsMissed> missed) {
      return SharedData.this.subscribe(
          SharedKind.SET,
          name,
          change ->
              listener.accept(
                  new SharedSet.Change<>(
                      SharedKey.keyOf(change.key(), type), change.after() != null)),
          missed);
    }
  }

  private final class CounterView implements SharedCounter {
    private final String name;

    CounterView(String name) {
      this.name = name;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public long value() {
      return index.counterValue(name);
    }

    @Override
    public CompletionStage<Void> add(long amount) {
      return writes.write(
          0,
          (overlay, now, outcome) -> {
            overlay.count(now, name, amount, outcome);
            return null;
          });
    }

    @Override
    public Subscription subscribe(LongConsumer listener) {
      return SharedData.this.subscribe(
          SharedKind.COUNTER,
          name,
          change -> listener.accept(value()),
          missed -> listener.accept(value()));
    }
  }
}

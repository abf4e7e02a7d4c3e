package dev.starling.swarm.internal.state;

import dev.starling.core.api.Codec;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.atomic.client.AtomicCall.Mode;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.SharedCounter;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import dev.starling.swarm.Transaction;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.loop.CoreAccess;
import dev.starling.swarm.internal.loop.PendingCalls;
import dev.starling.swarm.internal.loop.SharedIndex;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Creates the named maps, sets and counters of a node. */
public final class SharedData {
  /** How long a write waits for other nodes unless the program says otherwise. */
  public static final Duration ACK_TIMEOUT = Duration.ofSeconds(10);

  /** How long an atomic call waits for its key unless the program says otherwise. */
  public static final Duration UPDATE_WAIT = Duration.ofSeconds(30);

  private static final Codec<Value> VALUES = Codec.of(Value.class);

  private final CoreAccess loop;
  private final SharedIndex index;
  private final EventHub events;
  private final Locks locks;
  private final OverlayWrites writes;

  /** For the calls that belong to no single map. */
  private final NamedCollection node;

  /**
   * Creates a view of the core that {@code loop} runs.
   *
   * @param calls tracks writes until they are complete
   */
  public SharedData(CoreAccess loop, EventHub events, PendingCalls calls, Locks locks) {
    this.loop = loop;
    this.index = loop.shared();
    this.events = events;
    this.locks = locks;
    this.writes = new OverlayWrites(loop, calls, locks, "a collection");
    this.node =
        new NamedCollection(
            SharedKind.MAP, "", loop, index, events, locks, writes.to("the shared maps"), null);
  }

  @SuppressWarnings("unchecked") // V is Value.
  public <K, V> SharedMap<K, V> map(String name, Class<K> keyType, Class<V> valueType) {
    Codec<V> codec = valueType == Value.class ? (Codec<V>) VALUES : Codec.of(valueType);
    return new MapView<>(collection(SharedKind.MAP, name), keyType, codec, true, 0);
  }

  /**
   * Returns the same map with other values.
   *
   * @throws UnsupportedOperationException if it is no map of a node
   */
  public static <K, V> SharedMap<K, V> withCodec(SharedMap<K, Value> map, Codec<V> codec) {
    if (map instanceof MapView<K, Value> view) {
      return view.withCodec(codec);
    }
    throw new UnsupportedOperationException(map.getClass().getName() + " has no codecs");
  }

  public <E> SharedSet<E> set(String name, Class<E> elementType) {
    return new SetView<>(collection(SharedKind.SET, name), elementType);
  }

  public SharedCounter counter(String name) {
    return new CounterView(collection(SharedKind.COUNTER, name));
  }

  private NamedCollection collection(SharedKind kind, String name) {
    SharedKey.checkName(name);
    OverlayWrites own = writes.to(NamedCollection.describe(kind, name));
    // Additions to a counter hide nothing.
    return new NamedCollection(
        kind,
        name,
        loop,
        index,
        events,
        locks,
        kind == SharedKind.COUNTER ? own.unguarded() : own,
        null);
  }

  /** Implements {@link dev.starling.swarm.Swarm#transact}. */
  public <R extends @Nullable Object> R transact(Duration wait, Function<Transaction, R> function) {
    return ResultCall.beginOn(new WaitingThread(), wait, transaction(function)).await();
  }

  public <R extends @Nullable Object> CompletionStage<R> transactAsync(
      Duration wait, Function<Transaction, R> function) {
    return ResultCall.begin(
        node, wait, Mode.USUAL, transaction(function), UnaryOperator.identity());
  }

  private <R extends @Nullable Object> BiFunction<Executor, Mode, ResultCall<R>> transaction(
      Function<Transaction, R> function) {
    Objects.requireNonNull(function, "function");
    Deciding.checkCall(index, KeyCall.NO_PLACE, CallKind.TRANSACTION);
    return (executor, mode) -> new LocalTransaction<>(node, executor, mode, function);
  }

  /** Implements {@link dev.starling.swarm.Swarm#sync}. */
  public void sync(Duration wait) {
    ResultCall.beginOn(new WaitingThread(), wait, syncCall()).await();
  }

  public CompletionStage<Void> syncAsync(Duration wait) {
    return ResultCall.<@Nullable Void>begin(
        node, wait, Mode.USUAL, syncCall(), UnaryOperator.identity());
  }

  private BiFunction<Executor, Mode, ResultCall<@Nullable Void>> syncCall() {
    Deciding.checkOutsideTransaction(index);
    return (executor, mode) -> new SyncCall(node, executor, mode);
  }

  /** Asks for the turn of a key, for a function that runs in another process. */
  public RemoteUpdate beginUpdate(String map, String key, RemoteUpdate.Options options) {
    return RemoteUpdate.begin(collection(SharedKind.MAP, map), key, options);
  }

  /** Creates a transaction whose function runs in another process. */
  public RemoteTransaction remoteTransaction(
      Collection<SharedKey> keys, RemoteUpdate.Options options) {
    Deciding.checkCall(index, KeyCall.NO_PLACE, CallKind.TRANSACTION);
    Map<SharedKey, NamedCollection> views = new LinkedHashMap<>();
    keys.forEach(key -> views.put(key, options.viewOf(collection(key.kind(), key.collection()))));
    return new RemoteTransaction(node, views, options);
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
}

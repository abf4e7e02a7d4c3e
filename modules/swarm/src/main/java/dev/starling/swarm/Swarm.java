package dev.starling.swarm;

import dev.starling.core.api.Codec;
import dev.starling.core.api.HeldLock;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Readiness;
import dev.starling.core.api.ShardGroup;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.StrategyStatus;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.swarm.internal.state.Pages;
import dev.starling.swarm.internal.state.SharedData;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node of a swarm, running in this process. The node and the objects that its methods return are
 * safe for use by multiple threads.
 *
 * <pre>{@code
 * try (Swarm swarm =
 *     Swarm.builder()
 *         .quorum(Quorum.majorityOf(3))
 *         .name("app@10.0.0.5")
 *         .discovery(Gossip.defaults())
 *         .start()) {
 *   SharedMap<String, Integer> stock = swarm.map("stock", String.class, Integer.class);
 *   stock.watch(change -> System.out.println(change.key() + ": " + change.after()));
 *   stock.update("bolts", old -> old.orElse(0) + 1);
 *   swarm.overlay().updateEntity("truck-7", Map.of("speed", 80));
 *   swarm.comms().send("ops@10.0.0.6", "on my way", Priority.HIGH);
 * }
 * }</pre>
 *
 * <p><b>Listeners</b> run on {@link SwarmBuilder#listenerExecutor}. Each listener receives events
 * in order, one at a time. If a listener throws, the exception is logged and counted, and the
 * listener receives the next event. A slow listener does not delay others. If more than 10,000
 * events wait for it, or they exceed its share of {@link SwarmBuilder#bufferMemory}, it loses
 * events and receives one {@link SwarmEvent.EventsMissed} in their place. The listener of a {@link
 * SharedMap#watch watch}, and a subscriber of shared data without a callback for such gaps, get the
 * latest values instead.
 *
 * <p><b>Completion stages</b> run dependent functions on the same executor, or on the calling
 * thread if the stage is already complete. User code never runs on the event loop of the node, so
 * it may block. With the default executor, functions of different stages may run concurrently and
 * in any order. Its threads have the context class loader of the node's start, and inherit no
 * thread-locals. While 64 of them are busy, further tasks run on virtual threads.
 *
 * <p><b>Calls</b> that read never wait, with one exception in {@link Outbox}. Those that return a
 * stage wait only if the thread writes or sends faster than the node or its disk can follow. These
 * wait for other nodes: taking, extending and closing a {@link NamedLock lock} in the forms without
 * a stage, {@link SharedMap#update update}, {@link Topic#subscribe}, {@link #awaitReady}, {@link
 * #awaitData}, {@link #leave} and {@link #close}.
 *
 * <p><b>Failures</b> of the swarm are a {@link dev.starling.core.api.StarlingException}. A refused
 * write is an {@link dev.starling.core.api.OverlayException}.
 *
 * <p>{@link #close} lets accepted atomic calls finish. Afterwards, pending and new asynchronous
 * requests fail with a {@link SwarmException}.
 */
public interface Swarm extends AutoCloseable {
  /** Returns a builder with default settings. */
  static SwarmBuilder builder() {
    return new SwarmBuilder();
  }

  /** Returns the name, incarnation and port of this node. */
  Self self();

  /** Returns the health of the other nodes, and the tags of all. */
  Monitor monitor();

  /**
   * Adds a tag to this node, or replaces its value. {@link Monitor#withTag} finds it here at once,
   * and on other nodes a moment later. Tags are not stored: they end with this process.
   *
   * @param key 1 to 255 bytes of UTF-8
   * @param value 0 to 1,024 bytes of UTF-8
   * @throws IllegalArgumentException if one of them is not usable, or the node would have more than
   *     64 tags or 32 KiB of them; nothing changes then
   * @throws SwarmException if the swarm is closed
   */
  void setTag(String key, String value);

  /**
   * Removes a tag of this node, if it has one with this key.
   *
   * @throws SwarmException if the swarm is closed
   */
  void removeTag(String key);

  /** Returns the elected commander and the role of each node. */
  Topology topology();

  /** Returns the replicated state: entities, waypoints and annotations. */
  Overlay overlay();

  /**
   * Returns a map that all nodes share. Nodes see the same map if they use the same name; it is
   * empty until somebody writes to it.
   *
   * @param name 1 to 64 bytes of UTF-8 without control characters. Maps, sets and counters have
   *     names of their own
   * @param keyType the type of its keys, see {@link SharedMap}
   * @param valueType the type of its values, see {@link dev.starling.core.api.Value}, which is the
   *     type for values of any shape
   * @throws dev.starling.core.api.OverlayException if {@code name} is not usable
   */
  <K, V> SharedMap<K, V> map(String name, Class<K> keyType, Class<V> valueType);

  /**
   * Same as {@link #map(String, Class, Class)} for values of a generic type, given by a {@link
   * dev.starling.core.api.TypeRef}, or of any class that a codec converts.
   */
  default <K, V> SharedMap<K, V> map(String name, Class<K> keyType, Codec<V> values) {
    return SharedData.withCodec(map(name, keyType, Value.class), values);
  }

  /** Same as {@link #transact(Duration, Function)} with a wait of 30 s. */
  default <R extends @Nullable Object> R transact(Function<Transaction, R> function) {
    return transact(SharedData.UPDATE_WAIT, function);
  }

  /**
   * Reads and writes keys of any maps as one atomic call, and returns the result of the function.
   * Blocks and fails as {@link SharedMap#update(Object, Duration, Function)} does.
   *
   * <pre>{@code
   * boolean paid = swarm.transact(tx -> {
   *   long has = tx.get(accounts, "ada").orElse(0L);
   *   if (has < 30) {
   *     return false;
   *   }
   *   tx.put(accounts, "ada", has - 30);
   *   tx.put(accounts, "bob", tx.get(accounts, "bob").orElse(0L) + 30);
   *   return true;
   * });
   * }</pre>
   *
   * <p>With voters, transactions and atomic calls take effect one at a time, each between its begin
   * and its end. A reader that has seen one key of a transaction sees the others, too, unless it is
   * on a restricted leaf that still compares its data or lags. A listener gets them key by key.
   *
   * @param wait begins after the first run, and limits the further ones and the confirmation
   * @param function runs on the calling thread, and <b>runs again</b> if one of its keys has
   *     changed. So act on its result, and not within it. Each run sees a state that has existed,
   *     or what unfinished transactions of this node make of one. Only a result or an exception
   *     whose reads are confirmed passes, and after an exception nothing is written. A run can end
   *     early by an {@link Error}, which it need not handle
   * @throws IllegalStateException if the function uses a map, set or counter of this node other
   *     than through its {@link Transaction}, or writes to the overlay
   */
  <R extends @Nullable Object> R transact(Duration wait, Function<Transaction, R> function);

  /** Same as {@link #transactAsync(Duration, Function)} with a wait of 30 s. */
  default <R extends @Nullable Object> CompletionStage<R> transactAsync(
      Function<Transaction, R> function) {
    return transactAsync(SharedData.UPDATE_WAIT, function);
  }

  /**
   * Same as {@link #transact(Duration, Function)} without blocking. The first run of the function
   * is on the calling thread, and further ones on the threads of listeners. The stage is like those
   * of {@link AsyncMap}, but calls that overlap take effect in any order.
   */
  <R extends @Nullable Object> CompletionStage<R> transactAsync(
      Duration wait, Function<Transaction, R> function);

  /** Same as {@link #sync(Duration)} with a wait of 30 s. */
  default void sync() {
    sync(SharedData.UPDATE_WAIT);
  }

  /**
   * Blocks until this node's copy has each atomic call and each write to a majority that had
   * succeeded before, on any node. Reads and listings then see them; listeners get them a little
   * later. Fails as {@link SharedMap#getLatest} does.
   */
  void sync(Duration wait);

  /** Same as {@link #syncAsync(Duration)} with a wait of 30 s. */
  default CompletionStage<Void> syncAsync() {
    return syncAsync(SharedData.UPDATE_WAIT);
  }

  /** Same as {@link #sync(Duration)} without blocking. */
  CompletionStage<Void> syncAsync(Duration wait);

  /** Returns a set that all nodes share. Its name and type are as for {@link #map}. */
  <E> SharedSet<E> set(String name, Class<E> elementType);

  /** Returns a counter that all nodes share. Its name is as for {@link #map}. */
  SharedCounter counter(String name);

  /** Returns the names of all maps, sets or counters that have an entry, sorted. */
  SortedSet<String> names(SharedKind kind);

  /** Returns some of these names. The time depends on the page, not on their number. */
  default Page<String> names(SharedKind kind, PageQuery query) {
    return Pages.ofAll(names(kind), name -> name, query);
  }

  /** Returns the number of maps, sets or counters that have an entry. Takes constant time. */
  default int count(SharedKind kind) {
    return names(kind).size();
  }

  /**
   * Returns the lock with this name. Takes nothing yet.
   *
   * @param name 1 to 128 bytes of UTF-8 without control characters
   * @throws IllegalArgumentException if {@code name} is not usable
   */
  NamedLock lock(String name);

  /**
   * Asks the commander for all locks of the swarm that are not free. A long list is read in pages,
   * so it may or may not have the locks that are taken or freed meanwhile.
   *
   * @return sorted by name; fails with a {@link dev.starling.core.api.LockException} as {@link
   *     NamedLock#tryAcquire} does
   */
  CompletionStage<List<HeldLock>> locks();

  /**
   * Returns a group of shards. This node takes part only once it calls {@link Shards#whileOwner}.
   *
   * @param name 1 to 128 bytes of UTF-8 without control characters. Groups and locks have names of
   *     their own
   * @param count 1 to 1,024, and the same on all nodes
   * @throws IllegalArgumentException if {@code name} or {@code count} is not usable
   */
  Shards shards(String name, int count);

  /**
   * Runs {@code task} on one of the nodes that call this method with the same name. Unlike {@link
   * Topology#whileCommander}, it does not matter which program the commander runs.
   *
   * <p>A singleton is the only shard of the group {@code name}, so all of {@link Shards#whileOwner}
   * applies. It stays on its node until that node leaves, dies or closes the subscription, or the
   * task keeps failing there.
   *
   * @param name as for {@link #shards}
   * @return ends the task on this node when closed, without waiting for it
   * @throws IllegalArgumentException if {@code name} is not usable
   * @throws IllegalStateException as {@link Shards#whileOwner} does
   */
  default Subscription singleton(String name, SingletonTask task) {
    Objects.requireNonNull(task, "task");
    return shards(name, 1).whileOwner((shard, term) -> task.run(term));
  }

  /**
   * Asks the commander for all groups of shards in which a node takes part.
   *
   * @return sorted by name; fails as {@link #locks} does
   */
  CompletionStage<List<ShardGroup>> shardGroups();

  /** Returns the message service, which sends and receives messages by priority. */
  Comms comms();

  /** Returns the messages that wait on this node's disk for their receivers. */
  Outbox outbox();

  /**
   * Returns the topic with this name. Sends nothing yet.
   *
   * @param name 1 to 64 bytes of UTF-8 without control characters
   * @param type the type of its values, as for {@link #map(String, Class, Class)}
   * @throws IllegalArgumentException if {@code name} is not usable
   */
  default <T> Topic<T> topic(String name, Class<T> type) {
    return topic(name, Codec.of(type));
  }

  /**
   * Same as {@link #topic(String, Class)} for values of a generic type, given by a {@link
   * dev.starling.core.api.TypeRef}, or of any class that a codec converts.
   */
  <T> Topic<T> topic(String name, Codec<T> values);

  /** Returns the topics that have a subscriber, each with the names of the subscribing nodes. */
  SortedMap<String, SortedSet<String>> topics();

  /**
   * Returns access to the processes of BEAM nodes.
   *
   * @throws UnsupportedOperationException if this node is simulated
   */
  Beam beam();

  /**
   * Connects to a node that discovery does not find. A leaf takes that node as a base. If this call
   * fails, it dials the node whenever it has no other base.
   *
   * @param node the full node name, {@code name@host}
   * @return completes when the node is connected and messages can be sent to it; fails with a
   *     {@link SwarmException} that gives the cause if it cannot be connected within 14 s
   * @throws IllegalArgumentException if {@code node} is not a valid node name
   */
  CompletionStage<Void> connect(String node);

  /** Calls {@code listener} for every event from now on, until the subscription is closed. */
  Subscription subscribe(Consumer<? super SwarmEvent> listener);

  /**
   * Lets other nodes call {@code module:function}, with any number of arguments, until the
   * subscription is closed. Other nodes cannot call any other code of this application.
   *
   * @throws IllegalStateException if the function is already exposed, or the module is {@code
   *     starling}
   */
  Subscription expose(String module, String function, RemoteFunction implementation);

  /**
   * Calls a function on a node, which may be this one, like Erlang's {@code erpc:call}. Connects to
   * the node first if necessary.
   *
   * <p>The other node creates atoms for {@code module} and {@code function} and never frees them:
   * do not build these names from user input.
   *
   * @param timeout how long to wait for the result, once connected
   * @return the result; fails with a {@link SwarmException} if the node cannot be connected, the
   *     function fails, or the timeout expires
   * @throws IllegalArgumentException if {@code node} is not a valid node name
   */
  CompletionStage<Value> call(
      String node, String module, String function, List<Value> arguments, Duration timeout);

  /**
   * Returns how long the event loop has made no progress because it is blocked, failing or has
   * ended; zero if it is healthy. Other nodes suspect this one after {@link
   * SwarmBuilder#suspectAfter}, 5 s by default; restart the process then.
   */
  Duration stalledFor();

  /**
   * Returns how many keys of a restricted leaf have a last write or removal that no base has
   * confirmed, including those that wait for room. A write counts once its stage is complete.
   * Messages in the {@link #outbox} do not count.
   *
   * <p>The number can be too high until a base answers: after a power cut, which can take the last
   * confirmations, and on a former full leaf, where all values that it has written count. Its
   * removals together count as one until it has compared its keys with a base.
   *
   * @return empty unless this node is a restricted leaf
   */
  OptionalLong unsentWrites();

  /** Returns the counters since the start, by metric name. */
  Map<String, Long> counters();

  /** Returns the current gauges, by metric name. */
  Map<String, Long> gauges();

  /**
   * Returns the current problems of this node and its connections, each with its cause, ordered by
   * kind and subject. Empty if there are none.
   */
  List<Problem> problems();

  /** Returns the state of each discovery strategy, in the order in which they were added. */
  List<StrategyStatus> strategies();

  /**
   * Returns whether this node has the data of the swarm, and can vote or take over a vote. Use it
   * for the readiness probe of an orchestrator. The first nodes of a new swarm are ready after
   * {@link SwarmBuilder#discoveryGrace}, even without a quorum.
   */
  Readiness readiness();

  /**
   * Waits until this node is {@linkplain #readiness ready}.
   *
   * @throws SwarmException if it is not ready in time, with what it waits for
   */
  default void awaitReady(Duration timeout) throws InterruptedException {
    long startNanos = System.nanoTime();
    for (Readiness now = readiness(); !now.isReady(); now = readiness()) {
      if (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(timeout) >= 0) {
        throw new SwarmException(
            self().name() + " is not ready: " + String.join("; ", now.waitingFor()));
      }
      Thread.sleep(10);
    }
  }

  /**
   * Waits until this node has the shared data and the tags that the other nodes had when it joined
   * them. Unlike {@link #awaitReady}, it needs no election. The first node of a swarm waits for
   * {@link SwarmBuilder#discoveryGrace}.
   *
   * <pre>{@code
   * prices = swarm.awaitData(Duration.ofMinutes(1)).map("prices", String.class, Long.class);
   * }</pre>
   *
   * @return this node
   * @throws SwarmException if the data have not arrived in time, or the thread is interrupted
   */
  default Swarm awaitData(Duration timeout) {
    try {
      awaitReady(timeout);
      return this;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SwarmException("interrupted while waiting for the shared data", e);
    }
  }

  /**
   * Same as {@link #close}, and returns what could not be handed over. If the node is being closed,
   * or is closed, waits for that result.
   */
  Handover leave();

  /**
   * Leaves the swarm: withdraws its tags, lets handlers, subscribers and functions finish what has
   * arrived, ends the tasks of {@link Topology#whileCommander}, hands the command, the vote and the
   * shared data over to nodes that stay, and closes all connections. Takes at most {@link
   * SwarmBuilder#leaveTimeout}, and logs what it could not hand over. An interrupt from before the
   * call does not shorten this. Closing twice has no effect.
   */
  @Override
  void close();
}

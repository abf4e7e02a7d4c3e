package dev.starling.testkit.support;

import dev.starling.core.api.Codec;
import dev.starling.core.api.HeldLock;
import dev.starling.core.api.Link;
import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.LinkTraffic;
import dev.starling.core.api.MessageCounts;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Readiness;
import dev.starling.core.api.Rtt;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.ShardGroup;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.StrategyStatus;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.swarm.Beam;
import dev.starling.swarm.Comms;
import dev.starling.swarm.Dispatch;
import dev.starling.swarm.Handover;
import dev.starling.swarm.Monitor;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.Outbox;
import dev.starling.swarm.RemoteFunction;
import dev.starling.swarm.Self;
import dev.starling.swarm.Shards;
import dev.starling.swarm.SharedCounter;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.TagUpdate;
import dev.starling.swarm.TaggedMember;
import dev.starling.swarm.Topic;
import dev.starling.swarm.Transaction;
import dev.starling.swarm.internal.host.WatchedSending;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A swarm whose state is set by the test. */
public final class FakeSwarm implements Swarm {
  public static final long INCARNATION = 1_763_823_456_789_012L;

  public volatile List<NodeHealth> nodes = List.of();
  public volatile Set<String> leaves = Set.of();
  public volatile Map<String, SortedSet<String>> topics = Map.of();

  /** The nodes whose functions were called. */
  public final List<String> callees = new CopyOnWriteArrayList<>();

  public volatile List<LinkTraffic> traffic = List.of();
  public volatile Map<String, Long> counters = Map.of();
  public volatile Map<String, Long> gauges = Map.of();
  public volatile List<Problem> problems = List.of();
  public volatile List<StrategyStatus> strategies = List.of();
  public volatile boolean closed;
  public volatile Duration stalledFor = Duration.ZERO;

  /** Outcome of messages to connected nodes. */
  public volatile SendOutcome outcome = SendOutcome.SENT;

  public final List<Value> sent = new CopyOnWriteArrayList<>();
  private final List<Priority> priorities = new CopyOnWriteArrayList<>();

  /** A simulated node that provides all that no test sets, such as maps, sets and counters. */
  private final Swarm shared = simulated();

  private final FakeTopology topology = new FakeTopology(shared.topology());
  private final FakeOverlay overlay = new FakeOverlay(this::emit, shared.overlay());
  private final List<Consumer<? super SwarmEvent>> listeners = new CopyOnWriteArrayList<>();

  /** Exposed functions, which all nodes have. */
  private final Map<String, RemoteFunction> functions = new ConcurrentHashMap<>();

  private final AtomicInteger messageHandlers = new AtomicInteger();

  /** A connection that is full, and overloaded. */
  public static LinkTraffic radio(String node) {
    return new LinkTraffic(node, 56_000, OptionalLong.of(60_000), 180_000_000, true);
  }

  /** A connection that has not been full. */
  public static LinkTraffic quiet(String node) {
    return new LinkTraffic(node, 2_400, OptionalLong.empty(), 0, false);
  }

  /** Returns a Starling node with two measured pings. */
  public static NodeHealth healthy(String name) {
    return new NodeHealth(
        name,
        PeerKind.STARLING,
        NodeStatus.HEALTHY,
        OptionalLong.of(9_007_199_254_740_993L),
        7,
        true,
        null,
        1_000,
        2_000,
        Rtt.of(1_500_000, 500_000),
        0.25);
  }

  /** Returns a BEAM node that has never answered. */
  public static NodeHealth silent(String name) {
    return new NodeHealth(
        name,
        PeerKind.BEAM,
        NodeStatus.SUSPECT,
        OptionalLong.empty(),
        7,
        false,
        "relay@h",
        1_000,
        1_000,
        Rtt.of(),
        1);
  }

  /**
   * Replaces the members by {@code b@h} and leaves from {@code truck1@fleet} on, which subscribe to
   * "news". Each 400th is down, and higher numbers have longer round trips.
   */
  public void setFleet(int vehicles) {
    SortedMap<String, NodeHealth> members = new TreeMap<>();
    for (int i = 1; i <= vehicles; i++) {
      String name = "truck" + i + "@fleet";
      boolean isUp = i % 400 != 0;
      members.put(
          name,
          new NodeHealth(
              name,
              PeerKind.STARLING,
              isUp ? NodeStatus.HEALTHY : NodeStatus.DOWN,
              OptionalLong.of(1),
              7,
              isUp,
              null,
              1_000,
              2_000,
              Rtt.of(10_000_000 + 1_000L * i),
              0));
    }
    leaves = Set.copyOf(members.keySet());
    topology.observers = leaves;
    topics = Map.of("news", new TreeSet<>(leaves));
    members.put("b@h", healthy("b@h"));
    nodes = List.copyOf(members.values());
    traffic = members.keySet().stream().map(FakeSwarm::quiet).toList();
  }

  /** Returns the priorities of {@link #sent}. */
  public List<String> sentPriorities() {
    return priorities.stream().map(priority -> priority.name().toLowerCase(Locale.ROOT)).toList();
  }

  /** Returns the number of subscriptions, including those for messages. */
  public int listeners() {
    return listeners.size();
  }

  /** Returns the number of handlers that acknowledge messages. */
  public int messageHandlers() {
    return messageHandlers.get();
  }

  public void emit(SwarmEvent event) {
    listeners.forEach(listener -> listener.accept(event));
  }

  @Override
  public Self self() {
    return new Self("app@127.0.0.1", "1.2.3", INCARNATION, 4_294_967_295L, false, 4_711, 5_000);
  }

  @Override
  public Monitor monitor() {
    return new Monitor() {
      @Override
      public Optional<NodeHealth> health(String node) {
        return nodes.stream().filter(health -> health.node().equals(node)).findFirst();
      }

      @Override
      public List<NodeHealth> healthy() {
        return nodes.stream().filter(node -> node.status() == NodeStatus.HEALTHY).toList();
      }

      @Override
      public List<NodeHealth> suspect() {
        return nodes.stream().filter(node -> node.status() == NodeStatus.SUSPECT).toList();
      }

      @Override
      public boolean isLeaf(String node) {
        return leaves.contains(node);
      }

      @Override
      public CompletionStage<Void> forget(String node) {
        return shared.monitor().forget(node);
      }

      @Override
      public Map<String, String> tags(String node) {
        return shared.monitor().tags(node);
      }

      @Override
      public List<TaggedMember> withTags(Predicate<Map<String, String>> filter) {
        return shared.monitor().withTags(filter);
      }

      @Override
      public Subscription watchTags(
          Predicate<Map<String, String>> filter, Consumer<? super TagUpdate> listener) {
        return shared.monitor().watchTags(filter, listener);
      }

      @Override
      public List<NodeHealth> all() {
        return nodes;
      }

      @Override
      public Subscription subscribe(Consumer<? super SwarmEvent> listener) {
        return FakeSwarm.this.subscribe(listener);
      }
    };
  }

  @Override
  public FakeTopology topology() {
    return topology;
  }

  @Override
  public SortedMap<String, SortedSet<String>> topics() {
    return new TreeMap<>(topics);
  }

  @Override
  public FakeOverlay overlay() {
    return overlay;
  }

  private static Swarm simulated() {
    VirtualSwarm swarm = new VirtualSwarm(1);
    swarm.add("app");
    swarm.start("app");
    return swarm.node("app");
  }

  @Override
  public <K, V> SharedMap<K, V> map(String name, Class<K> keyType, Class<V> valueType) {
    return shared.map(name, keyType, valueType);
  }

  @Override
  public <E> SharedSet<E> set(String name, Class<E> elementType) {
    return shared.set(name, elementType);
  }

  @Override
  public <R extends @Nullable Object> R transact(Duration wait, Function<Transaction, R> function) {
    return shared.transact(wait, function);
  }

  @Override
  public <R extends @Nullable Object> CompletionStage<R> transactAsync(
      Duration wait, Function<Transaction, R> function) {
    return shared.transactAsync(wait, function);
  }

  @Override
  public void sync(Duration wait) {
    shared.sync(wait);
  }

  @Override
  public CompletionStage<Void> syncAsync(Duration wait) {
    return shared.syncAsync(wait);
  }

  @Override
  public SharedCounter counter(String name) {
    return shared.counter(name);
  }

  @Override
  public SortedSet<String> names(SharedKind kind) {
    return shared.names(kind);
  }

  /** Has links to all nodes. Drops messages to nodes that are not connected. */
  @Override
  public Comms comms() {
    interface Watched extends Comms, WatchedSending {}
    return new Watched() {
      @Override
      public Dispatch send(
          String node,
          Value message,
          Priority priority,
          @Nullable Duration lifetime,
          Consumer<SendOutcome> watcher) {
        return send(node, message, priority);
      }

      @Override
      public Dispatch send(String node, Value message, Priority priority) {
        Optional<NodeHealth> to = monitor().health(node);
        SendOutcome outcome =
            to.isEmpty()
                ? SendOutcome.rejected(SendOutcome.Reason.UNKNOWN_NODE)
                : to.get().connected()
                    ? FakeSwarm.this.outcome
                    : SendOutcome.dropped(SendOutcome.Reason.NOT_CONNECTED);
        if (to.isPresent()) {
          sent.add(message);
          priorities.add(priority);
        }
        return new Dispatch(
            CompletableFuture.completedFuture(outcome), CompletableFuture.completedFuture(outcome));
      }

      @Override
      public Dispatch send(String node, Value message, Priority priority, Duration lifetime) {
        return send(node, message, priority);
      }

      @Override
      public LinkQuality quality(String node) {
        return links().stream()
            .filter(link -> link.node().equals(node))
            .map(Link::quality)
            .findFirst()
            .orElse(LinkQuality.DISCONNECTED);
      }

      @Override
      public List<Link> links() {
        return nodes.stream()
            .map(node ->
                new Link(
                    node.node(),
                    node.connected() ? LinkQuality.EXCELLENT : LinkQuality.DISCONNECTED,
                    node.rtt().isEmpty()
                        ? OptionalLong.empty()
                        : OptionalLong.of(node.rtt().p50Nanos()),
                    node.loss(),
                    node.via(),
                    3,
                    2,
                    1))
            .toList();
      }

      @Override
      public List<LinkTraffic> traffic() {
        return traffic;
      }

      @Override
      public MessageCounts counts(Priority priority) {
        return new MessageCounts(4, 3, 2, 1);
      }

      @Override
      public Subscription onMessage(Consumer<? super MessageReceived> handler) {
        Subscription events =
            FakeSwarm.this.subscribe(event -> {
              if (event instanceof MessageReceived message) {
                handler.accept(message);
              }
            });
        messageHandlers.incrementAndGet();
        return () -> {
          messageHandlers.decrementAndGet();
          events.close();
        };
      }
    };
  }

  @Override
  public Subscription subscribe(Consumer<? super SwarmEvent> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  @Override
  public CompletionStage<Void> connect(String node) {
    if (!node.contains("@")) {
      throw new IllegalArgumentException(node + " is no node name");
    }
    return node.startsWith("gone@")
        ? CompletableFuture.failedFuture(new SwarmException("no answer from " + node))
        : CompletableFuture.completedFuture(null);
  }

  @Override
  public Subscription expose(String module, String function, RemoteFunction implementation) {
    functions.put(module + ":" + function, implementation);
    return () -> functions.remove(module + ":" + function);
  }

  @Override
  public CompletionStage<Value> call(
      String node, String module, String function, List<Value> arguments, Duration timeout) {
    callees.add(node);
    RemoteFunction called = functions.get(module + ":" + function);
    return called == null
        ? CompletableFuture.failedFuture(new SwarmException("no such function"))
        : called.call(node, arguments);
  }

  @Override
  public Duration stalledFor() {
    return stalledFor;
  }

  @Override
  public Map<String, Long> gauges() {
    return gauges;
  }

  @Override
  public List<Problem> problems() {
    return problems;
  }

  @Override
  public List<StrategyStatus> strategies() {
    return strategies;
  }

  @Override
  public Map<String, Long> counters() {
    return counters;
  }

  @Override
  public void setTag(String key, String value) {
    shared.setTag(key, value);
  }

  @Override
  public void removeTag(String key) {
    shared.removeTag(key);
  }

  @Override
  public NamedLock lock(String name) {
    return shared.lock(name);
  }

  @Override
  public CompletionStage<List<HeldLock>> locks() {
    return shared.locks();
  }

  @Override
  public Shards shards(String name, int count) {
    return shared.shards(name, count);
  }

  @Override
  public CompletionStage<List<ShardGroup>> shardGroups() {
    return shared.shardGroups();
  }

  @Override
  public Outbox outbox() {
    return shared.outbox();
  }

  @Override
  public <T> Topic<T> topic(String name, Codec<T> values) {
    return shared.topic(name, values);
  }

  @Override
  public Beam beam() {
    return shared.beam();
  }

  @Override
  public OptionalLong unsentWrites() {
    return OptionalLong.empty();
  }

  @Override
  public Readiness readiness() {
    return Readiness.READY;
  }

  @Override
  public Handover leave() {
    close();
    return Handover.COMPLETE;
  }

  @Override
  public void close() {
    closed = true;
  }
}

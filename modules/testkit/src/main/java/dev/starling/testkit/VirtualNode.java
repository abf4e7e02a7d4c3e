package dev.starling.testkit;

import dev.starling.core.api.Codec;
import dev.starling.core.api.HeldLock;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Readiness;
import dev.starling.core.api.ShardGroup;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.StrategyStatus;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.message.LabelKind;
import dev.starling.swarm.Beam;
import dev.starling.swarm.Comms;
import dev.starling.swarm.Handover;
import dev.starling.swarm.Monitor;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.Outbox;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.RemoteFunction;
import dev.starling.swarm.Self;
import dev.starling.swarm.Shards;
import dev.starling.swarm.SharedCounter;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.Topic;
import dev.starling.swarm.Topology;
import dev.starling.swarm.Transaction;
import dev.starling.swarm.internal.StartWatch;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.label.MonitorView;
import dev.starling.swarm.internal.label.Tags;
import dev.starling.swarm.internal.leader.TopologyView;
import dev.starling.swarm.internal.loop.CoreChanges;
import dev.starling.swarm.internal.loop.PendingCalls;
import dev.starling.swarm.internal.messaging.CommsView;
import dev.starling.swarm.internal.state.OverlayView;
import dev.starling.swarm.internal.state.SharedData;
import dev.starling.testkit.world.Shutdown;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link VirtualSwarm}, for code that takes a {@link Swarm}.
 *
 * <p>Listeners, message handlers, exposed functions, and functions that depend on completion stages
 * run synchronously, within {@link VirtualSwarm#advance} or within the call that causes them. A
 * call on a suspended node completes when the node resumes; on a node that has ended it fails.
 * There are no discovery strategies, counters and gauges.
 *
 * <p>Each method uses the process that runs when it is called, and throws an {@link
 * IllegalStateException} if none does. What it returns belongs to this process, also after a
 * restart of the node.
 */
public final class VirtualNode implements Swarm {
  private final World world;
  private final EventHubs hubs;
  private final String name;

  VirtualNode(World world, EventHubs hubs, String name) {
    this.world = world;
    this.hubs = hubs;
    this.name = name;
  }

  public String name() {
    return name;
  }

  /** Returns whether its process has started and not ended. A suspended process counts as alive. */
  public boolean isAlive() {
    return world.process(name) != null;
  }

  /** Returns the incarnation of the running process, in microseconds since the epoch. */
  public long incarnation() {
    return process().core().incarnation();
  }

  @Override
  public Self self() {
    SimulatedProcess process = process();
    long incarnation = process.core().incarnation();
    return new Self(
        name,
        SimulatedProcess.VERSION,
        incarnation,
        process.creation(),
        !process.isVisible(),
        0,
        incarnation / 1_000);
  }

  @Override
  public Monitor monitor() {
    SimulatedProcess process = process();
    return new MonitorView(
        () -> process.core().monitor().members().snapshot(process.now()),
        process.core().peers()::isLeaf,
        hubs.of(process),
        new Tags(hubs.labelsOf(process), hubs.of(process)),
        new CoreChanges(new ProcessAccess(process, hubs), calls()));
  }

  /**
   * Returns the shared state. A write is complete when the call returns, unless it waits for other
   * nodes: then it completes within {@link VirtualSwarm#advance}.
   */
  @Override
  public Overlay overlay() {
    SimulatedProcess process = process();
    return new OverlayView(
        new ProcessAccess(process, hubs),
        hubs.of(process),
        hubs.writesOf(process),
        hubs.locksOf(process));
  }

  @Override
  public <K, V> SharedMap<K, V> map(String name, Class<K> keyType, Class<V> valueType) {
    return shared().map(name, keyType, valueType);
  }

  @Override
  public <E> SharedSet<E> set(String name, Class<E> elementType) {
    return shared().set(name, elementType);
  }

  @Override
  public <R extends @Nullable Object> R transact(Duration wait, Function<Transaction, R> function) {
    return shared().transact(wait, function);
  }

  @Override
  public <R extends @Nullable Object> CompletionStage<R> transactAsync(
      Duration wait, Function<Transaction, R> function) {
    return shared().transactAsync(wait, function);
  }

  @Override
  public void sync(Duration wait) {
    shared().sync(wait);
  }

  @Override
  public CompletionStage<Void> syncAsync(Duration wait) {
    return shared().syncAsync(wait);
  }

  @Override
  public SharedCounter counter(String name) {
    return shared().counter(name);
  }

  @Override
  public SortedSet<String> names(SharedKind kind) {
    return shared().names(kind);
  }

  @Override
  public Page<String> names(SharedKind kind, PageQuery query) {
    return shared().names(kind, query);
  }

  @Override
  public int count(SharedKind kind) {
    return shared().count(kind);
  }

  /** Methods of the lock and its leases that block advance the virtual time of the whole swarm. */
  @Override
  public NamedLock lock(String name) {
    return hubs.locksOf(process()).lock(name);
  }

  /** Completes within {@link VirtualSwarm#advance}. */
  @Override
  public CompletionStage<List<HeldLock>> locks() {
    return hubs.locksOf(process()).list();
  }

  /** Tasks run as those of {@link #topology} do, and requests complete within {@code advance}. */
  @Override
  public Shards shards(String name, int count) {
    return hubs.shardsOf(process()).group(name, count);
  }

  /** Completes within {@link VirtualSwarm#advance}. */
  @Override
  public CompletionStage<List<ShardGroup>> shardGroups() {
    return hubs.shardsOf(process()).list();
  }

  private SharedData shared() {
    return shared(hubs.of(process()));
  }

  /** Returns the collections for listeners that run on another executor. */
  SharedData shared(EventHub events) {
    SimulatedProcess process = process();
    return new SharedData(
        new ProcessAccess(process, hubs), events, hubs.writesOf(process), hubs.locksOf(process));
  }

  /**
   * Returns the commander and the roles. A change is complete when the call returns. Tasks of
   * {@link Topology#whileCommander} run within {@code advance}, which waits until they return or
   * call {@link dev.starling.swarm.CommanderTerm#sleep}. It throws an {@link AssertionError} if a
   * task waits in real time instead, or loops without a pause.
   */
  @Override
  public Topology topology() {
    SimulatedProcess process = process();
    return new TopologyView(
        name,
        new ProcessAccess(process, hubs),
        () -> process.now().nanos(),
        hubs.of(process),
        calls(),
        hubs.tasksOf(process));
  }

  /**
   * Returns the messages to and from other nodes. Handlers take up to 2 ms of virtual time for each
   * message.
   */
  @Override
  public Comms comms() {
    SimulatedProcess process = process();
    return new CommsView(new ProcessAccess(process, hubs), name, hubs.inboxOf(process), calls());
  }

  /**
   * Sending needs a node that is {@linkplain VirtualSwarm#configure configured} with a data
   * directory.
   */
  @Override
  public Outbox outbox() {
    return hubs.outboxOf(process());
  }

  /** Throws, because a simulated swarm has no BEAM nodes. */
  @Override
  public Beam beam() {
    throw new UnsupportedOperationException("a simulated node reaches no BEAM node");
  }

  @Override
  public void setTag(String key, String value) {
    hubs.labelsOf(process()).set(LabelKind.TAG, key, value);
  }

  @Override
  public void removeTag(String key) {
    hubs.labelsOf(process()).remove(LabelKind.TAG, key);
  }

  /** {@link Topic#subscribe} advances the virtual time of the whole swarm while it waits. */
  @Override
  public <T> Topic<T> topic(String name, Codec<T> values) {
    return hubs.topicsOf(process()).topic(name, values);
  }

  @Override
  public SortedMap<String, SortedSet<String>> topics() {
    return hubs.topicsOf(process()).list();
  }

  @Override
  public CompletionStage<Void> connect(String node) {
    return hubs.callsOf(process()).connect(node, true);
  }

  @Override
  public Subscription subscribe(Consumer<? super SwarmEvent> listener) {
    return hubs.of(process()).subscribe(listener);
  }

  @Override
  public Subscription expose(String module, String function, RemoteFunction implementation) {
    return hubs.callsOf(process()).expose(module, function, implementation);
  }

  @Override
  public CompletionStage<Value> call(
      String node, String module, String function, List<Value> arguments, Duration timeout) {
    return hubs.callsOf(process()).call(node, module + ":" + function, arguments, timeout);
  }

  @Override
  public Duration stalledFor() {
    return Duration.ZERO;
  }

  @Override
  public Map<String, Long> counters() {
    return Map.of();
  }

  @Override
  public Map<String, Long> gauges() {
    return Map.of();
  }

  @Override
  public OptionalLong unsentWrites() {
    return process().core().unsentWrites();
  }

  @Override
  public List<Problem> problems() {
    return process().core().problems().all();
  }

  @Override
  public List<StrategyStatus> strategies() {
    return List.of();
  }

  @Override
  public Readiness readiness() {
    SimulatedProcess process = process();
    return process.core().lifecycle().readiness(process.now());
  }

  /** Advances the virtual time of the whole swarm until this node is ready. */
  @Override
  public void awaitReady(Duration timeout) {
    if (!world.advanceUntil(() -> readiness().isReady(), timeout)) {
      throw new SwarmException(
          name + " is not ready: " + String.join("; ", readiness().waitingFor()));
    }
  }

  /** Advances the virtual time of the whole swarm until this node has the data. */
  @Override
  public Swarm awaitData(Duration timeout) {
    if (!world.advanceUntil(() -> process().core().lifecycle().knowsSwarm(), timeout)) {
      throw new SwarmException(
          name + " lacks the shared data: " + String.join("; ", readiness().waitingFor()));
    }
    return this;
  }

  /**
   * Hands over and ends, and advances the virtual time of the whole swarm meanwhile. Called by a
   * listener or task, or on a suspended node, it only begins the handover.
   */
  @Override
  public Handover leave() {
    SimulatedProcess process = world.process(name);
    if (process == null) {
      return Handover.COMPLETE;
    }
    hubs.locksOf(process).giveUpOwn();
    Shutdown shutdown =
        new Shutdown(
            process,
            hubs.tasksOf(process)::end,
            hubs.tasksOf(process)::runsElsewhere,
            hubs.writesOf(process)::refuseNew,
            () ->
                process.isEverythingStored() && hubs.outboxOf(process).awaitStored(Duration.ZERO));
    while (!shutdown.isOver()
        && !process.isPaused()
        && !process.isHandling()
        && !world.eventQueue().isRunning()) {
      world.advance(Duration.ofMillis(1));
    }
    return new Handover(shutdown.missed());
  }

  /**
   * Shuts the node down cleanly. Has no effect if it does not run. On a configured node, and with
   * voters, open leases or shards this is {@link #leave}; otherwise it takes no virtual time.
   */
  @Override
  public void close() {
    SimulatedProcess process = world.process(name);
    if (process != null
        && !process.isPaused()
        && (process.isConfigured()
            || !process.core().topology().voterNames().isEmpty()
            || !process.core().locks().isIdle()
            || !process.core().atomics().isIdle())) {
      leave();
    } else if (process != null) {
      hubs.tasksOf(process).end();
      world.leave(name);
    }
  }

  /** Waits in virtual time for what {@link dev.starling.swarm.SwarmBuilder#start} waits for. */
  void finishStart() {
    SimulatedProcess process = world.process(name);
    if (process == null || process.config().leaf()) {
      return;
    }
    StartWatch watch = new StartWatch();
    while (!world.advanceUntil(
        () -> process.isDead() || process.isPaused() || process.core().lifecycle().knowsSwarm(),
        StartWatch.INTERVAL)) {
      if (process.core().lifecycle().awaitsSwarm()
          && process.core().topology().participation(process.now()).hasSearched()) {
        return; // It would wait for ever, and only the test can bring its swarm.
      }
      String why = watch.failure(process.core(), process.now(), process.unfinishedStateBytes());
      if (why != null) {
        close();
        throw new SwarmException("cannot start " + name + ": " + why);
      }
    }
  }

  private PendingCalls calls() {
    return new PendingCalls(
        () -> new SwarmException(name + " has ended"), hubs.writesOf(process()).callbacks());
  }

  private SimulatedProcess process() {
    SimulatedProcess process = world.process(name);
    if (process == null) {
      throw new IllegalStateException(name + " does not run; start it first");
    }
    return process;
  }
}

package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.overlay.AckCallback;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.overlay.counter.CounterShare;
import dev.starling.core.port.Now;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A simulated swarm, and the calls of a program that shares data in it. */
final class DataWorld {
  static final Duration PATIENCE = Duration.ofMinutes(2);

  static final Duration FORGET_AFTER = Duration.ofMinutes(1);

  /** Within this time, a node is down and forgotten, and its shares are packed. */
  static final Duration PACKED = Duration.ofMinutes(4);

  /** The result of a write that waits for other nodes. */
  static final class Outcome implements AckCallback {
    boolean acknowledged;
    @Nullable String unknown;

    @Override
    public void acknowledged() {
      acknowledged = true;
    }

    @Override
    public void unknown(OutcomeUnknownException why) {
      unknown = why.getMessage();
    }

    boolean isDone() {
      return acknowledged || unknown != null;
    }
  }

  /** Adds up the events of the counters of a process, as a node does for its readers. */
  private static final class Totals implements Observer {
    private final Map<SharedKey, Long> totals;

    Totals(SimulatedProcess process, Map<String, Totals> byNode) {
      totals = new HashMap<>(CounterShare.totalsIn(process.core().overlay().snapshot().store()));
      byNode.put(process.host(), this);
    }

    @Override
    public void eventEmitted(SwarmEvent event) {
      if (event instanceof SwarmEvent.SharedChanged change && change.kind() == SharedKind.COUNTER) {
        Value after = change.after();
        totals.compute(
            new SharedKey(change.kind(), change.collection(), change.key()),
            (key, before) -> after == null ? null : after.as(Long.class));
      }
    }
  }

  final World world;
  private final long seed;
  private final Map<String, Totals> reported = new HashMap<>();

  DataWorld(long seed, OverlayConfig overlay, Quorum quorum, boolean disks) {
    this.seed = seed;
    world =
        new World(
            new WorldSettings(
                seed,
                true,
                false,
                overlay,
                TopologyConfig.DEFAULT.withQuorum(quorum),
                false,
                disks,
                List.of(process -> new Totals(process, reported))));
    world.setStaticHosts(List.of());
  }

  DataWorld(long seed) {
    this(seed, OverlayConfig.DEFAULT, Quorum.ONE, false);
  }

  /** Starts a node that is told the names of all running ones. */
  void start(String node) {
    world.add(node);
    world.start(node);
    introduce(node);
  }

  void introduce(String node) {
    for (String other : running()) {
      if (!other.equals(node)) {
        input(node, (core, now) -> core.connector().handleRequested(now, world.nodeOn(other)));
      }
    }
  }

  /** Starts nodes, and waits until each has the data of all running ones. */
  void join(String... nodes) {
    for (String node : nodes) {
      start(node);
    }
    awaitMesh();
  }

  void awaitMesh() {
    await(
        "a full mesh",
        () ->
            running().stream()
                .allMatch(a ->
                    running().stream()
                        .allMatch(b -> a.equals(b) || overlay(a).hasDataOf(world.nodeOn(b)))));
  }

  /** Hands the data over to any member, and leaves. */
  void leave(String node) {
    input(node, (core, now) -> core.overlay().markForHandover(now));
    await(
        "the handover of " + node, () -> running().stream().anyMatch(overlay(node)::isDataHeldBy));
    world.leave(node);
  }

  List<String> running() {
    return world.nodes().stream().filter(node -> world.process(node) != null).toList();
  }

  void await(String what, BooleanSupplier condition) {
    assertTrue(world.advanceUntil(condition, PATIENCE), "seed " + seed + ": " + what);
  }

  void awaitEqual() {
    await("equal stores", () -> running().stream().map(this::store).distinct().count() == 1);
  }

  void input(String node, BiConsumer<SwarmCore, Now> action) {
    world.requireProcess(node).input(CoreInput.of(CoreInput.Kind.WRITE, node), action);
  }

  TacticalOverlay overlay(String node) {
    return world.requireProcess(node).core().overlay();
  }

  CausalStore<OverlayKey, Value.Dictionary> store(String node) {
    return overlay(node).snapshot().store();
  }

  void put(String node, String id) {
    input(
        node, (core, now) -> core.overlay().put(now, OverlayKind.ENTITY, id, Value.map(Map.of())));
  }

  Outcome put(String node, String id, Ack ack, Duration timeout) {
    Outcome outcome = new Outcome();
    input(
        node,
        (core, now) -> {
          core.overlay().put(now, OverlayKind.ENTITY, id, Value.map(Map.of()));
          core.overlay().awaitAck(now, ack, timeout, outcome);
        });
    return outcome;
  }

  boolean has(String node, String id) {
    return overlay(node).snapshot().entity(id) != null;
  }

  void count(String node, String counter, long amount) {
    input(node, (core, now) -> core.overlay().count(now, counter, amount, WriteCallback.IGNORED));
  }

  long value(String node, String counter) {
    Map<SharedKey, Long> totals = CounterShare.totalsIn(store(node));
    assertEquals(totals, reported.get(node).totals, "the events on " + node);
    return totals.entrySet().stream()
        .filter(total -> total.getKey().collection().equals(counter))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /** Returns the number of entries, without the pages of departed processes. */
  int entries(String node) {
    int[] entries = {0};
    store(node).forEach(write -> entries[0] += rowBytes(write.value()) == 0 ? 1 : 0);
    return entries[0];
  }

  /** Returns the bytes of all rows in the pages of departed processes. */
  long rowBytes(String node) {
    return store(node).range(0, Integer.MAX_VALUE).stream()
        .mapToLong(write -> rowBytes(write.value()))
        .sum();
  }

  private static int rowBytes(Value.Dictionary stored) {
    return stored.entries().get(Value.of("rows")) instanceof Value.Bytes rows ? rows.length() : 0;
  }

  void restore(String node, CausalStore<OverlayKey, Value.Dictionary> backup) {
    input(node, (core, now) -> core.overlay().merge(now, backup, WriteCallback.IGNORED));
  }

  /** Cuts all links between these nodes and the others. */
  void isolate(Collection<String> side) {
    for (String other : running()) {
      if (!side.contains(other)) {
        side.forEach(node -> world.cut(node, other));
      }
    }
  }

  /** Heals all links, and connects nodes that have forgotten each other. */
  void reunite() {
    heal();
    running().forEach(this::introduce);
    awaitMesh();
  }

  void heal() {
    running().forEach(a -> running().forEach(b -> world.heal(a, b)));
  }
}

package dev.starling.testkit.support;

import static dev.starling.testkit.Internals.worldOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.HostClock;
import dev.starling.testkit.world.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Bases and vehicles with disks, and the true time. No node runs at first. */
public final class ClockFleet {
  public final VirtualSwarm swarm;
  public final World world;

  /** The true time at which each message was first handled. */
  public final Map<String, Long> handledMillis = new LinkedHashMap<>();

  private final List<String> bases;
  private long skippedMillis;

  public ClockFleet(long seed, List<String> bases, List<String> vehicles) {
    this.swarm = new VirtualSwarm(seed, false, Quorum.ONE);
    this.world = worldOf(swarm);
    this.bases = bases;
    bases.forEach(node -> add(node, false));
    vehicles.forEach(node -> add(node, true));
  }

  private void add(String node, boolean leaf) {
    Map<String, String> hosts = Map.of("hosts", String.join(",", bases));
    swarm.add(node);
    swarm.configure(
        node, it -> it.leaf(leaf).dataDirectory(Path.of("data")).discovery("epmd", hosts));
  }

  public long trueMillis() {
    return HostClock.EPOCH_MILLIS + world.nowNanos() / 1_000_000 + skippedMillis;
  }

  public void setClock(String node, long millis) {
    world.clockOf(node).step(millis - world.clockOf(node).millis());
  }

  public void start(String... nodes) {
    for (String node : nodes) {
      swarm.start(node);
      swarm
          .node(node)
          .comms()
          .onMessage(it -> handledMillis.putIfAbsent(it.body().as(String.class), trueMillis()));
    }
  }

  public void cutOff(String node) {
    bases.stream().filter(base -> !base.equals(node)).forEach(base -> swarm.cut(base, node));
  }

  /** Unlike {@link VirtualSwarm#healAll}, this leaves the clocks wrong. */
  public void healLinks() {
    for (String node : swarm.nodes()) {
      bases.stream().filter(base -> !base.equals(node)).forEach(base -> swarm.heal(base, node));
    }
  }

  /** Cuts the power of all nodes, and lets time pass. */
  public void park(Duration duration) {
    swarm.nodes().forEach(world::cutPower);
    world.skip(duration);
    skippedMillis += duration.toMillis();
  }

  public void pass(long seconds) {
    swarm.advance(Duration.ofSeconds(seconds));
  }

  public void send(String from, String to, String text, Duration lifetime) {
    await(swarm.node(from).outbox().send(to, Value.of(text), lifetime));
  }

  public SharedMap<String, String> map(String node) {
    return swarm.node(node).map("m", String.class, String.class);
  }

  public void await(CompletionStage<?> stage) {
    assertTrue(swarm.advanceUntil(stage.toCompletableFuture()::isDone, Duration.ofMinutes(1)));
    stage.toCompletableFuture().join();
  }

  public boolean tellsUnknownAge(String node) {
    return swarm.node(node).problems().stream()
        .anyMatch(it -> it.code().equals("outbox-age-unknown"));
  }
}

package dev.starling.testkit.world;

import java.time.Duration;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The gossip heartbeats, through which the nodes of a {@link World} discover each other. */
final class Heartbeats {
  private static final Duration SIGHTING_HOLDS = Duration.ofSeconds(30);

  /** Maximum time between two heartbeats of a node. */
  private static final long MAX_PAUSE_NANOS = 5_000_000_000L;

  private final World world;
  private final SplittableRandom random;
  private Datagrams datagrams = Datagrams.GOOD;

  Heartbeats(World world, SplittableRandom random) {
    this.world = world;
    this.random = random;
  }

  /** Sets the loss, duplication and delay of heartbeats. */
  void setDatagrams(Datagrams datagrams) {
    this.datagrams = datagrams;
  }

  /** Sends a heartbeat of a process to all nodes, and further ones until the process ends. */
  void sendFrom(SimulatedProcess process) {
    if (process.isDead() || process.core.peers().isLeaf()) {
      return;
    }
    if (!process.isPaused()) {
      for (String other : world.nodes()) {
        Routers routers = world.network().routers;
        if (!world.network().wire(process.host, other).isCut()
            && !routers.hasNat(process.host)
            && !routers.hasNat(other)) {
          datagram(other, process.node);
        }
      }
    }
    world.eventQueue().after(random.nextLong(MAX_PAUSE_NANOS), () -> sendFrom(process));
  }

  private void datagram(String to, String from) {
    int copies =
        datagrams.duplication() > 0 && random.nextDouble() < datagrams.duplication() ? 2 : 1;
    for (int copy = 0; copy < copies; copy++) {
      if (datagrams.loss() == 0 || random.nextDouble() >= datagrams.loss()) {
        world
            .eventQueue()
            .after(
                random.nextLong(datagrams.maxDelayNanos()), () -> sight(world.process(to), from));
      }
    }
  }

  private static void sight(@Nullable SimulatedProcess listener, String node) {
    if (listener != null && listener.hearsGossip()) {
      listener.input(
          CoreInput.of(CoreInput.Kind.SIGHTED, node),
          (core, now) -> {
            core.connector().handleDiscovered(now, "gossip", 256, node, SIGHTING_HOLDS);
            core.connector().handleHeard(now, node);
          });
    }
  }
}

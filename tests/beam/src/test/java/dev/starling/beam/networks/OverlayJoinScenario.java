package dev.starling.beam.networks;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Lan;
import dev.starling.beam.support.OverlayProcess;
import dev.starling.beam.support.OverlaySwarm;
import dev.starling.beam.support.Results;
import java.util.List;

/**
 * Tests nodes that need a full snapshot: a new one, and one that was disconnected for more changes
 * than the others keep. The second one must also apply the removals that it missed.
 */
final class OverlayJoinScenario {
  private static final int ENTITIES = 10_000;

  /** Writes all entities this often, which exceeds the 65,536 changes that a node keeps. */
  private static final int ROUNDS = 7;

  private OverlaySwarm swarm = new OverlaySwarm();

  private OverlayJoinScenario() {}

  public static void main(String[] args) throws Exception {
    OverlayJoinScenario scenario = new OverlayJoinScenario();
    try (Lan lan = new Lan()) {
      scenario.run(lan);
    } finally {
      scenario.swarm.close();
    }
  }

  private void run(Lan lan) throws Exception {
    List<Lan.Host> hosts = List.of(lan.addHost(), lan.addHost(), lan.addHost());
    swarm = OverlaySwarm.onHosts(hosts, OverlayProcess.Times.SHORT);
    swarm.connectAll();
    OverlayProcess a = swarm.node(0);
    OverlayProcess b = swarm.node(1);
    OverlayProcess away = swarm.node(2);
    a.act("fill e " + ENTITIES + " first");
    b.act("put removed-meanwhile old");
    b.act("put updated-by-the-one-away old");
    b.act("put removed-by-the-one-away old");
    swarm.awaitEqual();
    join(lan, "time until a new node has 10,000 entities, received as changes");

    cutOff(lan, hosts, true);
    a.act("remove removed-meanwhile");
    for (int round = 1; round <= ROUNDS; round++) {
      a.act("fill e " + ENTITIES + " round" + round);
    }
    away.act("put updated-by-the-one-away new");
    away.act("remove removed-by-the-one-away");
    away.act("put added-by-the-one-away new");
    OverlaySwarm.awaitEqual(List.of(a, b));
    if (away.ask("get removed-meanwhile").equals("absent")) {
      throw new AssertionError("the disconnected node received the removal");
    }
    long startNanos = System.nanoTime();
    cutOff(lan, hosts, false);
    swarm.awaitEqual();
    record(
        "time until a node that missed " + ROUNDS * ENTITIES + " changes and a removal has all",
        startNanos);
    for (OverlayProcess node : List.of(a, b, away)) {
      assertText(node, "removed-meanwhile", "absent");
      assertText(node, "removed-by-the-one-away", "absent");
      assertText(node, "updated-by-the-one-away", "new");
      assertText(node, "added-by-the-one-away", "new");
      assertText(node, "e" + (ENTITIES - 1), "round" + ROUNDS);
      if (node.number("size") != ENTITIES + 2) {
        throw new AssertionError(node.name() + " has " + node.ask("size"));
      }
    }
    join(lan, "time until a new node has 10,000 entities, received as a snapshot");
  }

  private void join(Lan lan, String what) throws Exception {
    OverlayProcess newNode =
        swarm.add(OverlayProcess.start(lan.addHost(), OverlayProcess.Times.SHORT));
    long startNanos = System.nanoTime();
    newNode.act("connect " + swarm.node(0).name());
    Await.until(
        "the new node has all entities",
        OverlaySwarm.RECONNECT_TIMEOUT,
        () -> newNode.number("size") == swarm.node(0).number("size"));
    record(what + ", after it connected", startNanos);
    for (OverlayProcess other : swarm.others(newNode)) {
      newNode.act("connect " + other.name());
    }
    swarm.awaitEqual();
    swarm.remove(newNode);
  }

  private static void record(String what, long startNanos) {
    Results.record(what, String.format("after %.2f s", (System.nanoTime() - startNanos) / 1e9));
  }

  private static void cutOff(Lan lan, List<Lan.Host> hosts, boolean off) {
    for (Lan.Host other : hosts.subList(0, 2)) {
      if (off) {
        lan.cut(hosts.get(2), other);
      } else {
        lan.heal(hosts.get(2), other);
      }
    }
  }

  private static void assertText(OverlayProcess node, String id, String text) {
    String shown = node.ask("get " + id);
    if (!shown.equals(text)) {
      throw new AssertionError(node.name() + " shows " + shown + " for " + id);
    }
  }
}

package dev.starling.beam.networks;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Lan;
import dev.starling.beam.support.OverlayProcess;
import dev.starling.beam.support.OverlaySwarm;
import dev.starling.beam.support.Results;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Partitions four nodes on four hosts into two pairs. Both sides write and remove, partly the same
 * ids. After the partition heals, all four nodes must show the merged result.
 */
final class OverlayPartitionScenario {
  /** Number of ids that only one side adds, and of those that it replaces and removes. */
  private static final int IDS = 200;

  private final TreeMap<String, String> expected = new TreeMap<>();
  private final List<Lan.Host> hosts = new ArrayList<>();
  private OverlaySwarm swarm = new OverlaySwarm();

  private OverlayPartitionScenario() {}

  public static void main(String[] args) throws Exception {
    OverlayPartitionScenario scenario = new OverlayPartitionScenario();
    try (Lan lan = new Lan()) {
      scenario.run(lan);
    } finally {
      scenario.swarm.close();
    }
  }

  private void run(Lan lan) throws Exception {
    for (int i = 0; i < 4; i++) {
      hosts.add(lan.addHost());
    }
    swarm = OverlaySwarm.onHosts(hosts, OverlayProcess.Times.SHORT);
    swarm.connectAll();
    writeBeforeThePartition();
    swarm.awaitAll(expected);

    between(lan::cut);
    List<OverlayProcess> left = List.of(swarm.node(0), swarm.node(1));
    List<OverlayProcess> right = List.of(swarm.node(2), swarm.node(3));
    writeOwnIds("left", swarm.node(0), swarm.node(1));
    writeOwnIds("right", swarm.node(3), swarm.node(2));
    writeCommonIds(swarm.node(1), swarm.node(2));
    OverlaySwarm.awaitEqual(left);
    OverlaySwarm.awaitEqual(right);
    check(
        swarm.node(0).ask("get both-write").equals("by-left"),
        "the left side does not receive writes of the right one");
    check(
        swarm.node(3).ask("get both-write").equals("by-right"),
        "the right side does not receive writes of the left one");
    Await.until(
        "each side considers the other one down",
        OverlaySwarm.RECONNECT_TIMEOUT,
        this::areOtherSidesDown);

    long healedNanos = System.nanoTime();
    between(lan::heal);
    swarm.awaitAll(expected);
    Results.record(
        "two by two nodes healed after a partition with writes and removals on both sides",
        String.format(
            "all four equal, %d entities, %.1f s after the links were restored",
            expected.size(), (System.nanoTime() - healedNanos) / 1e9));
    swarm.awaitHealthy();
  }

  private boolean areOtherSidesDown() {
    for (int i = 0; i < hosts.size(); i++) {
      if (swarm.node(i).number("down") != 2) {
        return false;
      }
    }
    return true;
  }

  private interface Change {
    void of(Lan.Host one, Lan.Host other);
  }

  private void between(Change change) {
    for (Lan.Host one : hosts.subList(0, 2)) {
      for (Lan.Host other : hosts.subList(2, 4)) {
        change.of(one, other);
      }
    }
  }

  private void writeBeforeThePartition() {
    for (String side : List.of("left", "right")) {
      for (int i = 0; i < IDS; i++) {
        put(swarm.node(i % 4), side + "-replaced" + i, "old");
        put(swarm.node(i % 4), side + "-removed" + i, "old");
      }
    }
    for (String id : List.of("both-write", "both-remove", "left-writes", "right-writes")) {
      put(swarm.node(0), id, "old");
    }
    swarm.node(1).act("waypoint route here");
    expected.put("waypoint/route", "here");
    swarm.node(2).act("annotate note here");
    expected.put("annotation/note", "here");
  }

  /**
   * Writes ids that the other side does not touch, so these writes must all be in the merged
   * result.
   */
  private void writeOwnIds(String side, OverlayProcess one, OverlayProcess other) {
    for (int i = 0; i < IDS; i++) {
      put(i % 2 == 0 ? one : other, side + "-new" + i, "by-" + side);
      put(i % 2 == 0 ? one : other, side + "-replaced" + i, "by-" + side);
      remove(i % 2 == 0 ? one : other, side + "-removed" + i);
    }
  }

  /** Writes the same ids on both sides, first on the left one. The later write must win. */
  private void writeCommonIds(OverlayProcess left, OverlayProcess right) {
    left.act("put both-write by-left");
    left.act("remove both-remove");
    left.act("put left-writes by-left");
    left.act("remove right-writes");
    left.act("put both-add by-left");
    left.act("remove-waypoint route");
    left.act("remove-annotation note");
    long millis = System.currentTimeMillis();
    Await.until(
        "the clock has advanced",
        OverlaySwarm.RECONNECT_TIMEOUT,
        () -> System.currentTimeMillis() > millis + 100);
    right.act("put both-write by-right");
    right.act("remove both-remove");
    right.act("remove left-writes");
    right.act("put right-writes by-right");
    right.act("put both-add by-right");
    right.act("waypoint route there");
    expected.put("entity/both-write", "by-right");
    expected.remove("entity/both-remove");
    expected.put("entity/left-writes", "by-left");
    expected.put("entity/right-writes", "by-right");
    expected.put("entity/both-add", "by-right");
    expected.put("waypoint/route", "there");
    expected.remove("annotation/note");
  }

  private void put(OverlayProcess node, String id, String text) {
    node.act("put " + id + " " + text);
    expected.put("entity/" + id, text);
  }

  private void remove(OverlayProcess node, String id) {
    node.act("remove " + id);
    expected.remove("entity/" + id);
  }

  private static void check(boolean holds, String what) {
    if (!holds) {
      throw new AssertionError("check failed: " + what);
    }
  }
}

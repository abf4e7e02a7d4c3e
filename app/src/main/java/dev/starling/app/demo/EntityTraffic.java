package dev.starling.app.demo;

import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.support.Daemons;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Generates shared state: each node moves a few entities on a circle and adds a waypoint at its
 * center, through the public HTTP interface. Positions are [longitude, latitude] in degrees.
 */
final class EntityTraffic implements AutoCloseable {
  static final int ENTITIES_PER_NODE = 3;

  private static final Duration STEP = Duration.ofMillis(500);
  private static final int STEPS_OF_A_ROUND = 60;
  private static final double NORTH_DEGREES = 47.4;
  private static final double EAST_DEGREES = 8.5;
  private static final double RADIUS_DEGREES = 0.01;

  private final List<JvmNode> nodes;
  private final Consumer<String> problems;
  private final Set<String> basesAdded = ConcurrentHashMap.newKeySet();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Thread thread = Daemons.create("entity-traffic", this::run);

  /**
   * Creates the traffic for these nodes.
   *
   * @param problems receives a message for each refused write
   */
  private EntityTraffic(List<JvmNode> nodes, Consumer<String> problems) {
    this.nodes = List.copyOf(nodes);
    this.problems = problems;
  }

  static EntityTraffic start(List<JvmNode> nodes, Consumer<String> problems) {
    EntityTraffic traffic = new EntityTraffic(nodes, problems);
    traffic.thread.start();
    return traffic;
  }

  private void run() {
    try {
      for (int step = 0; stopped.getCount() > 0; step++) {
        for (int i = 0; i < nodes.size(); i++) {
          move(nodes.get(i), i, step);
        }
        stopped.await(STEP.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void move(JvmNode node, int nodeIndex, int step) {
    String alias = node.name().replace(Demo.HOST, "");
    double middle = EAST_DEGREES + 4 * RADIUS_DEGREES * nodeIndex;
    try {
      if (!basesAdded.contains(alias)) {
        node.addWaypoint(waypoint(alias, middle));
        basesAdded.add(alias);
      }
      for (int i = 0; i < ENTITIES_PER_NODE; i++) {
        double turn = (double) step / STEPS_OF_A_ROUND + (double) i / ENTITIES_PER_NODE;
        node.putEntity(alias + "-" + (i + 1), entity(node.name(), middle, turn));
      }
    } catch (ApiException e) {
      problems.accept(node.name() + " refuses a write: " + Causes.describe(e));
    } catch (NotReachableException e) {
      // The node is ending or busy. The demo detects ended processes itself.
    }
  }

  private static JsonNode waypoint(String alias, double eastDegrees) {
    ObjectNode waypoint = JsonNodeFactory.instance.objectNode();
    waypoint.put("id", "base-" + alias).put("label", "Base of " + alias);
    waypoint.putArray("position").add(rounded(eastDegrees)).add(NORTH_DEGREES);
    return waypoint;
  }

  private static JsonNode entity(String owner, double eastDegrees, double turn) {
    double angle = 2 * Math.PI * turn;
    ObjectNode entity = JsonNodeFactory.instance.objectNode();
    entity.put("type", "drone").put("node", owner).put("status", "moving");
    entity
        .putArray("position")
        .add(rounded(eastDegrees + RADIUS_DEGREES * Math.cos(angle)))
        .add(rounded(NORTH_DEGREES + RADIUS_DEGREES * Math.sin(angle)));
    // Headings are clockwise from north; the entity moves counter-clockwise.
    return entity.put("heading", Math.floorMod(Math.round(-360 * turn), 360L));
  }

  /** Rounds to about 10 cm. */
  private static double rounded(double degrees) {
    return Math.rint(degrees * 1e6) / 1e6;
  }

  /** Stops the traffic. No write is in progress when this method returns. */
  @Override
  public void close() throws InterruptedException {
    stopped.countDown();
    thread.join();
  }
}

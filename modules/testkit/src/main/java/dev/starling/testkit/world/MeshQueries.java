package dev.starling.testkit.world;

import dev.starling.core.api.LinkQuality;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The calls of {@code erlang:nodes()} with which a real node completes the mesh, outside its core.
 * They are a part of what an idle link carries.
 */
final class MeshQueries {
  private static final long INTERVAL_NANOS = 10_000_000_000L;
  private static final int INTERVALS_IF_SLOW = 6;

  // As captured between two real nodes, without the header of the frame.
  private static final int REQUEST_BYTES = 145;
  private static final int ANSWER_BYTES = 205;
  private static final int ATOM_HEADER_BYTES = 2;

  private final SimulatedProcess process;
  private final RandomGenerator random;
  private int ticks;

  MeshQueries(SimulatedProcess process, RandomGenerator random) {
    this.process = process;
    this.random = random;
    this.ticks = random.nextInt(INTERVALS_IF_SLOW);
  }

  void start() {
    long pauseNanos = random.nextLong(INTERVAL_NANOS * 9 / 10, INTERVAL_NANOS * 11 / 10);
    process.world().eventQueue().after(pauseNanos, this::tick);
  }

  private void tick() {
    if (process.isDead()) {
      return;
    }
    ticks++;
    List<VirtualConnection> all = meshOf(process);
    if (!all.isEmpty() && !process.isPaused()) {
      VirtualConnection connection = all.get(random.nextInt(all.size()));
      if (ticks % INTERVALS_IF_SLOW == 0 || !isSlow(connection.other(process).node)) {
        connection.send(process, REQUEST_BYTES, () -> answer(connection));
      }
    }
    start();
  }

  private boolean isSlow(String node) {
    return !process.core.comms().isMeasured(node)
        || process.core.comms().quality(node).compareTo(LinkQuality.GOOD) > 0;
  }

  private void answer(VirtualConnection connection) {
    SimulatedProcess asked = connection.other(process);
    if (connection.isOpenAt(asked) && !asked.isPaused()) {
      List<String> names = meshOf(asked).stream().map(each -> each.other(asked).node).toList();
      int bytes = names.stream().mapToInt(name -> ATOM_HEADER_BYTES + name.length()).sum();
      connection.send(asked, ANSWER_BYTES + bytes, () -> names.forEach(this::report));
    }
  }

  private void report(String node) {
    if (!node.equals(process.node) && !process.connectedTo().contains(node)) {
      process.input(
          CoreInput.of(CoreInput.Kind.SIGHTED, node),
          (core, now) -> core.connector().handleReported(now, node));
    }
  }

  private static List<VirtualConnection> meshOf(SimulatedProcess end) {
    return end.connections.values().stream()
        .filter(each -> each.other(end).isVisible() && !each.other(end).config().leaf())
        .toList();
  }
}

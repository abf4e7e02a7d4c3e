package dev.starling.testkit.world;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the list of members of a node with the processes that really run. */
final class MemberEntries {
  private MemberEntries() {}

  /** Describes each entry that is missing or not current, on all nodes. The stream is lazy. */
  static Stream<String> outdated(World world) {
    return world.nodes().stream().flatMap(observer -> outdated(world, observer));
  }

  private static Stream<String> outdated(World world, String observer) {
    SimulatedProcess process = world.process(observer);
    return world.nodes().stream()
        .filter(node -> !node.equals(observer) && !isCurrent(process, world.process(node)))
        .map(node -> observer + " sees " + node + " as " + world.health(observer, node));
  }

  /** Returns whether a process lists another as healthy, and is connected to it if necessary. */
  private static boolean isCurrent(
      @Nullable SimulatedProcess observer, @Nullable SimulatedProcess member) {
    if (observer == null || member == null) {
      return false;
    }
    NodeHealth health = observer.core.monitor().members().health(observer.now(), member.node);
    return health != null
        && health.status() == NodeStatus.HEALTHY
        && health.creation() == member.creation
        && health.incarnation().equals(OptionalLong.of(member.core.incarnation()))
        && (health.connected()
            || observer.core.peers().isLeaf()
            || member.core.peers().isLeaf()
            || observer.core.connector().selection().isUnneeded(member.node));
  }
}

package dev.starling.testkit;

import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.state.SharedData;
import dev.starling.testkit.world.BareSocket;
import dev.starling.testkit.world.Bottleneck;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import java.util.Set;

/** Opens the parts of the test kit that are no API to the tests in the folders below this one. */
public final class Internals {
  private Internals() {}

  public static World worldOf(VirtualSwarm swarm) {
    return swarm.world();
  }

  /** Returns the collections of a node for listeners that run on another executor. */
  public static SharedData sharedOf(VirtualNode node, EventHub events) {
    return node.shared(events);
  }

  public static VirtualLink linkOf(Bottleneck... directions) {
    return new VirtualLink(directions);
  }

  public static BareSocket connect(VirtualLink link) {
    return link.connect();
  }

  /**
   * Runs a task of a process in virtual time.
   *
   * @param unfinished contains its thread until it has returned
   */
  @SuppressWarnings("unchecked") // The thread only adds and removes itself.
  public static void beginTask(Runnable task, SimulatedProcess process, Set<Thread> unfinished) {
    TaskThread.begin(task, process, (Set<TaskThread>) (Set<?>) unfinished);
  }

  /** Ends such a task, as when its process has ended. */
  public static void endTask(Thread task) {
    ((TaskThread) task).end();
  }
}

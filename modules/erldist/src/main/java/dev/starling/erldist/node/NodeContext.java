package dev.starling.erldist.node;

import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.term.Atom;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.RejectedExecutionException;

/**
 * The objects that all parts of one node share.
 *
 * @param loop the thread that owns all mutable state of the node
 * @param messageMemory the memory budget of {@link NodeLimits#maxWaitingBytes}
 */
record NodeContext(
    Atom name,
    EventExecutor loop,
    NodeLimits limits,
    MemoryBudget messageMemory,
    IdentifierSource identifiers,
    AnomalyCounters anomalies) {
  NodeContext(
      Atom name,
      EventExecutor loop,
      NodeLimits limits,
      IdentifierSource identifiers,
      AnomalyCounters anomalies) {
    this(name, loop, limits, new MemoryBudget(limits.maxWaitingBytes()), identifiers, anomalies);
  }

  /**
   * Runs {@code task} on the event loop, and immediately if called there.
   *
   * @return false if the event loop has shut down; {@code task} does not run then
   */
  boolean run(Runnable task) {
    if (loop.inEventLoop()) {
      task.run();
      return true;
    }
    try {
      loop.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }
}

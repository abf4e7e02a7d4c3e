package dev.starling.testkit;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Commander;
import dev.starling.core.api.Link;
import dev.starling.core.api.LinkTraffic;
import dev.starling.core.api.MessageCounts;
import dev.starling.core.api.Priority;
import dev.starling.core.port.Now;
import dev.starling.core.topology.TopologySnapshot;
import dev.starling.swarm.internal.loop.Backlog;
import dev.starling.swarm.internal.loop.CallMemory;
import dev.starling.swarm.internal.loop.CoreAccess;
import dev.starling.swarm.internal.loop.SharedIndex;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.EventQueue;
import dev.starling.testkit.world.SimulatedProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the calls of an application to a simulated process.
 *
 * @param shared outlasts the process, whose leases the application may still close
 */
record ProcessAccess(SimulatedProcess process, EventHubs hubs, SharedIndex shared)
    implements CoreAccess {
  ProcessAccess(SimulatedProcess process, EventHubs hubs) {
    this(process, hubs, hubs.sharedOf(process));
  }

  @Override
  public boolean input(BiConsumer<SwarmCore, Now> input) {
    process.input(CoreInput.of(CoreInput.Kind.WRITE, process.node()), input);
    return !process.isDead();
  }

  @Override
  public Backlog backlog() {
    return Backlog.unlimited();
  }

  @Override
  public CallMemory callMemory() {
    return hubs.callMemoryOf(process);
  }

  @Override
  public boolean isLeaf() {
    return process.config().leaf();
  }

  @Override
  public void afterInput(Runnable action) {
    hubs.afterInput(process, action);
  }

  @Override
  public void after(Duration delay, Runnable task) {
    CoreInput input = CoreInput.of(CoreInput.Kind.HANDLED, process.node());
    EventQueue queue = process.world().eventQueue();
    queue.at(
        queue.nowNanos() + delay.toNanos(),
        () -> process.input(input, (core, now) -> afterInput(task)));
  }

  @Override
  public TopologySnapshot topology() {
    return process.core().topology().snapshot(process.now());
  }

  @Override
  public @Nullable Commander leader() {
    return process.core().topology().leader();
  }

  @Override
  public @Nullable String quorumRefusal() {
    return process.core().topology().mandate(process.now()).quorumRefusal();
  }

  @Override
  public @Nullable String lockRefusal() {
    return process.core().topology().mandate(process.now()).lastingLockRefusal();
  }

  @Override
  public boolean followsStore() {
    return process.core().topology().mandate(process.now()).followsStore();
  }

  @Override
  public boolean canWait() {
    return !process.isHandling() && !process.world().eventQueue().isRunning();
  }

  @Override
  public boolean canBlock() {
    return Thread.currentThread() instanceof TaskThread || canWait();
  }

  @Override
  public long randomId() {
    return hubs.randomId(process);
  }

  @Override
  public List<Link> links() {
    return process.core().comms().links();
  }

  @Override
  public List<LinkTraffic> traffic() {
    return process.core().links().traffic(process.now());
  }

  @Override
  public Map<Priority, MessageCounts> messageCounts() {
    return process.core().comms().counts();
  }
}

package dev.starling.testkit.world;

import dev.starling.swarm.internal.outbox.OutboxDisk;
import dev.starling.swarm.internal.outbox.OutboxLimits;
import dev.starling.testkit.disk.PowerCut;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Runs the store of one process's outbox on a virtual disk, in place of its thread. */
final class VirtualOutbox implements OutboxDisk.Worker {
  private final World world;
  private final String host;
  private final DataDirectory directory;
  private final int start;

  private VirtualOutbox(World world, String host) {
    this.world = world;
    this.host = host;
    this.directory = world.disks().directory(host);
    this.start = ++directory.starts;
  }

  static OutboxDisk open(World world, String host, OutboxLimits limits) throws IOException {
    VirtualOutbox worker = new VirtualOutbox(world, host);
    OutboxDisk store =
        new OutboxDisk(
            worker.directory.outbox, worker.directory.outbox::usableBytes, limits, worker);
    if (!worker.directory.outbox.list().isEmpty()) {
      store.open();
    }
    return store;
  }

  @Override
  public void runAfter(Duration delay, Runnable task) {
    directory.after(world, delay.toNanos() + directory.latencyNanos(), () -> run(task));
  }

  /** No virtual time can pass during a read. The next task notices a power cut. */
  @Override
  public void runForReader(Runnable task, CountDownLatch done) {
    if (isRunning()) {
      task.run();
    }
  }

  private boolean isRunning() {
    return world.process(host) != null && directory.starts == start;
  }

  private void run(Runnable task) {
    try {
      if (isRunning()) {
        task.run();
        var unused = directory.outbox.list(); // The store takes a power cut for any other error.
      }
    } catch (PowerCut e) {
      world.cutPower(host);
    }
  }
}

package dev.starling.swarm.internal.loop;

import dev.starling.swarm.internal.host.Guard;
import dev.starling.swarm.internal.host.LeaseScope;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Tells the holders of locks whether the program has used the shared data. Thread-safe. */
public final class DataUse {
  private final Object node;

  /** How many watches have begun, and how many had at the last use. So a use seldom writes here. */
  private final AtomicLong watches = new AtomicLong();

  private final AtomicLong watchesAtUse = new AtomicLong();

  @SuppressWarnings("ThreadLocalUsage") // A thread can write on several nodes.
  private final ThreadLocal<AtomicLong> writes = ThreadLocal.withInitial(AtomicLong::new);

  DataUse(Object node) {
    this.node = node;
  }

  /** The calling thread reads, or makes a change that depends on what this node has. */
  public void noteRead() {
    long begun = watches.get();
    if (begun == 0) {
      return;
    }
    if (watchesAtUse.get() < begun) {
      watchesAtUse.accumulateAndGet(begun, Math::max);
    }
    List<Guard> guards = LeaseScope.guards();
    for (int i = 0; i < guards.size(); i++) {
      if (guards.get(i).node().equals(node)) {
        guards.get(i).tenure().markUsed();
      }
    }
  }

  public void noteWrite() {
    if (watches.get() > 0) {
      writes.get().incrementAndGet();
    }
  }

  /** A lock is granted. Returns a test of whether any thread has read since. */
  public BooleanSupplier watchReads() {
    long number = watches.incrementAndGet();
    return () -> watchesAtUse.get() >= number;
  }

  /** Returns a test of whether the calling thread has written since this call. */
  public BooleanSupplier watchOwnWrites() {
    AtomicLong count = writes.get();
    long before = count.get();
    return () -> count.get() > before;
  }
}

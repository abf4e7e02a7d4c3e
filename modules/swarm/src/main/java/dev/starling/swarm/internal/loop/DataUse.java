package dev.starling.swarm.internal.loop;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.swarm.internal.guard.Guard;
import dev.starling.swarm.internal.guard.LeaseScope;
import dev.starling.swarm.internal.guard.OpenCalls;
import dev.starling.swarm.internal.guard.ThreadGuards;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Tells the holders of locks whether the program has used the shared data. Thread-safe. */
public final class DataUse {
  private final Object node;
  private final ThreadGuards guards = new ThreadGuards();
  private final OpenCalls calls = new OpenCalls();

  /** How many watches have begun, and how many had at the last use. So a use seldom writes here. */
  private final AtomicLong watches = new AtomicLong();

  private final AtomicLong watchesAtUse = new AtomicLong();

  @SuppressWarnings("ThreadLocalUsage") // A thread can write on several nodes.
  private final ThreadLocal<AtomicLong> writes = ThreadLocal.withInitial(AtomicLong::new);

  DataUse(Object node) {
    this.node = node;
  }

  public ThreadGuards guards() {
    return guards;
  }

  public OpenCalls calls() {
    return calls;
  }

  /**
   * The calling thread reads, or makes a change that depends on what this node has.
   *
   * @return whether a lease is open, whose {@link #guards} need to know the keys
   */
  public boolean noteRead() {
    long begun = watches.get();
    if (begun == 0) {
      return false;
    }
    if (watchesAtUse.get() < begun) {
      watchesAtUse.accumulateAndGet(begun, Math::max);
    }
    List<Guard> scopes = LeaseScope.guards();
    for (int i = 0; i < scopes.size(); i++) {
      if (scopes.get(i).node().equals(node)) {
        scopes.get(i).writeGuard().markUsed();
      }
    }
    return guards.markUsed();
  }

  void noteKey(OverlayKind kind, String id) {
    guards.read(new OverlayKey(kind, id));
  }

  void noteRange(OverlayKind kind, String prefix) {
    guards.readRange(kind, prefix);
  }

  /** Returns a view of entries that notes which of them a holder reads. */
  <V> Map<String, V> noting(OverlayKind kind, Map<String, V> entries) {
    return new AbstractMap<>() {
      @Override
      public @Nullable V get(Object id) {
        noteKey(kind, (String) id);
        return entries.get(id);
      }

      @Override
      public Set<Entry<String, V>> entrySet() {
        noteRange(kind, "");
        return entries.entrySet();
      }
    };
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

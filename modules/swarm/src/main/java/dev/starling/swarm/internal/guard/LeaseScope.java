package dev.starling.swarm.internal.guard;

import dev.starling.swarm.Lease;
import dev.starling.swarm.TaskTerm;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Puts the writes of a thread to the shared data under a lease. Scopes can end in any order. */
public final class LeaseScope implements AutoCloseable {
  private static final ThreadLocal<List<Guard>> GUARDS = ThreadLocal.withInitial(List::of);

  /** A lease or a term that stands for another one. */
  public interface Derived {
    /** Returns that lease or term, or its {@link Guard}; null if there is none. */
    @Nullable Object origin();
  }

  private @Nullable Guard guard;

  private LeaseScope(@Nullable Guard guard) {
    this.guard = guard;
    if (guard != null) {
      List<Guard> guards = new ArrayList<>(GUARDS.get());
      guards.add(guard);
      GUARDS.set(List.copyOf(guards));
    }
  }

  /** Begins a scope, which the same thread must close. */
  public static LeaseScope enter(Lease lease) {
    return new LeaseScope(Guard.of(lease));
  }

  /** The same for a term. Has no effect unless it stems from a node. */
  public static LeaseScope enter(TaskTerm term) {
    return enterTask(Guard.of(term), term);
  }

  /** The same for a task that runs in another process. Has no effect without a guard. */
  public static LeaseScope enterTask(@Nullable Guard guard) {
    return enterTask(guard, null);
  }

  private static LeaseScope enterTask(@Nullable Guard guard, @Nullable TaskTerm term) {
    return new LeaseScope(
        guard == null ? null : new Guard(guard.node(), guard.writeGuard(), term, true));
  }

  /** Returns the guards of the calling thread, on all nodes of this process. */
  public static List<Guard> guards() {
    return GUARDS.get();
  }

  @Override
  public void close() {
    if (guard != null) {
      List<Guard> guards = new ArrayList<>(GUARDS.get());
      guards.remove(guard);
      GUARDS.set(List.copyOf(guards));
      guard = null;
    }
  }
}

package dev.starling.swarm.internal.host;

import dev.starling.swarm.Lease;
import dev.starling.swarm.TaskTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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
      guards.removeIf(LeaseScope::expire); // A thread need not unlock what it has lost.
      guards.add(guard);
      GUARDS.set(List.copyOf(guards));
    }
  }

  private static boolean expire(Guard guard) {
    GuardedKeys keys = guard.keys();
    return keys != null && keys.expire();
  }

  /** Begins a scope, which the same thread must close. */
  public static LeaseScope enter(Lease lease) {
    return new LeaseScope(Guard.of(lease));
  }

  /** The same for a holder whose guard can narrow. */
  public static LeaseScope enter(Lease lease, GuardedKeys keys) {
    Guard guard = Guard.of(lease);
    return new LeaseScope(
        guard == null ? null : new Guard(guard.node(), guard.writeGuard(), keys, null, false));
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
        guard == null ? null : new Guard(guard.node(), guard.writeGuard(), null, term, true));
  }

  /** Returns the guards of the calling thread, on all nodes of this process. */
  public static List<Guard> guards() {
    return GUARDS.get();
  }

  /** Returns the narrow guards of the calling thread on one node. */
  public static List<GuardedKeys> narrowOn(Object node) {
    List<Guard> guards = guards();
    return guards.isEmpty()
        ? List.of()
        : guards.stream()
            .filter(guard -> guard.node().equals(node))
            .map(Guard::narrowKeys)
            .filter(Objects::nonNull)
            .toList();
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

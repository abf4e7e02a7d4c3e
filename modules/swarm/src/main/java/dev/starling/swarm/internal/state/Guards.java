package dev.starling.swarm.internal.state;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.message.LeaseId;
import dev.starling.core.overlay.store.GuardGroup;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import dev.starling.swarm.TaskTerm;
import dev.starling.swarm.internal.host.Guard;
import dev.starling.swarm.internal.host.GuardedKeys;
import dev.starling.swarm.internal.host.LeaseScope;
import dev.starling.swarm.internal.host.ThreadLeases;
import dev.starling.swarm.internal.loop.SharedIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leases under which a view writes.
 *
 * @param named those of {@code guardedBy}
 * @param acquired those of the thread's {@link ThreadLeases} that last; null if there are none
 * @param terms the terms among the named ones, which can end before their lease
 * @param scoped whether those of the writing thread count, too
 */
record Guards(
    List<WriteGuard> named, @Nullable GuardGroup acquired, List<TaskTerm> terms, boolean scoped) {
  static final Guards OF_THREAD = new Guards(List.of(), null, List.of(), true);
  static final Guards NONE = new Guards(List.of(), null, List.of(), false);

  /** Tells its keys, which most writes are never asked for. */
  interface Write {
    List<OverlayKey> keys();
  }

  /** Adds a lease or a term of the node that has these data. */
  Guards and(Object lease, SharedIndex node) {
    Guard guard = Guard.of(lease);
    if (!(lease instanceof LeaseScope.Derived) || (guard != null && !guard.node().equals(node))) {
      throw new IllegalArgumentException(
          "this node has not granted that lease or term; read and write on the node that holds it");
    }
    if (guard == null) {
      return this;
    }
    guard.writeGuard().markUsed(); // Perhaps on another thread.
    List<TaskTerm> allTerms = terms;
    if (lease instanceof TaskTerm term) {
      allTerms = new ArrayList<>(terms);
      allTerms.add(term);
    }
    return new Guards(with(named, guard), acquired, allTerms, scoped);
  }

  /** Adds the leases of a further key of a transaction. */
  Guards and(Guards more) {
    if (more.isEmpty() && more.terms.isEmpty()) {
      return this;
    }
    return new Guards(
        Stream.concat(named.stream(), more.named.stream()).distinct().toList(),
        more.acquired == null ? acquired : more.acquired,
        Stream.concat(terms.stream(), more.terms.stream()).distinct().toList(),
        scoped);
  }

  /** Returns the guards that a write of the calling thread has now, for a write that follows. */
  Guards fix(SharedIndex node, OverlayKey key) {
    List<TaskTerm> allTerms = new ArrayList<>(terms);
    for (Guard guard : LeaseScope.guards()) {
      TaskTerm term = guard.term();
      if (term != null && guard.node().equals(node)) {
        allTerms.add(term);
      }
    }
    Guards present = present(node, () -> List.of(key));
    return new Guards(present.named, present.acquired, allTerms, false);
  }

  /** Returns the leases of a write that the calling thread makes now, and notes its keys. */
  Guards present(SharedIndex node, Write write) {
    List<Guard> ofThread = LeaseScope.guards();
    ThreadLeases own = node.use().acquired().ofThread();
    if (!scoped || (ofThread.isEmpty() && own == null)) {
      return this;
    }
    List<OverlayKey> written = write.keys();
    List<WriteGuard> whole = named;
    for (Guard guard : ofThread) {
      if (guard.node().equals(node) && guard.narrowKeys() == null) {
        whole = with(whole, guard);
        GuardedKeys keys = guard.keys();
        if (keys != null) {
          written.forEach(keys::add);
        }
      }
    }
    List<WriteGuard> all = whole;
    for (Guard guard : ofThread) {
      GuardedKeys keys = guard.narrowKeys();
      if (keys != null && guard.node().equals(node) && keys.applyTo(written, whole)) {
        all = with(all, guard);
      }
    }
    if (own == null) {
      return new Guards(all, null, terms, false);
    }
    // In this order, a lease that is lost meanwhile counts twice instead of not at all.
    GuardGroup lasting = own.write(written);
    List<WriteGuard> withLost = new ArrayList<>(all);
    withLost.addAll(own.lostFor(written, whole));
    return new Guards(withLost, lasting, terms, false);
  }

  /** Returns whether a write with {@link #present} guards is under no lease. */
  boolean isEmpty() {
    return named.isEmpty() && acquired == null;
  }

  boolean isSameAs(Guards other) {
    return named.equals(other.named) && Objects.equals(acquired, other.acquired);
  }

  /** See {@link WriteGuard#isSucceeded}. */
  boolean isSucceeded() {
    return named.stream().anyMatch(WriteGuard::isSucceeded)
        || (acquired != null && acquired.isSucceeded());
  }

  /** Returns whether all leases last. Only for the event loop. */
  boolean last(Now now) {
    return named.stream().allMatch(lease -> lease.lasts(now))
        && (acquired == null || acquired.lasts(now));
  }

  /** Returns the leases that the leader checks for an atomic write. Only for the event loop. */
  List<LeaseId> leases(Now now) {
    if (isEmpty()) {
      return List.of();
    }
    int most = LeaseId.MAX_OF_A_WRITE;
    List<WriteGuard> ofThread = acquired == null ? List.of() : acquired.newest(now, most / 2);
    return Stream.concat(named.stream(), ofThread.stream())
        .map(WriteGuard::id)
        .distinct()
        .limit(most)
        .toList();
  }

  /** Returns the leases that must see a write. Only for the event loop. */
  List<WriteGuard> writeGuards(Now now) {
    return acquired == null ? named : acquired.and(now, named);
  }

  private static List<WriteGuard> with(List<WriteGuard> writeGuards, Guard guard) {
    List<WriteGuard> all = new ArrayList<>(writeGuards);
    all.add(guard.writeGuard());
    return all;
  }
}

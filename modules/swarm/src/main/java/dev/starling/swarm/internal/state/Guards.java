package dev.starling.swarm.internal.state;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.message.LeaseId;
import dev.starling.core.overlay.store.GuardGroup;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import dev.starling.swarm.TaskTerm;
import dev.starling.swarm.internal.guard.Guard;
import dev.starling.swarm.internal.guard.LeaseScope;
import dev.starling.swarm.internal.guard.ThreadGuards;
import dev.starling.swarm.internal.loop.SharedIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leases under which a view writes.
 *
 * @param named those of {@code guardedBy}
 * @param acquired those of the thread's locks that last; null if there are none
 * @param terms the terms among the named ones, which can end before their lease
 * @param scoped whether those of the writing thread count, too
 * @param presumed whether the named ones are lost leases for which the thread only seems to work
 */
record Guards(
    List<WriteGuard> named,
    @Nullable GuardGroup acquired,
    List<TaskTerm> terms,
    boolean scoped,
    boolean presumed) {
  static final Guards OF_THREAD = new Guards(List.of(), null, List.of(), true);
  static final Guards NONE = new Guards(List.of(), null, List.of(), false);

  private static final ScopedValue<Boolean> BEYOND_TERM = ScopedValue.newInstance();

  Guards(
      List<WriteGuard> named, @Nullable GuardGroup acquired, List<TaskTerm> terms, boolean scoped) {
    this(named, acquired, terms, scoped, false);
  }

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

  /**
   * Makes atomic calls that need only their leases. At a clean handover those outlast the term, so
   * its task can clean up.
   */
  static <R extends @Nullable Object> R beyondTerm(Supplier<R> calls) {
    return ScopedValue.where(BEYOND_TERM, true).call(calls::get);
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
    if (!allTerms.isEmpty() && BEYOND_TERM.isBound()) {
      allTerms.clear();
    }
    Guards present = present(node, () -> List.of(key), /* isPlain= */ false);
    return new Guards(present.named, present.acquired, allTerms, false);
  }

  /** Returns the leases of a write that the calling thread makes now, and notes its keys. */
  Guards present(SharedIndex node, Write write) {
    return present(node, write, /* isPlain= */ true);
  }

  private Guards present(SharedIndex node, Write write, boolean isPlain) {
    List<Guard> scopes = LeaseScope.guards();
    ThreadGuards ofThreads = node.use().guards();
    if (!scoped || (scopes.isEmpty() && !ofThreads.isActive())) {
      return this;
    }
    List<WriteGuard> all = named;
    for (Guard guard : scopes) {
      if (guard.node().equals(node)) {
        all = with(all, guard);
      }
    }
    if (!ofThreads.isActive()) {
      return new Guards(all, null, terms, false);
    }
    ThreadGuards.Leases own = ofThreads.write(write.keys(), all, isPlain);
    if (!own.lost().isEmpty()) {
      all = Stream.concat(all.stream(), own.lost().stream()).toList();
    }
    return new Guards(all, own.lasting(), terms, false, own.presumed());
  }

  /** Returns these guards with one that counts even after its holder has closed it. */
  Guards naming(WriteGuard lease) {
    return and(new Guards(List.of(lease), null, List.of(), false));
  }

  /** Returns whether a write with {@link #present} guards is under a certain lease. */
  boolean includes(WriteGuard lease) {
    return named.contains(lease) || (acquired != null && acquired.includes(lease));
  }

  /** Returns whether a write with {@link #present} guards is under no lease. */
  boolean isEmpty() {
    return named.isEmpty() && acquired == null;
  }

  boolean isSameAs(Guards other) {
    return named.equals(other.named)
        && Objects.equals(acquired, other.acquired)
        && presumed == other.presumed;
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

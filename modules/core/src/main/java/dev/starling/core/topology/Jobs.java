package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Role;
import dev.starling.core.message.RoleAssignment;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the tasks that a program runs as the commander mean for the election. A node that cannot run
 * one takes the last place in the order, as does one that may not write, and so could not serve
 * atomic calls. A task that the commander lacks is reported.
 */
final class Jobs {
  /** A program may add its tasks a little after its node has been elected. */
  private static final long PATIENCE_NANOS = 15_000_000_000L;

  private final Electorate electorate;
  private final ShownTopology shown;
  private final Consumer<List<RoleAssignment>> spread;
  private List<String> names = List.of();
  private boolean failing;

  /** The assignment by which this node has stepped back, and the role that returns afterwards. */
  private @Nullable RoleAssignment steppedBack;

  private Role earlier = Role.AUTO;
  private @Nullable Long lackedSinceNanos;
  private @Nullable String problem;
  private @Nullable Consumer<KnownJobs> listener;
  private @Nullable KnownJobs known;

  Jobs(Electorate electorate, ShownTopology shown, Consumer<List<RoleAssignment>> spread) {
    this.electorate = electorate;
    this.shown = shown;
    this.spread = spread;
  }

  void set(List<String> jobs, List<String> movable, boolean cannotRun) {
    names = jobs;
    failing = cannotRun;
    electorate.notes.setJobs(
        Stream.concat(jobs.stream(), movable.stream()).map(String::hashCode).toList());
  }

  void watch(Consumer<KnownJobs> next) {
    listener = next;
    known = null;
  }

  /** Tells the listener if the commander or the announced jobs have changed. */
  void updateKnown() {
    if (listener == null) {
      return;
    }
    Commander commander = shown.commander();
    KnownJobs next =
        commander == null
            ? new KnownJobs(null, null)
            : new KnownJobs(commander.token(), announcedBy(commander));
    if (!next.equals(known)) {
      known = next;
      listener.accept(next);
    }
  }

  /** A state from before the election may lack jobs that the commander has added since. */
  private @Nullable List<Integer> announcedBy(Commander commander) {
    if (commander.node().equals(electorate.self)) {
      return electorate.notes.get().jobs();
    }
    PeerState peer = electorate.peers.get(commander.node());
    return peer != null && commander.equals(peer.ownCommand()) ? peer.notes().jobs() : null;
  }

  /**
   * Assigns this node's role. A later assignment by an operator stays. A node that may not write
   * steps back again when that is removed.
   */
  void updateRole(Now now) {
    RoleTable roles = electorate.roles;
    long incarnation = electorate.incarnation();
    boolean mayWrite = electorate.locks.mayWrite();
    boolean unfit =
        failing
            || !mayWrite
            || (electorate.locks.lacksDataForJobs() && (steppedBack != null || hasHeir()));
    if (steppedBack != null && (!unfit || steppedBack.incarnation() != incarnation)) {
      if (steppedBack.equals(roles.assignment(electorate.self, incarnation))) {
        spread.accept(roles.assign(now, electorate.self, incarnation, earlier));
      }
      steppedBack = null;
    }
    Role assigned = roles.assigned(electorate.self, incarnation);
    boolean due = steppedBack == null || (!mayWrite && assigned == Role.AUTO);
    if (unfit && due && assigned != Role.WINGMATE && electorate.selfVotes()) {
      // A promotion does not return, since it would bring the command back to a task that fails.
      earlier = assigned == Role.COMMANDER ? Role.AUTO : assigned;
      spread.accept(roles.assign(now, electorate.self, incarnation, Role.WINGMATE));
      steppedBack = roles.assignment(electorate.self, incarnation);
    }
  }

  /** Returns whether the node that would command next serves, and has the jobs of this one. */
  private boolean hasHeir() {
    PeerState next = new CandidateOrder(electorate).successor(peer -> true);
    List<Integer> own = electorate.notes.get().jobs();
    List<Integer> theirs = next == null || next.isJoining() ? null : next.notes().jobs();
    return own != null && theirs != null && !own.isEmpty() && theirs.containsAll(own);
  }

  /** Compares the tasks of this node with those of the commander. */
  void updateProblem(Now now) {
    Commander commander = shown.commander();
    PeerState peer = commander == null ? null : electorate.peers.get(commander.node());
    List<Integer> theirs = peer == null || peer.isLeaving() ? null : peer.notes().jobs();
    List<String> lacked =
        theirs == null
            ? List.of()
            : names.stream().filter(name -> !theirs.contains(name.hashCode())).toList();
    problem = null;
    if (peer == null || lacked.isEmpty()) {
      lackedSinceNanos = null;
    } else if (lackedSinceNanos == null) {
      lackedSinceNanos = now.nanos();
    } else if (now.nanos() - lackedSinceNanos >= PATIENCE_NANOS) {
      problem =
          ("the commander %s does not have the job of %s, so it runs nowhere. "
                  + ProblemCause.COMMANDER_LACKS_JOB.advice())
              .formatted(peer.node, String.join(", ", lacked));
    }
  }

  /** Returns which tasks wait for a commander that lacks them, once that lasts; otherwise null. */
  @Nullable String problem() {
    return problem;
  }
}

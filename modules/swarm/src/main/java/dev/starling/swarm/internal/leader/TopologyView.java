package dev.starling.swarm.internal.leader;

import dev.starling.core.api.Commander;
import dev.starling.core.api.QuorumState;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.TopologyNode;
import dev.starling.core.api.Voters;
import dev.starling.core.lock.data.JobData;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.topology.KnownJobs;
import dev.starling.core.topology.VoterAdmin;
import dev.starling.erldist.callback.Advice;
import dev.starling.swarm.CommanderTask;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Topology;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.guard.Guard;
import dev.starling.swarm.internal.host.JobBoard;
import dev.starling.swarm.internal.host.JobView;
import dev.starling.swarm.internal.host.Requester;
import dev.starling.swarm.internal.loop.CoreAccess;
import dev.starling.swarm.internal.loop.CoreChanges;
import dev.starling.swarm.internal.loop.PendingCalls;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link Topology}: passes changes to the core, and reads its latest snapshot. */
public final class TopologyView implements Topology, JobBoard {
  private final String self;
  private final CoreAccess loop;
  private final LongSupplier nanoClock;
  private final EventHub events;
  private final PendingCalls calls;
  private final CommanderTasks tasks;
  private final List<Consumer<JobView>> jobListeners = new CopyOnWriteArrayList<>();

  /**
   * Creates a view of the core that {@code loop} runs.
   *
   * @param nanoClock the clock of the core; snapshots expire, so that reads depend on the time
   * @param calls tracks changes until they are complete
   * @param tasks runs the tasks of {@link #whileCommander}
   */
  public TopologyView(
      String self,
      CoreAccess loop,
      LongSupplier nanoClock,
      EventHub events,
      PendingCalls calls,
      CommanderTasks tasks) {
    this.self = self;
    this.loop = loop;
    this.nanoClock = nanoClock;
    this.events = events;
    this.calls = calls;
    this.tasks = tasks;
  }

  @Override
  public Role role() {
    return loop.topology().role(nanoClock.getAsLong());
  }

  @Override
  public Optional<Commander> commander() {
    return Optional.ofNullable(loop.topology().commander(nanoClock.getAsLong()));
  }

  @Override
  public Optional<Commander> leader() {
    return Optional.ofNullable(loop.leader());
  }

  @Override
  public List<TopologyNode> nodes() {
    return loop.topology().nodes(nanoClock.getAsLong());
  }

  @Override
  public int nodeCount() {
    return loop.topology().nodeCount();
  }

  @Override
  public QuorumState quorum() {
    return loop.topology().quorum(nanoClock.getAsLong());
  }

  @Override
  public Voters voters() {
    return loop.topology().voters();
  }

  @Override
  public CompletionStage<Void> setVoters(int voters) {
    return change(
        (core, now, outcome) -> core.topology().voterAdmin(now).resize(now, voters, outcome));
  }

  @Override
  public CompletionStage<Void> resetVoters() {
    Requester requester = Requester.current();
    return change((core, now, outcome) -> {
      List<String> before =
          core.topology().voters().seats().stream().map(Voters.Voter::node).toList();
      core.topology().voterAdmin(now).reset(now);
      requester.warn(
          self,
          "has reset the voters from " + before + " to itself alone. " + VoterAdmin.RESET_LOSES);
      outcome.accept(null);
    });
  }

  @Override
  public CompletionStage<Void> promote(String node, Role role) {
    return change((core, now, outcome) ->
        core.topology().promote(now, node, role, () -> outcome.accept(null)));
  }

  private CompletionStage<Void> change(CoreChanges.Change change) {
    return new CoreChanges(loop, calls).apply(change);
  }

  @Override
  public CompletionStage<Void> requestRole(Role role) {
    return promote(self, role);
  }

  @Override
  public Subscription whileCommander(CommanderTask task) {
    return add(null, task);
  }

  @Override
  public Subscription whileCommander(String job, CommanderTask task) {
    return add(job, task);
  }

  @Override
  public void setStarting(boolean starting) {
    tasks.setStarting(starting);
  }

  @Override
  public void setPaused(boolean paused) {
    tasks.setPaused(paused);
  }

  @Override
  public void endTasks() {
    tasks.end();
  }

  @Override
  public void watchJobs(Consumer<JobView> listener) {
    jobListeners.add(listener);
    Consumer<KnownJobs> view =
        known -> {
          JobView next = new JobView(known.command(), known.jobs());
          jobListeners.forEach(each -> each.accept(next));
        };
    loop.input((core, now) -> core.topology().watchJobs(now, view));
  }

  @Override
  public void reportLacked(String job, @Nullable String text) {
    report(ProblemCause.COMMANDER_LACKS_JOB, job, text);
  }

  @Override
  public void reportStuck(String job, @Nullable String text) {
    report(ProblemCause.TASK_STUCK, job, text);
  }

  private void report(ProblemCause cause, String job, @Nullable String text) {
    loop.input((core, now) -> {
      if (text == null) {
        core.problems().solved(cause, job);
      } else {
        core.problems().report(now.epochMillis(), cause, job, text);
      }
    });
  }

  @Override
  public @Nullable String quorumRefusal() {
    String refusal = loop.lockRefusal();
    return refusal == null ? null : Advice.of(refusal);
  }

  @Override
  public boolean isQuorumChosen() {
    return loop.quorumRefusal() == null;
  }

  private Subscription add(@Nullable String job, CommanderTask task) {
    Objects.requireNonNull(task);
    loop.requireQuorum();
    if (tasks.requireData()) {
      loop.input((core, now) -> core.locks().jobData(now).setJobs(new Jobs()));
    }
    return tasks.add(job, task);
  }

  private final class Jobs implements JobData.Jobs {
    @Override
    public void begin(long term, @Nullable WriteGuard writeGuard) {
      if (writeGuard != null) {
        loop.shared().earlyReads().handleGrant();
      }
      loop.afterInput(loop.shared()::dropSucceeded);
      loop.afterInput(() ->
          tasks.handleData(term, writeGuard == null ? null : new Guard(loop.shared(), writeGuard)));
    }

    @Override
    public void end(long term) {
      loop.afterInput(() -> tasks.handleEnding(term));
    }
  }

  @Override
  public Subscription watchCommander(Consumer<? super Optional<Commander>> listener) {
    AtomicReference<@Nullable Optional<Commander>> last = new AtomicReference<>();
    Subscription subscription =
        events.subscribe(
            event -> event instanceof SwarmEvent.CommanderChanged,
            event -> {
              Optional<Commander> latest = commander();
              if (!latest.equals(last.getAndSet(latest))) {
                listener.accept(latest);
              }
            });
    loop.input((core, now) ->
        events.emitTo(
            subscription,
            new SwarmEvent.CommanderChanged(now.epochMillis(), null, core.topology().commander())));
    return subscription;
  }

  @Override
  public Subscription subscribe(Consumer<? super SwarmEvent> listener) {
    return events.subscribe(
        event ->
            event instanceof SwarmEvent.CommanderChanged
                || event instanceof SwarmEvent.CommanderConflict
                || event instanceof SwarmEvent.RoleChanged,
        listener);
  }
}

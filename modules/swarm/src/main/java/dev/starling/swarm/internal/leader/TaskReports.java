package dev.starling.swarm.internal.leader;

import dev.starling.core.SwarmCore;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Tells the core which tasks this node has, and what is wrong with them. Thread-safe. */
final class TaskReports {

  /** Identifies a problem. The shards of a group have one subject. */
  record Key(ProblemCause cause, String subject) {}

  /**
   * All that is reported.
   *
   * @param jobs the names of the commander's tasks
   * @param movable the names of those that a deputy runs if the commander lacks them
   * @param cannotRun whether one of those would run better on another node
   */
  record State(
      List<String> jobs, List<String> movable, boolean cannotRun, Map<Key, String> problems) {
    static final State NONE = new State(List.of(), List.of(), false, Map.of());
  }

  private final Consumer<BiConsumer<SwarmCore, Now>> inputs;
  private final AtomicReference<State> latest = new AtomicReference<>(State.NONE);

  /** Belongs to the event loop. */
  private State reported = State.NONE;

  TaskReports(Consumer<BiConsumer<SwarmCore, Now>> inputs) {
    this.inputs = inputs;
  }

  void update(State next) {
    if (!next.equals(latest.getAndSet(next))) {
      inputs.accept(this::report);
    }
  }

  private void report(SwarmCore core, Now now) {
    State next = Objects.requireNonNull(latest.get());
    for (Key key : reported.problems().keySet()) {
      if (!next.problems().containsKey(key)) {
        core.problems().solved(key.cause(), key.subject());
      }
    }
    next.problems()
        .forEach((key, text) ->
            core.problems().report(now.epochMillis(), key.cause(), key.subject(), text));
    core.topology().handleJobs(now, next.jobs(), next.movable(), next.cannotRun());
    reported = next;
  }
}

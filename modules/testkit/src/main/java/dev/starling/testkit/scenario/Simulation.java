package dev.starling.testkit.scenario;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a swarm that writes to the overlay under random faults, and checks it continuously: the
 * replica of each node against a log of all operations, and its view of the other nodes against the
 * messages that it received. The same seed gives the same run.
 */
public final class Simulation {
  public static final int MAX_NODES = 1_024;

  private final Plan plan;
  private final boolean printed;

  /**
   * The parameters of a simulation.
   *
   * @param nodes 1 to {@link #MAX_NODES}
   * @param length virtual time during which faults occur
   */
  public record Plan(int nodes, long seed, Set<Fault> faults, Duration length) {
    public Plan {
      if (nodes < 1 || nodes > MAX_NODES) {
        throw new IllegalArgumentException("nodes are 1 to " + MAX_NODES + ", got " + nodes);
      }
      if (length.isNegative() || length.isZero()) {
        throw new IllegalArgumentException("the length is above zero, got " + length);
      }
      faults = Set.copyOf(faults);
    }
  }

  /**
   * The result of a simulation.
   *
   * @param injected number of injected faults of each kind
   * @param operations number of writes and removals
   * @param unheld number of operations that were lost because the only node that had them died
   * @param comparisons number of comparisons between a key of a node and the log
   * @param messages number of messages sent
   * @param bytes total size of these messages
   * @param virtual virtual time that passed
   * @param healed virtual time between the end of all faults and the moment when all replicas were
   *     equal
   * @param wall real time that the simulation took
   * @param fingerprint hash of everything that happened; the same for the same plan
   * @param violation the first violated rule; null if there is none
   */
  public record Report(
      Plan plan,
      Map<Fault, Integer> injected,
      long operations,
      long unheld,
      long comparisons,
      long messages,
      long bytes,
      Duration virtual,
      Duration healed,
      Duration wall,
      String fingerprint,
      @Nullable AssertionError violation) {
    public Report {
      injected = Map.copyOf(injected);
    }
  }

  /** Creates a simulation; {@link #run()} starts it. */
  public Simulation(Plan plan) {
    this(plan, false);
  }

  /**
   * Creates a simulation; {@link #run()} starts it.
   *
   * @param printed whether to print each step to standard output
   */
  public Simulation(Plan plan, boolean printed) {
    this.plan = plan;
    this.printed = printed;
  }

  /** Runs the simulation to its end, or to the first violation. */
  public Report run() {
    return run(share -> {});
  }

  /**
   * Runs the simulation like {@link #run()}.
   *
   * @param progress receives the completed share of the length, 0 to 1
   */
  public Report run(DoubleConsumer progress) {
    long startNanos = System.nanoTime();
    OverlayScenario scenario =
        new OverlayScenario(plan.seed(), plan.nodes(), plan.faults(), plan.length(), printed);
    AssertionError violation = null;
    try {
      scenario.run(progress);
    } catch (AssertionError e) {
      violation = e;
    } catch (RuntimeException e) {
      violation = new AssertionError("a node failed on an input: " + e, e);
    }
    return new Report(
        plan,
        scenario.injected(),
        scenario.writeLog().log().size(),
        scenario.writeLog().possiblyLost(),
        scenario.writeLog().comparisons(),
        scenario.world().messages(),
        scenario.world().bytes(),
        Duration.ofNanos(scenario.world().nowNanos()),
        scenario.healedWithin(),
        Duration.ofNanos(System.nanoTime() - startNanos),
        scenario.world().trace().fingerprint(),
        violation);
  }
}

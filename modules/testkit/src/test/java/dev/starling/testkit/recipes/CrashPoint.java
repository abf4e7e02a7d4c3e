package dev.starling.testkit.recipes;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.StarlingException;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.Internals;
import dev.starling.testkit.VirtualNode;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;

/** Three voters with disks, one of which is killed at one moment of a program. */
final class CrashPoint {
  /** A blocking call of the test kit lets the time pass in such steps. */
  private static final Duration STEP = Duration.ofMillis(1);

  /** The node that runs the program, and the one that dies. The node a leads, and c survives. */
  enum Victim {
    CALLER("b", "b"),
    LEADER("b", "a"),
    CALLER_THAT_LEADS("a", "a");

    final String caller;
    final String node;

    Victim(String caller, String node) {
      this.caller = caller;
      this.node = node;
    }
  }

  final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
  private final Victim victim;
  private final Duration delay;
  private boolean hasOutlivedProgram;

  private CrashPoint(Victim victim, Duration delay) {
    this.victim = victim;
    this.delay = delay;
    swarm.add("a", "b", "c");
    for (String node : swarm.nodes()) {
      swarm.configure(node, it -> it.dataDirectory(Path.of("data")));
    }
    swarm.start("a", "b", "c");
    swarm.nodes().forEach(node -> swarm.node(node).awaitReady(ofSeconds(30)));
    swarm.node("c").sync();
    assertEquals(Role.COMMANDER, swarm.node("a").topology().role());
  }

  /** Returns such a swarm for a test that makes its own faults. */
  static CrashPoint withoutCrash() {
    return new CrashPoint(Victim.CALLER, Duration.ZERO);
  }

  /**
   * Runs a scenario in a new swarm for each moment, until its program has ended before the crash.
   *
   * @return the different results of the scenario, which tell what the crashes have hit
   */
  static <T> Set<T> sweep(Victim victim, Function<CrashPoint, T> scenario) {
    Set<T> results = new HashSet<>();
    for (int step = 0; step < 500; step++) {
      CrashPoint point = new CrashPoint(victim, STEP.multipliedBy(step));
      try {
        results.add(scenario.apply(point));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(victim + " killed after " + point.delay, e);
      }
      if (point.hasOutlivedProgram) {
        return results;
      }
    }
    throw new AssertionError("the program does not end");
  }

  VirtualNode caller() {
    return swarm.node(victim.caller);
  }

  VirtualNode survivor() {
    return swarm.node("c");
  }

  SharedMap<String, String> map(String node, String name) {
    return swarm.node(node).map(name, String.class, String.class);
  }

  /** Runs a program and kills the victim. Returns whether the program has ended normally. */
  boolean crashDuring(Runnable program) {
    Internals.worldOf(swarm).eventQueue().after(delay.toNanos(), () -> swarm.kill(victim.node));
    boolean succeeded = false;
    try {
      program.run();
      succeeded = true;
    } catch (StarlingException | OverlayException _) {
      // The manual tells programs to expect these.
    } catch (IllegalStateException e) {
      if (caller().isAlive()) {
        throw e; // Only a node that has ended may refuse calls in this way.
      }
    }
    hasOutlivedProgram = swarm.node(victim.node).isAlive();
    assertTrue(swarm.advanceUntil(() -> !swarm.node(victim.node).isAlive(), ofSeconds(1)));
    return succeeded;
  }

  /** Lets the lease of a dead node end, also if that node was the leader. */
  void outlastLeases() {
    swarm.advance(ofSeconds(22));
  }

  void restart() {
    swarm.start(victim.node);
  }

  void isolate(String node) {
    swarm.nodes().stream().filter(it -> !it.equals(node)).forEach(it -> swarm.cut(node, it));
  }
}

package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.Voters;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.port.Now;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.simulator.check.TermChecker;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.Shutdown;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** The instances of one service in a simulated world, for tests that read as stories. */
final class Service {
  final TermChecker checker = new TermChecker();
  final World world;

  Service(long seed, Quorum quorum, boolean disks) {
    this(seed, quorum, disks, false);
  }

  /** Creates a service whose disks keep either only votes and locks, or all state and can fail. */
  Service(long seed, Quorum quorum, boolean keepsVotes, boolean keepsState) {
    world =
        new World(
            new WorldSettings(
                seed,
                false,
                false,
                OverlayConfig.DEFAULT,
                TopologyConfig.DEFAULT.withQuorum(quorum),
                keepsVotes,
                keepsState,
                List.of(checker::observe)));
  }

  /** Starts instances one after the other, and gives them time to settle. */
  Service start(String... hosts) {
    for (String host : hosts) {
      world.add(host);
      world.start(host);
      world.advance(Duration.ofMillis(300));
    }
    return await(15);
  }

  Service await(int seconds) {
    world.advance(Duration.ofSeconds(seconds));
    return this;
  }

  /** Stops instances cleanly and at once, and returns what they could not hand over. */
  List<String> stop(String... hosts) {
    List<Shutdown> all = new ArrayList<>();
    for (String host : hosts) {
      all.add(terminate(host));
    }
    assertTrue(
        world.advanceUntil(() -> all.stream().allMatch(Shutdown::isOver), Duration.ofSeconds(30)));
    await(1);
    return all.stream().flatMap(shutdown -> shutdown.missed().stream()).toList();
  }

  /** Begins a clean stop. */
  Shutdown terminate(String host) {
    SimulatedProcess process = world.requireProcess(host);
    return new Shutdown(process, () -> checker.tasksEnded(process));
  }

  void cut(List<String> zone, List<String> others) {
    zone.forEach(far -> others.forEach(near -> world.cut(far, near)));
  }

  /** Returns the host that commands, or "nobody". */
  String commander() {
    SimulatedProcess commander = checker.commander();
    return commander == null ? "nobody" : commander.host();
  }

  /** Runs an action within an input of a process. */
  void on(String host, BiConsumer<SwarmCore, Now> action) {
    RuntimeException[] thrown = new RuntimeException[1];
    world
        .requireProcess(host)
        .input(
            CoreInput.of(CoreInput.Kind.PROMOTE, host),
            (core, now) -> {
              try {
                action.accept(core, now);
              } catch (RuntimeException e) {
                thrown[0] = e;
              }
            });
    if (thrown[0] != null) {
      throw thrown[0];
    }
    await(1);
  }

  void promote(String host, String node, Role role) {
    on(host, (core, now) -> core.topology().promote(now, node, role));
  }

  /** Returns the problems of one kind that a process reports. */
  String problems(String host, Problem.Kind kind) {
    return world.requireProcess(host).core().problems().all().stream()
        .filter(problem -> problem.kind() == kind)
        .map(Problem::text)
        .collect(Collectors.joining("\n"));
  }

  Voters voters(String host) {
    return world.requireProcess(host).core().topology().voters();
  }

  List<String> seats(String host) {
    return voters(host).seats().stream().map(Voters.Voter::node).toList();
  }

  boolean isReady(String host) {
    SimulatedProcess process = world.requireProcess(host);
    return process.core().lifecycle().readiness(process.now()).isReady();
  }
}

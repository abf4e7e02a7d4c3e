package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Rights;
import dev.starling.core.port.Now;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.Star;
import dev.starling.testkit.world.CoreInput;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A base, an office behind it, and restricted trucks whose own rights say nothing else. */
final class GuardedFleet {
  static final String BASE = "base@hq";
  static final String OFFICE = "office@hq";
  static final String TRUCK = "truck1@fleet";
  static final String OTHER = "truck10@fleet";
  static final String GRANTS = "to:*@hq publish:alarms/{name} subscribe:weather tag:firmware";
  static final Rights OF_TRUCKS = Rights.parse("truck*@fleet restricted");

  final Star star = new Star(1);
  final VirtualSwarm swarm = star.swarm;

  GuardedFleet() {
    for (String name : List.of(BASE, OFFICE)) {
      star.start(name, node -> node.rights(rights(GRANTS)).dataDirectory(Path.of("data")), BASE);
    }
    swarm.advance(ofSeconds(15));
    startTruck(TRUCK);
    startTruck(OTHER);
  }

  static Rights rights(String grants) {
    return Rights.parse("*@hq all\nunlisted refuse\ntruck*@fleet restricted " + grants);
  }

  void startTruck(String name) {
    start(name, node -> node.leaf(true).rights(OF_TRUCKS).dataDirectory(Path.of("data")));
  }

  void start(String name, Consumer<SwarmBuilder> settings) {
    star.start(name, settings, BASE);
    settle();
  }

  void settle() {
    swarm.advance(ofSeconds(6));
  }

  void grant(String grants) {
    apply(rights(grants));
  }

  /** The nodes read their files at different times. */
  void apply(Rights rights) {
    for (String name : List.of(BASE, OFFICE)) {
      input(name, (core, now) -> core.sessions().handleRights(rights));
      settle();
    }
  }

  void input(String node, BiConsumer<SwarmCore, Now> input) {
    worldOf(swarm).requireProcess(node).input(CoreInput.of(CoreInput.Kind.WRITE, node), input);
    swarm.advance(Duration.ofMillis(10));
  }

  List<String> codes(String node) {
    return swarm.node(node).problems().stream().map(Problem::code).distinct().toList();
  }

  void assertProblem(String node, String code, String words) {
    List<Problem> all = swarm.node(node).problems();
    assertTrue(
        all.stream().anyMatch(it -> it.code().equals(code) && it.text().contains(words)),
        node + ": " + all);
  }
}

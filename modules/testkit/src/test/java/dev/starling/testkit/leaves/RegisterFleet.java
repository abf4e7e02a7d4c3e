package dev.starling.testkit.leaves;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.ClockFleet;
import java.util.List;

/** Bases and leaves that all have the setting {@code register}. Trucks are restricted leaves. */
final class RegisterFleet {
  static final String MAP = "vehicles";

  final ClockFleet clocks;
  final VirtualSwarm swarm;

  RegisterFleet(long seed, List<String> bases, List<String> leaves) {
    clocks = new ClockFleet(seed, bases, leaves);
    swarm = clocks.swarm;
    Rights rights =
        Rights.parse(
            "base*@* all\nvan*@* all\nunlisted refuse\ntruck*@* restricted tag:* write:maps/m/*");
    swarm.nodes().forEach(node -> swarm.configure(node, it -> it.rights(rights).register(MAP)));
  }

  String nameOf(String host) {
    return clocks.world.nodeOn(host);
  }

  SharedMap<String, Value> entries(String base) {
    return swarm.node(base).map(MAP, String.class, Value.class);
  }

  Value entry(String base, String leaf) {
    return entries(base).get(nameOf(leaf)).orElseThrow();
  }

  long contact(String base, String leaf) {
    return entry(base, leaf).integer("lastContactAt");
  }

  List<String> problems(String node) {
    return swarm.node(node).problems().stream().map(Problem::code).toList();
  }
}

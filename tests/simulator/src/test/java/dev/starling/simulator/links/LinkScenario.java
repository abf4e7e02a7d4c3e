package dev.starling.simulator.links;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.SwarmEvent;
import dev.starling.testkit.Starts;
import dev.starling.testkit.VirtualSwarm;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;

/** A swarm on shaped links, the changes that its links undergo, and the rules at its end. */
final class LinkScenario {
  /** The round trips of a dial and of the greeting after it. */
  private static final int ROUND_TRIPS_TO_CONNECT = 7;

  final VirtualSwarm swarm;
  final Timeline timeline;
  final Paths paths;
  final LinkChecker checker;
  final List<String> nodes;
  final boolean majority;
  private final long seed;
  private String commander = "";
  private boolean commanderMayChange = true;

  LinkScenario(long seed, boolean printed, boolean staticHosts, Quorum quorum, String... names) {
    this.seed = seed;
    this.swarm = new VirtualSwarm(seed, staticHosts, quorum);
    swarm.add(names);
    this.nodes = List.of(names);
    this.majority = quorum.size() > 1;
    this.timeline = new Timeline(swarm, printed);
    this.paths = new Paths(swarm);
    this.checker = new LinkChecker(timeline, paths);
  }

  /** Starts the nodes, and waits until they agree on a commander. */
  Traffic start() {
    paths.hops().forEach(timeline::log);
    for (String node : nodes) {
      Starts.begin(swarm, node);
      swarm.node(node).subscribe(event -> observe(node, event));
    }
    timeline.advance(15);
    if (!timeline.advanceUntil(() -> swarm.isFullyConnected() && agreeOnCommander(), 90)) {
      checker.violated("start", "no commander, or missing links: %s", swarm.missingLinks());
    }
    commander = commanderAt(nodes.get(0)).map(Commander::node).orElse("");
    expectLosses();
    return new Traffic(swarm, timeline, paths, checker, new SplittableRandom(seed));
  }

  /** Some losses in a row stop TCP for longer than a lease. */
  void expectLosses() {
    commanderMayChange = 8 * paths.worst(paths::stall) > LinkChecker.SUSPECT_AFTER;
  }

  private Optional<Commander> commanderAt(String node) {
    return swarm.node(node).topology().commander();
  }

  private boolean agreeOnCommander() {
    Optional<Commander> first = commanderAt(nodes.get(0));
    return first.isPresent() && nodes.stream().map(this::commanderAt).allMatch(first::equals);
  }

  private void observe(String node, SwarmEvent event) {
    if (event instanceof SwarmEvent.StatusChange
        || event instanceof SwarmEvent.LinkChanged
        || event instanceof SwarmEvent.CommanderChanged) {
      timeline.log(node + ": " + event);
    }
    if (event instanceof SwarmEvent.CommanderChanged
        && node.equals(commander)
        && !commanderMayChange) {
      checker.violated("commander lost", "%s lost its term at %.1f s", node, timeline.now());
    }
  }

  /** After a fall of the rate, what the path held at the old rate must drain at the new one. */
  void changeRate(Paths.Hop hop, long bitsPerSecond) {
    double slower = Math.max(1, (double) hop.shape().bitsPerSecond() / bitsPerSecond);
    double drain = slower * checker.worstBound();
    hop.set(hop.shape().withRate(bitsPerSecond));
    timeline.log("--- " + hop);
    checker.disturb(drain + 2 * checker.worstBound());
    commanderMayChange |= drain + 8 * paths.worst(paths::stall) > LinkChecker.SUSPECT_AFTER;
  }

  /** Cuts one link for a while. Another node must reach both ends, and so becomes a relay. */
  void cut(String from, String to, boolean bothWays, double seconds) {
    timeline.log("--- cut from " + from + " to " + to + (bothWays ? " and back" : ""));
    swarm.cutOneWay(from, to);
    if (bothWays) {
      swarm.cutOneWay(to, from);
    }
    checker.setCut(Set.of(from, to));
    checker.disturb(1.5 * LinkChecker.SUSPECT_AFTER + checker.worstBound());
    commanderMayChange |= !majority;
    timeline.advance(seconds);
    timeline.log("--- heal");
    swarm.heal(from, to);
    checker.disturb(timeToReconnect());
    checker.setCut(Set.of());
  }

  /** Cuts all links of a node for a while. */
  void isolate(String node, double seconds) {
    timeline.log("--- isolate " + node);
    List<String> others = nodes.stream().filter(other -> !other.equals(node)).toList();
    others.forEach(other -> swarm.cut(node, other));
    // The critical messages of the outage leave first. They use a fifth of a link at most.
    double backlog = 0.4 * Math.min(seconds, 60) * Math.min(1, 10_000 / paths.leastShare());
    checker.disturb(seconds + timeToReconnect() + backlog);
    commanderMayChange |= !majority || node.equals(commander) || nodes.size() < 3;
    timeline.advance(seconds);
    timeline.log("--- heal");
    others.forEach(other -> swarm.heal(node, other));
  }

  /** Lets a link lose all packets for a while. */
  void fade(Paths.Hop hop, double seconds) {
    timeline.log("--- " + hop.name + " fades for " + seconds + " s");
    hop.fade(seconds);
    checker.disturb(1.4 * seconds + timeToReconnect());
    commanderMayChange = true;
    timeline.advance(seconds);
  }

  /** Kills a node that sends nothing of its own, and starts it again without its data. */
  void restart(String node, Traffic traffic) {
    timeline.log("--- restart " + node);
    swarm.kill(node);
    checker.killed(node);
    Starts.begin(swarm, node);
    traffic.listen(node);
    // A voter without its disk waits for a lease before it votes.
    checker.disturb(2 * LinkChecker.SUSPECT_AFTER + timeToReconnect());
    commanderMayChange = true;
  }

  private double timeToReconnect() {
    return LinkChecker.SUSPECT_AFTER
        + paths.worst((a, b) ->
            ROUND_TRIPS_TO_CONNECT * paths.roundTrip(a, b)
                + 4_000 / paths.share(a, b)
                + 2 * paths.stall(a, b));
  }

  /** Ends the traffic of a run that is only a yardstick, and lets its messages arrive. */
  LinkChecker finishAsYardstick() {
    timeline.stopActions();
    timeline.advance(checker.worstBound());
    return checker;
  }

  /** Ends the traffic, and returns the first violation of each rule. */
  SortedMap<String, String> finish(Traffic traffic) {
    timeline.log("--- the traffic ends");
    timeline.stopActions();
    double busy = timeline.now();
    double allowed = 30 + timeToReconnect() + traffic.timeForData();
    if (!timeline.advanceUntil(traffic::haveDataConverged, allowed)) {
      checker.violated("data converge", "the data differ %.0f s after the last write", allowed);
    }
    timeline.advanceUntil(checker::haveCriticalsEnded, 65);
    // Two floods at twice the rate of a link that has become eight times slower.
    if (!timeline.advanceUntil(traffic::areQueuesEmpty, 40 * busy)) {
      checker.violated("queues drain", "messages still wait at %.0f s", timeline.now());
    }
    if (!timeline.advanceUntil(() -> swarm.isFullyConnected() && agreeOnCommander(), 60)) {
      checker.violated("end", "no commander, or missing links: %s", swarm.missingLinks());
    }
    return checker.finish();
  }
}

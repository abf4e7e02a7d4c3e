package dev.starling.beam.networks;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Lan;
import dev.starling.beam.support.OverlayNode;
import dev.starling.beam.support.OverlayProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Cuts single directions between three hosts with a quorum of two: a node ignores messages from
 * peers that it cannot answer. Then tests four hosts with a quorum of three that are connected only
 * partially.
 */
public final class TopologyOneWayScenario {
  private static final Duration BOUND = Duration.ofSeconds(60);
  private static final Duration STEADY = Duration.ofSeconds(6);

  private final Lan lan;
  private final List<Lan.Host> hosts = new ArrayList<>();
  private final List<OverlayProcess> nodes = new ArrayList<>();

  private TopologyOneWayScenario(Lan lan) {
    this.lan = lan;
  }

  /**
   * @param args {@code one-way} or {@code views}
   */
  public static void main(String[] args) throws Exception {
    try (Lan lan = new Lan()) {
      TopologyOneWayScenario scenario = new TopologyOneWayScenario(lan);
      try {
        if (args[0].equals("one-way")) {
          scenario.start(3, 2);
          scenario.cutOneWay();
        } else {
          scenario.start(4, 3);
          scenario.connectPartially();
        }
      } finally {
        scenario.nodes.forEach(OverlayProcess::close);
      }
    }
  }

  /** Starts connected nodes. Afterwards the commander is the first element of {@link #nodes}. */
  private void start(int count, int quorum) throws Exception {
    for (int i = 0; i < count; i++) {
      Lan.Host host = lan.addHost();
      hosts.add(host);
      OverlayProcess node = OverlayProcess.start(host, OverlayProcess.Times.SHORT, quorum);
      nodes.forEach(other -> node.act("connect " + other.name()));
      nodes.add(node);
    }
    Await.until("all have the same commander", BOUND, () -> agreedCommander(nodes) != null);
    // Later nodes cannot vote until 1.1 leases and one interval after their start.
    Await.throughout("all have the same commander", STEADY, () -> agreedCommander(nodes) != null);
    int at = nodes.indexOf(named(agreedCommander(nodes)));
    nodes.add(0, nodes.remove(at));
    hosts.add(0, hosts.remove(at));
  }

  /**
   * Drops everything that the commander sends, while it still receives. The others must elect
   * another commander; the old one must step down and not disturb them.
   */
  private void cutOneWay() {
    OverlayProcess old = nodes.get(0);
    List<OverlayProcess> others = nodes.subList(1, 3);
    final long firstTerm = term(old);
    watch();
    lan.cutOneWay(hosts.get(0), hosts.get(1));
    lan.cutOneWay(hosts.get(0), hosts.get(2));
    Await.until("the other two elected one of them", BOUND, () -> others.contains(leader(others)));
    Await.until(
        "the former commander has stepped down",
        BOUND,
        () -> !old.ask("commander").equals(old.name()));
    String next = agreedCommander(others);
    final long nextTerm = term(others.get(0));
    check(nextTerm > firstTerm, "the token rose");
    Await.throughout("the two follow " + next, STEADY, () -> next.equals(agreedCommander(others)));
    check(term(others.get(0)) == nextTerm, "the former commander did not cause further elections");

    Lan.healOneWay(hosts.get(0), hosts.get(1));
    Lan.healOneWay(hosts.get(0), hosts.get(2));
    Await.until("all have the same commander again", BOUND, () -> agreedCommander(nodes) != null);
    check(
        next.equals(agreedCommander(nodes)),
        "the new commander stays, although an older node is back");
    assertNeverTwo();
  }

  /**
   * Cuts the link between the first and the last node. Each of them reaches a quorum of three and
   * could win, but only one may do so at a time.
   */
  private void connectPartially() {
    final String first = agreedCommander(nodes);
    final long firstTerm = term(nodes.get(0));
    watch();
    lan.cut(hosts.get(0), hosts.get(3));
    Await.throughout("all follow " + first, STEADY, () -> first.equals(agreedCommander(nodes)));
    check(term(nodes.get(3)) == firstTerm, "the commander stays when one link is cut");

    // The commander keeps one other voter, which is less than a quorum. The other three nodes have
    // a quorum.
    lan.cut(hosts.get(0), hosts.get(2));
    Await.until(
        "the other three elected one of them, and the former commander follows it through a relay",
        BOUND,
        () -> nodes.subList(1, 4).contains(leader(nodes)));
    check(term(nodes.get(0)) > firstTerm, "the token rose");
    String next = agreedCommander(nodes);
    Await.throughout("all follow " + next, STEADY, () -> next.equals(agreedCommander(nodes)));

    lan.heal(hosts.get(0), hosts.get(2));
    lan.heal(hosts.get(0), hosts.get(3));
    Await.until("all have the same commander again", BOUND, () -> agreedCommander(nodes) != null);
    assertNeverTwo();
  }

  private void watch() {
    nodes.forEach(node -> node.act("watch"));
  }

  /**
   * Checks the periods in which the nodes considered themselves the commander. All nodes use the
   * same wall clock.
   */
  private void assertNeverTwo() {
    List<OverlayNode.CommandPeriod> periods = new ArrayList<>();
    for (OverlayProcess node : nodes) {
      for (String text : node.ask("periods").split(",")) {
        if (!text.isEmpty()) {
          periods.add(OverlayNode.CommandPeriod.parse(text));
        }
      }
    }
    check(periods.size() > 1, "the commander has changed");
    for (int i = 0; i < periods.size(); i++) {
      for (int j = 0; j < i; j++) {
        check(
            !periods.get(i).overlaps(periods.get(j)),
            "two nodes were commander at the same time: " + periods);
      }
    }
  }

  private OverlayProcess named(String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
  }

  /** Returns the commander that all nodes follow; null if they differ. */
  private OverlayProcess leader(List<OverlayProcess> followers) {
    String name = agreedCommander(followers);
    return name == null ? null : named(name);
  }

  private static String agreedCommander(List<OverlayProcess> nodes) {
    List<String> agreedCommander =
        nodes.stream().map(node -> node.ask("commander")).distinct().toList();
    return agreedCommander.size() == 1 && !agreedCommander.get(0).equals("none")
        ? agreedCommander.get(0)
        : null;
  }

  private static long term(OverlayProcess node) {
    return Long.parseLong(node.ask("term"));
  }

  private static void check(boolean holds, String what) {
    if (!holds) {
      throw new AssertionError("check failed: " + what);
    }
  }
}

package dev.starling.beam.networks;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Lan;
import dev.starling.beam.support.OverlayProcess;
import dev.starling.beam.support.Results;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Cuts two of five hosts off, with a quorum of three. The two must lose their commander within the
 * lease, and the others must elect one with a higher token. After the partition heals, all must
 * follow the same one.
 */
public final class TopologyPartitionScenario {
  private static final Duration BOUND = Duration.ofSeconds(60);

  private final List<Lan.Host> hosts = new ArrayList<>();
  private final List<OverlayProcess> nodes = new ArrayList<>();

  public static void main(String[] args) throws Exception {
    TopologyPartitionScenario scenario = new TopologyPartitionScenario();
    try (Lan lan = new Lan()) {
      scenario.run(lan);
    } finally {
      scenario.nodes.forEach(OverlayProcess::close);
    }
  }

  private void run(Lan lan) throws Exception {
    for (int i = 0; i < 5; i++) {
      Lan.Host host = lan.addHost();
      hosts.add(host);
      OverlayProcess node = OverlayProcess.start(host, OverlayProcess.Times.SHORT, 3);
      nodes.forEach(other -> node.act("connect " + other.name()));
      nodes.add(node);
    }
    Await.until("all five follow one", BOUND, () -> agreedCommander(nodes) != null);
    // Later nodes cannot vote until 1.1 leases and one interval after their start.
    Await.throughout(
        "all five follow one", Duration.ofSeconds(5), () -> agreedCommander(nodes) != null);
    String first = agreedCommander(nodes);
    long firstTerm = term(nodes.get(0));
    // Move the commander to the smaller side of the partition.
    int at = indexOf(first);
    OverlayProcess commander = nodes.remove(at);
    nodes.add(0, commander);
    hosts.add(0, hosts.remove(at));
    List<OverlayProcess> two = nodes.subList(0, 2);
    List<OverlayProcess> three = nodes.subList(2, 5);

    long cutNanos = System.nanoTime();
    between(lan::cut);
    Await.until(
        "the two have no commander",
        BOUND,
        () -> two.stream().allMatch(node -> node.ask("commander").equals("none")));
    final long noneMillis = (System.nanoTime() - cutNanos) / 1_000_000;
    Await.until(
        "the three have elected one of them",
        BOUND,
        () ->
            agreedCommander(three) != null
                && three.stream().anyMatch(n -> n.name().equals(agreedCommander(three))));
    final long nextMillis = (System.nanoTime() - cutNanos) / 1_000_000;
    check(term(three.get(0)) > firstTerm, "the token of the three is higher");
    check(
        two.stream().allMatch(n -> n.ask("commander").equals("none")),
        "the two still have no commander");

    between(lan::heal);
    Await.until(
        "all five have the same commander again", BOUND, () -> agreedCommander(nodes) != null);
    Results.record(
        "five nodes with a quorum of three; the commander and one other node cut off",
        String.format(
            "the two had no commander after %d ms, the three had another one after %d ms; leases of 1,500 ms",
            noneMillis, nextMillis));
  }

  private int indexOf(String name) {
    for (int i = 0; i < nodes.size(); i++) {
      if (nodes.get(i).name().equals(name)) {
        return i;
      }
    }
    throw new AssertionError(name + " is not one of the five nodes");
  }

  private interface Change {
    void of(Lan.Host one, Lan.Host other);
  }

  private void between(Change change) {
    for (Lan.Host one : hosts.subList(0, 2)) {
      for (Lan.Host other : hosts.subList(2, 5)) {
        change.of(one, other);
      }
    }
  }

  private static long term(OverlayProcess node) {
    return Long.parseLong(node.ask("term"));
  }

  private static String agreedCommander(List<OverlayProcess> nodes) {
    List<String> followed = nodes.stream().map(node -> node.ask("commander")).distinct().toList();
    return followed.size() == 1 && !followed.get(0).equals("none") ? followed.get(0) : null;
  }

  private static void check(boolean holds, String what) {
    if (!holds) {
      throw new AssertionError("check failed: " + what);
    }
  }
}

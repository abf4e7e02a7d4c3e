package dev.starling.beam.networks;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Lan;
import dev.starling.beam.support.OverlayNode;
import dev.starling.beam.support.OverlayProcess;
import dev.starling.beam.support.Results;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Three hosts with a quorum of two, and no data directories. The commander is cut off; its only
 * supporter restarts, and the third voter starts for the first time. The two must not elect anybody
 * before the commander's lease has ended.
 */
public final class TopologyRestartScenario {
  private static final Duration BOUND = Duration.ofSeconds(60);

  /** Long intervals, so that the lease outlasts the start of a process on a busy machine. */
  private static final OverlayProcess.Times TIMES =
      new OverlayProcess.Times(300, 6_000, 12_000, 2_000);

  private final List<Lan.Host> hosts = new ArrayList<>();
  private final List<OverlayProcess> nodes = new ArrayList<>();

  public static void main(String[] args) throws Exception {
    TopologyRestartScenario scenario = new TopologyRestartScenario();
    try (Lan lan = new Lan()) {
      scenario.run(lan);
    } finally {
      scenario.nodes.forEach(OverlayProcess::close);
    }
  }

  private void run(Lan lan) throws Exception {
    for (int i = 0; i < 3; i++) {
      hosts.add(lan.addHost());
    }
    final List<OverlayProcess> first = start(hosts.subList(0, 2));
    Await.until(
        "the first two nodes have the same commander", BOUND, () -> agreedCommander(first) != null);
    int at = agreedCommander(first).equals(first.get(0).name()) ? 0 : 1;
    final OverlayProcess commander = first.get(at);
    final Lan.Host cutOff = hosts.remove(at);
    Await.throughout(
        "the commander stays", Duration.ofSeconds(1), () -> agreedCommander(first) != null);

    hosts.forEach(host -> lan.cut(cutOff, host));
    long cutNanos = System.nanoTime();
    first.get(1 - at).kill();
    final List<OverlayProcess> others = start(hosts);
    Await.until(
        "the others have elected one of them", BOUND, () -> agreedCommander(others) != null);
    long nextMillis = (System.nanoTime() - cutNanos) / 1_000_000;
    for (OverlayProcess other : others) {
      for (OverlayNode.CommandPeriod period : periods(other)) {
        for (OverlayNode.CommandPeriod before : periods(commander)) {
          if (period.overlaps(before)) {
            throw new AssertionError("commander during " + before + ", and another node " + period);
          }
        }
      }
    }
    Results.record(
        "three voters; the commander cut off, another one restarted, and a new one started",
        String.format("another commander after %d ms; leases of 6,000 ms", nextMillis));
  }

  private List<OverlayProcess> start(List<Lan.Host> on) {
    List<CompletableFuture<OverlayProcess>> starting =
        on.stream().map(host -> CompletableFuture.supplyAsync(() -> start(host))).toList();
    List<OverlayProcess> started = starting.stream().map(CompletableFuture::join).toList();
    nodes.addAll(started);
    started.forEach(node -> node.act("watch"));
    started.get(0).act("connect " + started.get(1).name());
    return started;
  }

  private static OverlayProcess start(Lan.Host host) {
    try {
      return OverlayProcess.start(host, TIMES, 2);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<OverlayNode.CommandPeriod> periods(OverlayProcess node) {
    String all = node.ask("periods");
    return all.isEmpty()
        ? List.of()
        : Stream.of(all.split(",")).map(OverlayNode.CommandPeriod::parse).toList();
  }

  private static String agreedCommander(List<OverlayProcess> nodes) {
    List<String> followed = nodes.stream().map(node -> node.ask("commander")).distinct().toList();
    return followed.size() == 1 && !followed.get(0).equals("none") ? followed.get(0) : null;
  }
}

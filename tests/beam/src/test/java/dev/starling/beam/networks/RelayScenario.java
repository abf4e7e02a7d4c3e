package dev.starling.beam.networks;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Lan;
import dev.starling.beam.support.OverlayProcess;
import dev.starling.beam.support.OverlayProcess.Arrival;
import dev.starling.beam.support.OverlaySwarm;
import dev.starling.beam.support.Results;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/**
 * Two hosts reach each other only through two others. State must converge and messages must arrive.
 * The end of the relay in use may only delay them.
 */
final class RelayScenario {
  private static final OverlayProcess.Times TIMES = OverlayProcess.Times.SHORT;
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final Duration BOUND = Duration.ofSeconds(150);

  private final int count;
  private final TreeMap<String, String> expected = new TreeMap<>();
  private OverlaySwarm swarm = new OverlaySwarm();
  private OverlayProcess a;
  private OverlayProcess b;

  private RelayScenario(int count) {
    this.count = count;
  }

  /**
   * @param args the number of critical messages that are sent while the relay is killed
   */
  public static void main(String[] args) throws Exception {
    RelayScenario scenario = new RelayScenario(Integer.parseInt(args[0]));
    try (Lan lan = new Lan()) {
      scenario.run(lan);
    } finally {
      scenario.swarm.close();
    }
  }

  private void run(Lan lan) throws Exception {
    List<Lan.Host> hosts = List.of(lan.addHost(), lan.addHost(), lan.addHost(), lan.addHost());
    lan.cut(hosts.get(0), hosts.get(1));
    swarm = OverlaySwarm.onHosts(hosts, TIMES);
    a = swarm.node(0);
    b = swarm.node(1);
    OverlayProcess one = swarm.node(2);
    OverlayProcess other = swarm.node(3);
    one.act("connect " + other.name());
    for (OverlayProcess relay : List.of(one, other)) {
      relay.act("connect " + a.name());
      relay.act("connect " + b.name());
    }
    swarm.awaitHealthy();
    try {
      Await.until(
          "both have a route through a relay",
          SOON,
          () -> isVia(a, b, one, other) && isVia(b, a, one, other));
    } catch (AssertionError e) {
      String links = a.ask("link " + b.name()) + " and " + b.ask("link " + a.name());
      throw new AssertionError(links, e);
    }
    converge("first");
    sendEachPriority(a, b, "there");
    sendEachPriority(b, a, "back");
    killRelay(one, other);
    converge("second");
    sendEachPriority(a, b, "resumed");
  }

  private static boolean isVia(OverlayProcess from, OverlayProcess to, OverlayProcess... relays) {
    String via = from.ask("via " + to.name());
    return List.of(relays).stream().anyMatch(relay -> relay.name().equals(via));
  }

  private void converge(String text) {
    put(a, "of-a", text);
    put(b, "of-b", text);
    swarm.awaitAll(expected);
  }

  private void put(OverlayProcess node, String id, String text) {
    node.act("put " + id + " " + text);
    expected.put("entity/" + id, text);
  }

  /**
   * Sends a message of each priority. Relays forward only critical and high ones, since the quality
   * of a relayed link is always "disconnected".
   */
  private static void sendEachPriority(OverlayProcess from, OverlayProcess to, String text) {
    check(from, "quality " + to.name(), "disconnected");
    String send = "send " + to.name() + " ";
    for (String priority : List.of("normal", "low")) {
      check(from, send + priority + " not-" + text, "dropped:not_connected");
    }
    assertAccepted(from.ask(send + "critical c-" + text));
    check(from, "became c-" + text, "delivered");
    assertAccepted(from.ask(send + "high h-" + text));
    check(from, "became h-" + text, "sent");
    Await.until(
        "exactly the two messages arrived",
        SOON,
        () -> {
          List<String> received = List.of(to.ask("received").split(","));
          return received.contains("c-" + text + "=critical")
              && received.contains("h-" + text + "=high")
              && received.stream().noneMatch(each -> each.startsWith("not-"));
        });
  }

  private void killRelay(OverlayProcess one, OverlayProcess other) {
    a.act("stream " + b.name() + " 0 " + count);
    Await.until("some messages arrived", SOON, () -> b.arrivals().size() >= count / 10);
    OverlayProcess used = isVia(a, b, one) ? one : other;
    OverlayProcess remaining = used == one ? other : one;
    int before = b.arrivals().size();
    swarm.remove(used);
    long killNanos = System.nanoTime();
    Await.until("the other relay is used", SOON, () -> isVia(a, b, remaining));
    Await.until("more messages arrived", SOON, () -> b.arrivals().size() > before + 256);
    long againMillis = (System.nanoTime() - killNanos) / 1_000_000;
    Await.until("all messages arrived", BOUND, () -> b.arrivals().size() >= count);
    Await.until(
        "all are acknowledged",
        BOUND,
        () -> a.ask("streamed").startsWith("delivered=" + count + " lost=0"));
    List<Arrival> arrivals = b.arrivals();
    for (int i = 0; i < arrivals.size(); i++) {
      if (arrivals.get(i).number() != i || arrivals.get(i).redelivered()) {
        throw new AssertionError("at index " + i + ": " + arrivals.get(i));
      }
    }
    Results.record(
        count + " critical messages, the relay in use killed while another one runs",
        "none lost, none duplicated; resumed after " + againMillis + " ms, " + before + " before");
  }

  private static void check(OverlayProcess node, String command, String expected) {
    String answer = node.ask(command);
    if (!answer.equals(expected)) {
      throw new AssertionError(node.name() + ", " + command + ": " + answer + ", not " + expected);
    }
  }

  /** The first outcome is "queued" while a busy relay has not confirmed the last window. */
  private static void assertAccepted(String outcome) {
    assertTrue(List.of("sent", "queued").contains(outcome), outcome);
  }
}

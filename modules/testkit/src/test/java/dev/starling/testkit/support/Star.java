package dev.starling.testkit.support;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Commander;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Ordinary nodes, and leaves behind NAT that ping every 10 s. */
public final class Star {
  public final VirtualSwarm swarm;

  public Star(long seed) {
    swarm = new VirtualSwarm(seed, false, Quorum.ONE);
  }

  /** Starts nodes that know each other, and waits until they have elected. */
  public void bases(Quorum quorum, String... names) {
    for (String name : names) {
      start(name, builder -> builder.quorum(quorum), names);
      swarm.advance(ofMillis(10));
    }
    swarm.advance(ofSeconds(15));
  }

  public void leaf(String name, String... bases) {
    swarm.add(name);
    swarm.nat(name);
    start(
        name,
        builder ->
            builder
                .leaf(true)
                .pingInterval(ofSeconds(10))
                .suspectAfter(ofSeconds(30))
                .downAfter(ofSeconds(90))
                .syncInterval(ofSeconds(30))
                .tag("kind", "truck"),
        bases);
  }

  public void start(String name, Consumer<SwarmBuilder> settings, String... hosts) {
    swarm.add(name);
    swarm.configure(
        name,
        settings.andThen(
            builder -> builder.discovery("epmd", Map.of("hosts", String.join(",", hosts)))));
    swarm.start(name);
  }

  public SwarmCore core(String node) {
    return worldOf(swarm).requireProcess(node).core();
  }

  public long dials(String node) {
    return core(node).connector().startedDials();
  }

  /** Returns null for a node that is not listed. */
  public @Nullable NodeStatus status(String observer, String node) {
    return swarm.node(observer).monitor().health(node).map(NodeHealth::status).orElse(null);
  }

  public String commander(String observer) {
    return swarm.node(observer).topology().commander().map(Commander::node).orElse("nobody");
  }

  public void awaitAll() {
    assertTrue(
        swarm.advanceUntil(swarm::isFullyConnected, ofMinutes(2)),
        () -> swarm.missingLinks().toString());
    swarm.advance(ofSeconds(2));
  }

  public void assertExchange(String one, String other) {
    assertDelivered(one, other);
    assertDelivered(other, one);
  }

  private void assertDelivered(String from, String to) {
    List<String> senders = new ArrayList<>();
    Subscription handler = swarm.node(to).comms().onMessage(message -> senders.add(message.from()));
    swarm.node(from).comms().send(to, Value.of("go"), Priority.CRITICAL);
    swarm.advanceUntil(() -> !senders.isEmpty(), ofSeconds(3));
    handler.close();
    assertEquals(List.of(from), senders, "at " + to);
  }

  public void assertNoProblems() {
    for (String node : swarm.nodes()) {
      if (swarm.node(node).isAlive()) {
        assertEquals(List.of(), swarm.node(node).problems(), node);
      }
    }
  }
}

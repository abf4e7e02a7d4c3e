package dev.starling.testkit.links;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.message.LinkMessage;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node that lacks processor time still compresses on a slow link. */
@Tag("full")
class SlowNodeCompressionTest {
  private static final String NODE = "n0";

  /** Each load is larger than this, and compresses to much less. */
  private static final int BYTES = 35_000;

  private final VirtualSwarm swarm = new VirtualSwarm(1, true);

  @Test
  void inALargeSwarmItCompressesOnlyDataOfUsersUntilItRecovers() {
    start(36);
    SimulatedProcess process = worldOf(swarm).requireProcess(NODE);
    String neighbor = process.core().links().traffic(process.now()).get(0).node();

    slowDown(ofSeconds(1));
    assertTrue(compressesData(neighbor));
    assertFalse(compressesControl(neighbor));

    slowDown(Duration.ZERO);
    assertTrue(compressesControl(neighbor));
  }

  @Test
  void inASmallSwarmItCompressesEverything() {
    start(3);
    slowDown(ofSeconds(1));

    assertTrue(compressesData("n1"));
    assertTrue(compressesControl("n1"));
  }

  @Test
  void forALeafItCompressesEverything() {
    start(36);
    swarm.add("leaf");
    swarm.configure("leaf", leaf -> leaf.leaf(true).discovery("epmd", Map.of("hosts", NODE)));
    swarm.link(NODE, "leaf").rate(1_000_000).roundTrip(ofMillis(80));
    swarm.start("leaf");
    swarm.advance(ofSeconds(5));
    slowDown(ofSeconds(1));

    assertTrue(compressesData("leaf"));
    assertTrue(compressesControl("leaf"));
  }

  private void start(int size) {
    String[] nodes = IntStream.range(0, size).mapToObj(i -> "n" + i).toArray(String[]::new);
    swarm.add(nodes);
    for (int i = 1; i < size; i++) {
      swarm.link(NODE, nodes[i]).rate(1_000_000).roundTrip(ofMillis(80));
    }
    swarm.start(nodes);
    swarm.advance(ofSeconds(40));
  }

  private void slowDown(Duration delay) {
    worldOf(swarm).slowDown(NODE, delay);
    swarm.advance(ofSeconds(15));
  }

  private boolean compressesData(String peer) {
    List<Object> received = new ArrayList<>();
    swarm.node(peer).comms().onMessage(received::add);
    Value text = Value.of("a".repeat(2 * BYTES));
    long bytes = bytesOf(peer, () -> swarm.node(NODE).comms().send(peer, text, Priority.HIGH));
    assertEquals(1, received.size());
    return bytes < BYTES;
  }

  /** The load consists of outdated receipts, which any peer ignores. */
  private boolean compressesControl(String peer) {
    SimulatedProcess process = worldOf(swarm).requireProcess(NODE);
    Runnable load =
        () ->
            process.input(
                CoreInput.of(CoreInput.Kind.SEND, peer),
                (core, now) -> {
                  for (int i = 0; i < 1_000; i++) {
                    core.links().send(peer, new LinkMessage.Receipt(1, 0));
                  }
                });
    return bytesOf(peer, load) < BYTES;
  }

  private long bytesOf(String peer, Runnable load) {
    VirtualLink link = swarm.link(NODE, peer);
    long before = link.bytes();
    load.run();
    swarm.advance(ofSeconds(10));
    return link.bytes() - before;
  }
}

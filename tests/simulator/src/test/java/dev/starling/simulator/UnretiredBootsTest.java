package dev.starling.simulator;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualNode;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In which fleets the boots of a vehicle are retired, and what they cost otherwise. */
@Tag("long")
class UnretiredBootsTest {
  private static final List<String> NODES = List.of("base", "near", "far", "truck07");
  private static final String TRUCK = "truck07";
  private static final int BOOTS = 100;

  private final VirtualSwarm swarm = new VirtualSwarm(1, true);

  private void add(Duration forgetAfter, String... leaves) {
    List<String> bases = new ArrayList<>(NODES);
    bases.removeAll(List.of(leaves));
    NODES.forEach(swarm::add);
    for (String node : NODES) {
      swarm.configure(
          node,
          builder ->
              builder
                  .leaf(!bases.contains(node))
                  .discovery("epmd", Map.of("hosts", String.join(",", bases)))
                  .dataDirectory(Path.of(node))
                  .forgetAfter(forgetAfter)
                  .replicaRetention(ofMinutes(10)));
    }
    List.of(leaves).forEach(swarm::nat);
  }

  /** Returns the most entries that a vector has long after the last boot. */
  private int entriesAfterBoots(String... off) {
    VirtualLink link = swarm.link(TRUCK).rate(1_000_000).roundTrip(Duration.ofMillis(60));
    NODES.forEach(swarm::start);
    swarm.advance(ofMinutes(1));
    List.of(off).forEach(swarm::cutPower);
    SplittableRandom random = new SplittableRandom(1);
    List<Long> bytes = new ArrayList<>();
    for (int boot = 0; boot < BOOTS; boot++) {
      swarm.kill(TRUCK);
      swarm.advance(Duration.ofNanos(random.nextLong(20_000_000_000L)));
      long before = link.bytes();
      swarm.start(TRUCK);
      var unused = swarm.node(TRUCK).map("m", String.class, Integer.class).put("boot", boot);
      swarm.advance(ofSeconds(10));
      bytes.add(link.bytes() - before);
    }
    if (off.length > 0) {
      swarm.kill(TRUCK); // It has never met the absent ones, and would retire without them.
    }
    swarm.advance(ofMinutes(30));
    List<Integer> entries =
        NODES.stream()
            .map(swarm::node)
            .filter(VirtualNode::isAlive)
            .map(node -> node.overlay().snapshot().store().vector().size())
            .toList();
    System.out.printf(
        "entries %s; a start takes %s bytes at first, and %s at last%n",
        entries, bytes.subList(1, 4), bytes.subList(BOOTS - 3, BOOTS));
    return Collections.max(entries);
  }

  @Test
  void oneNodeThatReachesAllRetiresForAll() {
    add(ofMinutes(60));
    swarm.cut("base", TRUCK);
    swarm.cut("near", TRUCK);

    assertEquals(2, entriesAfterBoots());
  }

  @Test
  void twoRelaysInARowRetireNothing() {
    add(ofMinutes(5));
    swarm.cut("base", "far");
    swarm.cut("base", TRUCK);
    swarm.cut("near", TRUCK);

    assertEquals(BOOTS, entriesAfterBoots());
  }

  @Test
  void absentMemberPreventsItWhileItIsListed() {
    add(Duration.ofDays(1));

    assertEquals(BOOTS, entriesAfterBoots("far"));
  }

  @Test
  void starRetires() {
    add(Duration.ofDays(1), "far", TRUCK);

    assertEquals(2, entriesAfterBoots());
  }

  @Test
  void absentLeafPreventsItToo() {
    add(Duration.ofDays(1), "near", "far", TRUCK);

    assertEquals(BOOTS, entriesAfterBoots("far"));
  }

  @Test
  void forgottenLeafDoesNot() {
    add(ofMinutes(5), "near", "far", TRUCK);

    assertEquals(2, entriesAfterBoots("far"));
  }
}

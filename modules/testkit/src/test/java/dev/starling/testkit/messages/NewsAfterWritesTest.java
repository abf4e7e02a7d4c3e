package dev.starling.testkit.messages;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.api.Value;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node stores jobs, and tells node c of each. Node a leads, and is far from c. */
@Tag("slow")
class NewsAfterWritesTest {
  private static final int JOBS = 40;

  private final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
  private final List<Boolean> found = new ArrayList<>();

  private void start(String sender, int roundTripMillis) {
    swarm.add("a", "b", "c", "leaf");
    swarm.link("a", "b").roundTrip(ofMillis(1));
    swarm.link("a", "c").roundTrip(ofMillis(roundTripMillis + 40));
    swarm.link(sender, "c").roundTrip(ofMillis(roundTripMillis));
    for (String node : swarm.nodes()) {
      swarm.configure(node, it -> it.dataDirectory(Path.of("data")).leaf(node.equals("leaf")));
    }
    for (String node : swarm.nodes()) {
      swarm.start(node);
      swarm.advance(ofSeconds(1));
    }
    swarm.advance(ofSeconds(15));
    assertEquals(Role.COMMANDER, swarm.node("a").topology().role());
    Swarm receiver = swarm.node("c");
    receiver.comms().onMessage(message -> look(message.body().as(Integer.class)));
    receiver.topic("jobs", Integer.class).subscribe(this::look, _ -> {});
    map("c", "done").watch(change -> look(change.key()));
    swarm.advance(ofSeconds(3));
  }

  @AfterEach
  void endTasks() {
    swarm.nodes().forEach(swarm::kill);
  }

  private SharedMap<Integer, Integer> map(String node, String name) {
    return swarm.node(node).map(name, Integer.class, Integer.class);
  }

  private void look(int job) {
    found.add(map("c", "jobs").get(job).isPresent());
  }

  @ParameterizedTest
  @CsvSource({
    "b, 1, atomic, critical",
    "b, 1, atomic, topic",
    "b, 1, atomic, outbox",
    "b, 1, atomic, put",
    "b, 1, plain, critical",
    "b, 1, plain, normal",
    "b, 1, plain, topic",
    "b, 1, plain, outbox",
    "b, 100, atomic, critical",
    "b, 100, plain, critical",
    "leaf, 30, plain, critical"
  })
  void theReceiverFindsWhatItIsToldOf(String sender, int roundTrip, String write, String news) {
    start(sender, roundTrip);
    Swarm node = swarm.node(sender);

    for (int job = 0; job < JOBS; job++) {
      if (write.equals("atomic")) {
        map(sender, "jobs").putIfAbsent(job, job);
      } else {
        map(sender, "jobs").put(job, job).toCompletableFuture().join();
      }
      switch (news) {
        case "critical" -> node.comms().send("c", Value.of(job), Priority.CRITICAL);
        case "normal" -> node.comms().send("c", Value.of(job), Priority.NORMAL);
        case "topic" -> node.topic("jobs", Integer.class).publish(job);
        case "outbox" -> node.outbox().send("c", Value.of(job), ofHours(1));
        default -> map(sender, "done").put(job, 1);
      }
      swarm.advance(ofMillis(3));
    }
    swarm.advance(ofSeconds(2));

    assertEquals(JOBS, found.size());
    assertEquals(0, found.stream().filter(it -> !it).count());
  }

  @Test
  void aMessageDoesNotBringAnImportOfTheLeaderAlong() {
    start("b", 1);
    for (int i = 0; i < 5_000; i++) {
      map("a", "import").put(i, i);
    }
    map("b", "jobs").putIfAbsent(1, 1);
    long before = swarm.link("b", "c").bytes();

    swarm.node("b").comms().send("c", Value.of(1), Priority.CRITICAL);
    swarm.advance(ofMillis(5));

    assertEquals(1, found.size());
    assertTrue(swarm.link("b", "c").bytes() - before < 2_000);
  }
}

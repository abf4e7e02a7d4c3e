package dev.starling.testkit.messages;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Priority;
import dev.starling.core.config.HealthConfig;
import dev.starling.swarm.Receipt;
import dev.starling.swarm.TaggedMember;
import dev.starling.swarm.Topic;
import dev.starling.testkit.VirtualSwarm;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Topics and tags while instances are replaced one by one, each under a new name. */
@Tag("slow")
class RollingTopicsAndTagsTest {
  private static final int GENERATIONS = 4;
  private static final int INSTANCES = 3;

  /** Outlives all generations, so whatever they leave behind collects here. */
  private static final String STAYS = "stays";

  private final VirtualSwarm swarm = new VirtualSwarm(1);
  private final SortedMap<String, Instance> running = new TreeMap<>();

  /** The publisher and priority of each number. */
  private final List<String> streams = new ArrayList<>();

  /** A node that has a tag, subscribes and publishes. */
  private final class Instance {
    final Map<String, String> tags;

    /** By publisher and priority, within which the order is promised. */
    final Map<String, List<Integer>> expected = new HashMap<>();

    final Map<String, List<Integer>> received = new HashMap<>();
    List<TaggedMember> watched = List.of();

    Instance(String name, int generation) {
      tags = Map.of("role", "web", "generation", "" + generation);
      swarm.add(name);
      tags.forEach((key, value) -> swarm.tag(name, key, value));
      swarm.start(name);
      swarm.node(name).monitor().watchTag("role", "web", update -> watched = update.members());
      assertTrue(swarm.advanceUntil(() -> watched.size() > running.size(), ofSeconds(30)), name);
      topic(name)
          .subscribe(
              number -> add(received, streams.get(number), number),
              missed -> add(received, "missed", (int) missed.count()));
    }
  }

  private Topic<Integer> topic(String node) {
    return swarm.node(node).topic("numbers", Integer.class);
  }

  private static void add(Map<String, List<Integer>> numbers, String stream, int number) {
    numbers.computeIfAbsent(stream, none -> new ArrayList<>()).add(number);
  }

  @Test
  void eachGenerationIsFoundAndReachedAndLeavesNothingBehind() {
    start(STAYS, 0);
    for (int generation = 0; generation < GENERATIONS; generation++) {
      for (int i = 0; i < INSTANCES; i++) {
        start("web-" + generation + "-" + i, generation);
        if (generation > 0) {
          end("web-" + (generation - 1) + "-" + i, i == 0);
        }
      }
    }

    // A node that has crashed stays listed as down for an hour.
    assertAtMost(INSTANCES + GENERATIONS - 1);
    if (Boolean.getBoolean("starling.long")) {
      swarm.advance(HealthConfig.DEFAULT.forgetAfter().plusSeconds(10));
      publishAndCheck();
      assertAtMost(INSTANCES);
    }
  }

  private void assertAtMost(int members) {
    for (String name : running.keySet()) {
      SwarmCore core = worldOf(swarm).requireProcess(name).core();
      List<Integer> sizes =
          List.of(
              swarm.node(name).monitor().all().size(),
              core.labels().includingDown().size(),
              core.comms().links().size());
      assertTrue(sizes.stream().allMatch(size -> size <= members), name + " " + sizes);
    }
  }

  private void start(String name, int generation) {
    running.put(name, new Instance(name, generation));
    publishAndCheck();
  }

  private void end(String name, boolean crashes) {
    if (crashes) {
      swarm.kill(name);
      running.values().forEach(survivor -> add(survivor.expected, "missed", 0));
    } else {
      var unused = publish(name, Priority.HIGH); // Still on its way when the node leaves.
      swarm.leave(name);
    }
    running.remove(name);
    for (String publisher : running.keySet()) {
      var unused = publish(publisher, Priority.HIGH); // It still lists the gone node.
    }
    assertTrue(
        swarm.advanceUntil(
            () -> running.values().stream().allMatch(it -> it.watched.size() == running.size()),
            ofSeconds(60)));
    publishAndCheck();
  }

  private CompletableFuture<Receipt> publish(String publisher, Priority priority) {
    int number = streams.size();
    String stream = publisher + " " + priority;
    streams.add(stream);
    running.values().forEach(subscriber -> add(subscriber.expected, stream, number));
    return topic(publisher).publish(number, priority).toCompletableFuture();
  }

  private void publishAndCheck() {
    List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
    for (String publisher : running.keySet()) {
      for (Priority priority : List.of(Priority.HIGH, Priority.CRITICAL)) {
        receipts.add(publish(publisher, priority));
        receipts.add(publish(publisher, priority));
      }
    }
    swarm.advance(ofSeconds(1));

    for (CompletableFuture<Receipt> receipt : receipts) {
      assertTrue(receipt.isDone());
      assertEquals(running.keySet(), receipt.join().outcomes().keySet());
      assertEquals(Map.of(), receipt.join().failed());
    }
    running.forEach(this::check);
  }

  private void check(String name, Instance instance) {
    assertEquals(instance.expected, instance.received, name);
    assertEquals(Map.of("numbers", running.keySet()), swarm.node(name).topics(), name);
    assertEquals(
        List.copyOf(running.keySet()),
        instance.watched.stream().map(TaggedMember::node).toList(),
        name);
    for (String other : swarm.nodes()) {
      Instance alive = running.get(other);
      assertEquals(
          alive == null ? Map.of() : alive.tags, swarm.node(name).monitor().tags(other), name);
    }
  }
}

package dev.starling.testkit;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.swarm.Swarm;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All code of a program fails in the same way, which is that of a real node. */
class FailingCallbacksTest {
  private final Set<String> called = new TreeSet<>();
  private final Set<String> calledAgain = new TreeSet<>();

  private void fail(String kind) {
    if (!called.add(kind)) {
      calledAgain.add(kind);
    }
    throw new AssertionError(kind);
  }

  @Test
  @Tag("slow")
  void anAssertionErrorEndsNeitherTheSimulationNorTheSubscription() {
    VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.ONE);
    swarm.add("a");
    swarm.start("a");
    Swarm a = swarm.node("a");
    a.subscribe(event -> fail("event"));
    a.comms().onMessage(message -> fail("message"));
    a.topology().whileCommander(term -> fail("commander"));
    a.topic("news", Integer.class).subscribe(number -> fail("topic"));
    a.monitor().watchTag("zone", "eu", update -> fail("tag"));
    a.shards("devices", 1).whileOwner((shard, term) -> fail("shard"));

    for (int i = 0; i < 2; i++) {
      a.comms().send("a", Value.of(i), Priority.HIGH);
      a.topic("news", Integer.class).publish(i);
      a.setTag("zone", "eu");
      swarm.advance(ofSeconds(15));
    }

    assertEquals(Set.of("event", "message", "commander", "topic", "tag", "shard"), calledAgain);
  }
}

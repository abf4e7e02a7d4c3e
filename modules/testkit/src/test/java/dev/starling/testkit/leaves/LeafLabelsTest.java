package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.core.message.LabelMessage;
import dev.starling.swarm.Subscription;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.Star;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leaf changes its labels often, beside another one with a sync interval of 30 s. */
@Tag("slow")
class LeafLabelsTest {
  private final Star star = new Star(1);
  private final VirtualSwarm swarm = star.swarm;
  private final List<LabelMessage> toQuiet = new ArrayList<>();

  @BeforeEach
  void start() {
    star.bases(Quorum.ONE, "east", "west");
    star.leaf("busy", "east");
    star.leaf("quiet", "east", "west");
    swarm.node("busy").setTag("ballast", "x".repeat(1_000));
    swarm.advance(ofSeconds(70));
    worldOf(swarm)
        .requireProcess("east")
        .lose((to, message) -> {
          if (to.equals("quiet") && message instanceof LabelMessage labels) {
            toQuiet.add(labels);
          }
          return false;
        });
  }

  private void move(int times) {
    for (int i = 0; i < times; i++) {
      swarm.node("busy").setTag("position", swarm.elapsed().toString());
      swarm.advance(ofMillis(200));
      assertKnownTo("west");
    }
  }

  private void assertKnownTo(String node) {
    assertEquals(
        swarm.node("busy").monitor().tags("busy"), swarm.node(node).monitor().tags("busy"));
  }

  @Test
  void aFewChangesLeaveAtOnceAndTheRestAtThePaceOfTheReceiver() {
    for (int round = 0; round < 2; round++) {
      toQuiet.clear();
      move(5);
      assertKnownTo("quiet");
      swarm.node("busy").setTag("once" + round, "");
      move(200);
      swarm.advance(ofSeconds(30));
      assertKnownTo("quiet");
      assertEquals(5 + 1 + 2, toQuiet.size());
      assertTrue(toQuiet.stream().allMatch(LabelMessage.Change.class::isInstance));
    }
  }

  @Test
  void aBusyTagDelaysNoSubscription() {
    move(20);
    swarm.node("busy").topic("news", Integer.class).subscribe(value -> {});
    swarm.advance(ofMillis(200));
    assertEquals(Set.of("busy"), swarm.node("quiet").topic("news", Integer.class).subscribers());
  }

  @Test
  void aReplyTopicIsKnownWhenTheRequestArrives() {
    swarm
        .node("quiet")
        .comms()
        .onMessage(request -> {
          int number = request.body().as(Integer.class);
          var unused =
              swarm
                  .node("quiet")
                  .topic("reply" + number, Integer.class)
                  .publish(number, Priority.HIGH);
        });
    for (int i = 0; i < 30; i++) {
      List<Integer> replies = new ArrayList<>();
      Subscription reply =
          swarm.node("busy").topic("reply" + i, Integer.class).subscribe(replies::add);
      swarm.node("busy").comms().send("quiet", Value.of(i), Priority.HIGH);
      swarm.advance(ofMillis(300));
      assertEquals(List.of(i), replies);
      reply.close();
      move(2);
    }
  }

  @Test
  void eachOfManySubscriptionsGetsTheNextPublication() {
    for (int i = 0; i < 30; i++) {
      List<Integer> received = new ArrayList<>();
      Subscription job =
          swarm.node("busy").topic("job" + i, Integer.class).subscribe(received::add);
      swarm.advance(ofMillis(300));
      var unused = swarm.node("quiet").topic("job" + i, Integer.class).publish(i);
      swarm.advance(ofMillis(300));
      assertEquals(List.of(i), received);
      job.close();
    }
  }

  @Test
  void aBusyTagDoesNotDelayARareOne() {
    for (int round = 0; round < 2; round++) {
      move(20);
      swarm.node("busy").setTag("state", "s" + round);
      swarm.advance(ofMillis(200));
      assertKnownTo("quiet");
      swarm.advance(ofSeconds(60));
    }
  }
}

package dev.starling.testkit.members;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.LabelMessage;
import dev.starling.erldist.codec.TermEncoder;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.wire.MessageCodec;
import dev.starling.testkit.VirtualSwarm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node with many labels changes a few. The node {@code d} hears of them only through two relays.
 */
@Tag("full")
class LabelChangesTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true);

  private void start() {
    swarm.add("a", "b", "c", "d");
    swarm.cut("a", "d");
    swarm.tag("a", "zone", "eu");
    swarm.start("a", "b", "c", "d");
    swarm.advance(ofSeconds(20));
  }

  private void subscribeToMany() {
    for (int i = 0; i < 300; i++) {
      swarm.node("a").topic("device/" + i, String.class).subscribe(text -> {});
    }
    swarm.advance(ofSeconds(5));
  }

  private void assertAllHaveTheTags() {
    swarm.advance(ofSeconds(2));
    for (String node : swarm.nodes()) {
      assertEquals(swarm.node("a").monitor().tags("a"), swarm.node(node).monitor().tags("a"), node);
    }
  }

  @Test
  void aChangeCostsLittleMoreBesideManyTopics() {
    start();
    long few = bytesOfChanges("1");
    subscribeToMany();
    long many = bytesOfChanges("2");
    assertTrue(many <= 1.5 * few, many + " bytes instead of " + few);
  }

  private long bytesOfChanges(String load) {
    ByteBuf sent = Unpooled.buffer();
    for (String node : swarm.nodes()) {
      worldOf(swarm)
          .requireProcess(node)
          .lose((to, message) -> {
            if (message instanceof LabelMessage) {
              TermEncoder.encode(MessageCodec.encode(message), sent);
            }
            return false;
          });
    }
    swarm.node("a").setTag("load", load);
    assertAllHaveTheTags();
    Subscription more = swarm.node("a").topic("more", String.class).subscribe(text -> {});
    swarm.advance(ofSeconds(1));
    assertEquals(Set.of("a"), swarm.node("d").topic("more", String.class).subscribers());
    more.close();
    swarm.advance(ofSeconds(1));
    assertEquals(Set.of(), swarm.node("d").topic("more", String.class).subscribers());
    return sent.readableBytes();
  }

  @Test
  void changesInARowDoNotPauseForAllTopics() {
    start();
    subscribeToMany();
    for (int i = 0; i < 20; i++) {
      swarm.node("a").setTag("load", "" + i);
      swarm.advance(ofMillis(30));
      assertEquals("" + i, swarm.node("b").monitor().tags("a").get("load"));
    }
  }

  @Test
  void theNextChangeRepairsOneThatWasLost() {
    start();
    subscribeToMany();
    for (List<String> senders : List.of(List.of("a"), List.of("b", "c"), List.of("a"))) {
      senders.forEach(node ->
          worldOf(swarm)
              .requireProcess(node)
              .lose((to, message) -> message instanceof LabelMessage));
      swarm.node("a").setTag("lost", senders.toString());
      swarm.advance(ofSeconds(1));
      senders.forEach(node -> worldOf(swarm).requireProcess(node).lose((to, message) -> false));
      swarm.node("a").setTag("next", senders.toString());
      assertAllHaveTheTags();
    }
  }

  @Test
  void changesThatTakeDifferentWaysEndInTheSameTags() {
    start();
    swarm.link("c", "d").roundTrip(ofMillis(300));
    subscribeToMany();
    Random random = new Random(1);
    for (int burst = 0; burst < 20; burst++) {
      swarm.stop("b");
      int pause = random.nextInt(20);
      for (int step = 0; step < 20; step++) {
        String key = "key" + random.nextInt(3);
        if (random.nextBoolean()) {
          swarm.node("a").setTag(key, "value" + random.nextInt(2));
        } else {
          swarm.node("a").removeTag(key);
        }
        if (step == pause) {
          swarm.resume("b");
        }
        swarm.advance(ofMillis(random.nextInt(100)));
      }
      assertAllHaveTheTags();
    }
  }
}

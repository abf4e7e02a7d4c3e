package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.TopicEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A bean does not miss shared data or messages without learning of it. */
@Tag("slow")
class StaleDataTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @RegisterExtension final Contexts contexts = new Contexts();
  @RegisterExtension final Warnings warnings = new Warnings();

  @Test
  void aReadOfALeafBeforeItsDataIsReported() {
    Swarm a = contexts.start("a").getBean(Swarm.class).awaitData(MINUTE);
    a.map("early", String.class, String.class).put("k", "v").toCompletableFuture().join();
    a.map("prices", String.class, String.class).put("ACME", "7").toCompletableFuture().join();

    Swarm b =
        contexts
            .start(
                "b",
                "starling.leaf=true",
                "starling.discovery.strategies=epmd",
                "starling.discovery.options.hosts=absent@127.0.0.1",
                "starling.discovery-grace=1m")
            .getBean(Swarm.class);
    assertEquals(0, b.map("early", String.class, String.class).size());
    assertEquals(0, b.map("unused", String.class, String.class).size());
    assertThrows(SwarmException.class, () -> b.awaitData(Duration.ofMillis(1)));

    var unused = b.connect("a@127.0.0.1");
    assertEquals(1, b.awaitData(MINUTE).map("prices", String.class, String.class).size());
    assertTrue(warnings.await("has read map early before").contains("awaitData"));
  }

  static class Cache {
    final List<String> calls = new CopyOnWriteArrayList<>();

    @TopicListener("keys")
    void evict(Integer key) {
      calls.add("evict " + key);
    }

    @TopicListener("keys")
    void clear(TopicEvent.Missed<?> gap) {
      calls.add("clear " + gap.cause());
    }
  }

  static class Careless {
    @TopicListener("keys")
    void evict(Integer key) {}
  }

  @Test
  void aGapOfOneListenerReachesItsSiblingOrTheLog() {
    var context = contexts.start("a", all -> all.register(Cache.class, Careless.class));
    Swarm swarm = context.getBean(Swarm.class);
    swarm.topic("keys", String.class).publish("no number");
    swarm.topic("keys", Integer.class).publish(7);
    List<String> calls = context.getBean(Cache.class).calls;
    await("both calls", () -> calls.size() == 2);
    assertEquals(List.of("clear UNREADABLE", "evict 7"), calls);
    assertTrue(warnings.await("Careless.evict may have missed").contains("TopicEvent.Missed"));
    assertEquals(List.of(), warnings.with("Cache.evict"));
  }
}

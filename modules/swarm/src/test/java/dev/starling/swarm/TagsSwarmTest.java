package dev.starling.swarm;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.SwarmEvent;
import dev.starling.erldist.support.Ports;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tags between real nodes, where threads and sockets matter. */
class TagsSwarmTest {
  private static final String B = "b@127.0.0.1";

  @Test
  void aMemberAppearsWithItsTagsAndConcurrentChangesAllArrive() throws Exception {
    SwarmBuilder builder = Swarm.builder().cookie("tags");
    builder.epmdPort(Ports.free());
    try (Swarm a = builder.name("a@127.0.0.1").start();
        Swarm b = builder.name(B).tag("zone", "eu").start()) {
      CompletableFuture<Map<String, String>> whenUp = new CompletableFuture<>();
      a.subscribe(event -> {
        if (event instanceof SwarmEvent.NodeUp) {
          whenUp.complete(a.monitor().tags(B));
        }
      });
      a.connect(B).toCompletableFuture().get(60, SECONDS);
      assertEquals(Map.of("zone", "eu"), a.monitor().tags(B));
      assertEquals(Map.of("zone", "eu"), whenUp.get(60, SECONDS));

      CompletableFuture<Map<String, String>> last = new CompletableFuture<>();
      a.monitor()
          .watchTag(
              "done", "", update -> update.added().forEach(member -> last.complete(member.tags())));
      IntStream.range(0, 4).parallel().forEach(writer -> count(b, "writer" + writer));
      b.setTag("done", "");
      assertEquals(6, b.monitor().tags(B).size());
      assertEquals(b.monitor().tags(B), last.get(60, SECONDS));
    }
  }

  private static void count(Swarm swarm, String key) {
    for (int i = 0; i < 500; i++) {
      swarm.setTag(key, "" + i);
      assertEquals("" + i, swarm.monitor().tags(B).get(key));
    }
  }
}

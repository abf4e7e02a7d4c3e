package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.swarm.SharedCounter;
import dev.starling.swarm.Swarm;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CounterEventsTest {
  @Test
  @Tag("slow")
  void eachEventHasTheValueOfTheWholeCounter() {
    try (ServedNode node = new ServedNode(it -> it);
        Swarm peer = node.startPeer(it -> it);
        Stream<String> lines =
            node.start(ServedNode.TOKEN, "GET events", "", HttpResponse.BodyHandlers.ofLines())
                .join()
                .body()) {
      Iterator<String> totals =
          lines
              .filter(line -> line.contains("\"counter_"))
              .map(line -> Api.MAPPER.readTree(line.substring("data: ".length())))
              .filter(event -> event.get("name").asString().equals("c"))
              .map(event -> event.get("total").toString())
              .iterator();
      SharedCounter counter = node.swarm.counter("c");
      node.swarm.counter("c2").add(1).toCompletableFuture().join();

      counter.add(5).toCompletableFuture().join();
      assertEquals("5", totals.next());
      peer.counter("c").add(2).toCompletableFuture().join();
      assertEquals("7", totals.next());
      counter.add(-7).toCompletableFuture().join();
      assertEquals("0", totals.next());
      counter.remove().toCompletableFuture().join();
      assertEquals("null", totals.next());
    }
  }
}

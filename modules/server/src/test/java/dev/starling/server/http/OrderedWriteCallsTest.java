package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.swarm.SharedMap;
import dev.starling.testkit.support.Await;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A plain request for a key whose update runs. */
@Tag("slow")
class OrderedWriteCallsTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itCountsAfterTheUpdate(boolean removes) throws Exception {
    ServedNode node = new ServedNode(it -> it.discoveryGrace(Duration.ofMillis(100)));
    CompletableFuture<Boolean> inside = new CompletableFuture<>();
    CompletableFuture<Integer> next = new CompletableFuture<>();
    Optional<Integer> reset = removes ? Optional.empty() : Optional.of(0);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      SharedMap<String, Integer> map = node.swarm.map("m", String.class, Integer.class);
      map.putIfAbsent("k", 1);
      var update = map.async().update("k", _ -> inside.complete(true) ? next.join() : 0);
      inside.join();

      String request = (removes ? "DELETE" : "PUT") + " maps/m/k";
      var answer = threads.submit(() -> node.call(204, request, removes ? "" : "0"));
      Await.until("the node shows the write", () -> map.get("k").equals(reset));
      next.complete(2);

      assertEquals(2, update.toCompletableFuture().join());
      answer.get();
      assertEquals(reset, map.getLatest("k"));
    } finally {
      next.complete(2);
      node.close();
    }
  }
}

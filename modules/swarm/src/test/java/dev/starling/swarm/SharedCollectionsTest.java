package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.ValueException;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Named maps, sets and counters on nodes with real connections and disks. */
class SharedCollectionsTest {
  private record Price(String currency, Optional<Long> cents) {}

  @TempDir Path directory;
  private int epmdPort;

  @BeforeEach
  void choosePort() throws IOException {
    epmdPort = Ports.free();
  }

  private SwarmBuilder node(String name) {
    return Swarm.builder().name(name + "@127.0.0.1").cookie("secret").epmdPort(epmdPort);
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  @Test
  void entriesReachTheOtherNodeAndItsListeners() throws Exception {
    BlockingQueue<SharedMap.Change<String, Price>> changes = new LinkedBlockingQueue<>();
    BlockingQueue<EventsMissed> missed = new LinkedBlockingQueue<>();
    BlockingQueue<Long> counted = new LinkedBlockingQueue<>();
    try (Swarm a = node("a").start();
        Swarm b = node("b").start()) {
      SharedMap<String, Price> prices = b.map("prices", String.class, Price.class);
      prices.subscribe(changes::add, missed::add);
      b.counter("hits").subscribe(counted::add);
      await(a.connect("b@127.0.0.1"));
      Price price = new Price("EUR", Optional.of(5L));
      a.map("prices", String.class, Price.class).put("ACME", price, Duration.ofMillis(200));
      a.counter("hits").add(3);

      assertEquals(new SharedMap.Change<>("ACME", null, price), next(changes));
      assertEquals(new SharedMap.Change<>("ACME", price, null), next(changes));
      assertEquals(3, next(counted));
      assertEquals(0, prices.size());
      assertTrue(missed.isEmpty());
    }
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T element = queue.poll(20, TimeUnit.SECONDS);
    if (element == null) {
      throw new AssertionError("nothing within 20 s");
    }
    return element;
  }

  @Test
  void theErrorNamesTheEntryThatAnotherProgramHasWritten() throws Exception {
    try (Swarm a = node("a").start()) {
      SharedMap<String, Price> prices = a.map("prices", String.class, Price.class);
      prices.put("ACME", new Price("EUR", Optional.empty()));
      await(a.map("prices", String.class, String.class).put("BOOM", "cheap"));
      assertTrue(prices.get("ACME").isPresent());
      ValueException failure = assertThrows(ValueException.class, () -> prices.get("BOOM"));
      assertEquals("prices.BOOM", failure.path());
    }
  }

  @Test
  void everythingIsThereAfterARestartWithADataDirectory() throws Exception {
    for (int start = 1; start <= 3; start++) {
      try (Swarm a = node("a").dataDirectory(directory).start()) {
        SharedMap<Integer, Price> prices = a.map("prices", Integer.class, Price.class);
        assertEquals(start - 1, prices.size());
        assertEquals(2 * (start - 1), a.counter("hits").value());

        a.set("tags", String.class).add("x");
        a.counter("hits").add(2);
        await(prices.put(start, new Price("EUR", Optional.empty())));
        assertEquals(start, prices.size());
      }
    }
    try (Swarm a = node("a").dataDirectory(directory).start()) {
      assertEquals(Set.of("x"), a.set("tags", String.class).elements());
      assertEquals(
          Optional.of(new Price("EUR", Optional.empty())),
          a.map("prices", Integer.class, Price.class).get(2));
    }
  }
}

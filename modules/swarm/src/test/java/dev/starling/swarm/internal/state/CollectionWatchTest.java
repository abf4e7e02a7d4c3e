package dev.starling.swarm.internal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.loop.CoreLoop;
import dev.starling.swarm.internal.loop.LoneCore;
import dev.starling.swarm.internal.loop.PendingCalls;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a watch costs while its listener does not run. */
class CollectionWatchTest {
  private final DefaultEventExecutor executor = new DefaultEventExecutor();
  private final CoreLoop loop = LoneCore.on(executor, Rights.ALL, null, event -> {});
  private final PendingCalls calls =
      new PendingCalls(() -> new SwarmException("closed"), Runnable::run);
  private final BlockingQueue<Runnable> runs = new LinkedBlockingQueue<>();
  private final EventHub events = new EventHub(runs::add, 1);
  private final NamedCollection data =
      new NamedCollection(
          SharedKind.MAP,
          "m",
          loop,
          loop.shared(),
          events,
          new Locks("a@host", loop, CoreLoop::now, calls, Locks.Waiting.REAL),
          new OverlayWrites(
              loop,
              calls,
              new Locks("a@host", loop, CoreLoop::now, calls, Locks.Waiting.REAL),
              "m"),
          null);
  private final List<String> changes = new ArrayList<>();

  @AfterEach
  void end() {
    var unused = executor.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private void put(String key, int value) {
    data.put(key, new SharedEntry(Value.of(value), 0)).toCompletableFuture().join();
  }

  private void remove(String key) {
    data.remove(key).toCompletableFuture().join();
  }

  @Test
  void onlyKeysThatExistOrWereDeliveredWait() throws InterruptedException {
    put("delivered", 0);
    CollectionWatch watch =
        CollectionWatch.begin(data, "", (key, value, _) -> changes.add(key + "=" + value));
    Runnable load = runs.take();
    assertEquals(
        List.of(), changes, "the event loop and the caller leave the listing to the listener");
    load.run();

    remove("delivered");
    for (int i = 0; i < 200; i++) {
      put("busy", i);
      put("passing" + i, i);
      remove("passing" + i);
    }
    assertEquals(2, watch.waiting());
    runs.take().run();
    assertEquals(
        List.of("delivered=" + Value.of(0), "delivered=null", "busy=" + Value.of(199)), changes);

    watch.close();
    put("later", 1);
    assertEquals(0, watch.waiting());
    assertTrue(events.watches.isEmpty());
  }

  @Test
  void newKeysWaitWhileFailedRemovalsFillTheirMemoryAndNoneIsLost() throws InterruptedException {
    Map<String, Value> copy = new HashMap<>();
    AtomicBoolean away = new AtomicBoolean(true);
    put("gone", 0);
    put("stays", 0);
    CollectionWatch watch =
        CollectionWatch.begin(
            data,
            "",
            (key, value, _) -> {
              changes.add(key);
              if (value == null && away.get()) {
                throw new IllegalStateException("the database is away");
              }
              copy.compute(key, (same, old) -> value);
            });
    runUntil(() -> copy.size() == 2);
    remove("gone");
    runUntil(() -> changes.size() > 2);

    put("passing", 1);
    put("new", 1);
    put("stays", 1);
    runUntil(() -> Value.of(1).equals(copy.get("stays")));
    assertEquals(Set.of("gone", "stays"), copy.keySet());

    remove("passing");
    away.set(false);
    runUntil(() -> copy.containsKey("new"));
    assertEquals(Map.of("stays", Value.of(1), "new", Value.of(1)), copy);
    assertFalse(changes.contains("passing"));
    watch.close();
  }

  private void runUntil(BooleanSupplier done) throws InterruptedException {
    while (!done.getAsBoolean()) {
      runs.take().run();
    }
  }

  @Test
  void aRemovalThatMeetsTheFirstDeliveryIsNotLost() throws InterruptedException {
    put("k", 0);
    var unused =
        CollectionWatch.begin(
            data,
            "",
            (key, value, _) -> {
              changes.add(key + "=" + value);
              remove(key);
            });
    runs.take().run();
    assertEquals(List.of("k=" + Value.of(0), "k=null"), changes);
  }
}

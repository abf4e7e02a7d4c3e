package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.Value;
import dev.starling.erldist.connection.Await;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What becomes of the listeners of shared data that cannot follow. */
@Tag("slow")
@Timeout(120)
class SlowListenersTest {
  private static final int MANY = 12_000;

  private final Swarm node =
      Swarm.builder().name("slow@127.0.0.1").cookie("slow").epmd(EpmdMode.NONE).start();
  private final SharedMap<Integer, Integer> map =
      node.map("products", Integer.class, Integer.class);
  private final CompletableFuture<Boolean> blocked = new CompletableFuture<>();
  private final CompletableFuture<Boolean> goOn = new CompletableFuture<>();

  @AfterEach
  void close() {
    goOn.complete(true);
    node.close();
  }

  private void block() {
    blocked.complete(true);
    goOn.join();
  }

  private static void many(Function<Integer, CompletionStage<?>> write) {
    for (int i = 1; i < MANY; i++) {
      var unused = write.apply(i);
    }
    write.apply(MANY).toCompletableFuture().join();
  }

  @Test
  void aBlockedWatchGetsAllOfAnImportAndDelaysNobody() throws InterruptedException {
    Map<Integer, Integer> copy = new ConcurrentHashMap<>();
    map.put(0, 0);
    Watch watch =
        map.watch(change -> {
          block();
          copy.compute(change.key(), (key, old) -> change.after());
        });
    blocked.join();
    many(i -> map.put(i, i));
    many(i -> i % 2 == 0 ? map.put(i, -i) : map.remove(i));
    AtomicInteger prompt = new AtomicInteger();
    map.watch(change -> prompt.incrementAndGet()).loaded().toCompletableFuture().join();
    assertEquals(map.size(), prompt.get());
    assertFalse(watch.loaded().toCompletableFuture().isDone());

    goOn.complete(true);
    Map<Integer, Integer> all = map.entries();
    Await.until("the copy equals the map", () -> copy.equals(all));
    watch.loaded().toCompletableFuture().join();
  }

  @Test
  void aBlockedSubscriberOfAMapGetsAnUnbrokenChainToEachLatestValue() throws InterruptedException {
    Map<Integer, Integer> copy = new ConcurrentHashMap<>();
    AtomicInteger breaks = new AtomicInteger();
    map.subscribe(change -> {
      block();
      breaks.addAndGet(Objects.equals(copy.get(change.key()), change.before()) ? 0 : 1);
      copy.compute(change.key(), (key, old) -> change.after());
    });
    many(i -> map.put(i, i));
    many(i -> i % 2 == 0 ? map.put(i, -i) : map.remove(i));

    goOn.complete(true);
    map.put(0, 0).toCompletableFuture().join();
    Await.until("the last write has arrived", () -> copy.containsKey(0));
    assertEquals(map.entries(), copy);
    assertEquals(0, breaks.get());
  }

  @Test
  void blockedSubscribersOfSetsCountersAndTheOverlayEndWithTheLatestState()
      throws InterruptedException {
    SharedSet<Integer> set = node.set("set", Integer.class);
    Map<Integer, Boolean> members = new ConcurrentHashMap<>();
    Map<String, Boolean> places = new ConcurrentHashMap<>();
    AtomicLong count = new AtomicLong();
    set.subscribe(change -> {
      block();
      members.compute(change.element(), (key, old) -> change.isMember() ? true : null);
    });
    node.overlay()
        .subscribe(change -> {
          block();
          places.put(change.kind() + change.id(), true);
        });
    node.counter("counter")
        .subscribe(value -> {
          block();
          count.set(value);
        });
    many(set::add);
    many(i -> set.remove(2 * i));
    many(i -> node.overlay().updateEntity("id" + i, Map.of("speed", i)));
    many(i -> node.overlay().addAnnotation("id" + i, Value.map(Map.of())));
    many(i -> node.counter("counter").add(1));

    goOn.complete(true);
    Set<Integer> all = set.elements();
    Await.until("the copy equals the set", () -> members.keySet().equals(all));
    Await.until("each entry of the overlay is known", () -> places.size() == 2 * MANY);
    Await.until("the count is right", () -> count.get() == MANY);
  }

  @Test
  void loadedFailsIfTheNodeIsClosedFirst() {
    map.put(0, 0);
    Watch early = map.watch(change -> block());
    blocked.join();
    node.close();
    List<Object> late = new CopyOnWriteArrayList<>();
    for (Watch watch : List.of(early, map.watch(late::add))) {
      CompletionException e =
          assertThrows(CompletionException.class, watch.loaded().toCompletableFuture()::join);
      assertInstanceOf(SwarmException.class, e.getCause());
    }
    assertEquals(List.of(), late);
  }

  @Test
  void theWarningOfASubscriberNamesItsDataAndTheCure() throws InterruptedException {
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger("dev.starling.events");
    Handler handler =
        new StreamHandler() {
          @Override
          public synchronized void publish(LogRecord entry) {
            lines.add(new SimpleFormatter().formatMessage(entry));
          }
        };
    Level level = logger.getLevel();
    logger.setLevel(Level.WARNING);
    logger.addHandler(handler);
    try {
      SharedSet<Integer> set = node.set("blocked", Integer.class);
      map.subscribe(change -> block(), missed -> {});
      set.subscribe(change -> block(), missed -> {});
      node.overlay().subscribe(change -> block(), missed -> {});
      many(i -> map.put(i, i));
      many(set::add);
      many(i -> node.overlay().updateEntity("truck", Map.of("speed", i)));
      for (String words :
          List.of("map products.*use watch", "set blocked.*use watch", "the overlay.*snapshot")) {
        Await.until(
            "a warning matches " + words,
            () ->
                lines.stream()
                    .anyMatch(line ->
                        line.matches("a listener is too slow and loses events.*" + words + ".*")));
      }
    } finally {
      logger.removeHandler(handler);
      logger.setLevel(level);
    }
  }
}

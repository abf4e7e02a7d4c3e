package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.SharedMap.Change;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A listener that reads its keys by itself hears of each later change of what it has seen. */
@Tag("slow")
@Timeout(60)
class WatchReadsTest {
  private final Swarm node =
      Swarm.builder()
          .name("a@127.0.0.1")
          .cookie("watch-reads")
          .epmdPort(Ports.free())
          .quorum(Quorum.ONE)
          .discoveryGrace(Duration.ofMillis(1))
          .start();
  private final BlockingQueue<Change<String, Integer>> changes = new LinkedBlockingQueue<>();
  private int calls;

  /** What the listener does in its next call. */
  private volatile Runnable once = () -> {};

  @AfterEach
  void stop() {
    node.close();
  }

  private static void await(CompletionStage<?> stage) {
    stage.toCompletableFuture().join();
  }

  private SharedMap<String, Integer> map() {
    return node.map("m", String.class, Integer.class);
  }

  private void put(String key, int value) {
    await(map().put("p/" + key, value));
  }

  private void remove(String key) {
    await(map().remove("p/" + key));
  }

  private void watch() {
    put("k", 1);
    await(
        map()
            .watch(
                "p/",
                change -> {
                  Runnable work = once;
                  once = () -> {};
                  work.run();
                  changes.add(change);
                })
            .loaded());
  }

  /** Returns the changes that follow a call in which the listener is busy with some work. */
  private List<Change<String, Integer>> after(Runnable work) throws InterruptedException {
    changes.clear();
    once = work;
    put("start", ++calls);
    assertEquals("p/start", changes.take().key());
    put("end", calls);
    List<Change<String, Integer>> told = new ArrayList<>();
    for (var next = changes.take(); !next.key().equals("p/end"); next = changes.take()) {
      told.add(next);
    }
    return told;
  }

  private void read(String how, String key) {
    Object _ =
        switch (how) {
          case "get" -> map().get(key);
          case "getLatest" -> map().getLatest(key);
          case "transact" -> node.transact(tx -> tx.get(map(), key));
          case "entries" -> map().entries("p/");
          case "values" -> List.copyOf(map().asMap().values());
          case "page" -> map().page(PageQuery.first(9));
          default -> map().size();
        };
  }

  @ParameterizedTest
  @ValueSource(strings = {"get", "getLatest", "transact", "entries", "values", "page", "size"})
  void aKeyThatGoesBackIsToldAgain(String how) throws InterruptedException {
    watch();
    assertEquals(
        List.of(new Change<>("p/k", 1, 1)),
        after(() -> {
          put("k", 2);
          read(how, "p/k");
          put("k", 1);
        }));
    assertEquals(
        List.of(new Change<>("p/k", 1, 1)),
        after(() -> {
          remove("k");
          read(how, "p/k");
          put("k", 1);
        }));
    assertEquals(
        List.of(new Change<>("p/new", 7, null)),
        after(() -> {
          put("new", 7);
          read(how, "p/new");
          remove("new");
        }));
  }

  @Test
  void keysThatTheListenerHasNotSeenAndEqualValuesTellNothing() throws InterruptedException {
    watch();
    Runnable comeAndGo =
        () -> {
          put("new", 7);
          remove("new");
        };
    assertEquals(
        List.of(),
        after(() -> {
          put("k", 2);
          read("get", "p/other");
          var _ = map().entries("q/");
          put("k", 1);
          comeAndGo.run();
        }));
    assertEquals(
        List.of(),
        after(() -> {
          read("entries", "");
          put("k", 1);
        }));
    assertEquals(List.of(), after(comeAndGo), "that listing was earlier");
  }

  @Test
  void keysThatCameAndWentHaveALimit() throws InterruptedException {
    watch();
    List<Change<String, Integer>> told =
        after(() -> {
          IntStream.range(0, 1_100).forEach(i -> map().put("p/n" + i, i));
          put("k", 1);
          read("entries", "");
          IntStream.range(0, 1_100).forEach(i -> map().remove("p/n" + i));
          put("k", 1);
        });
    assertEquals(1_024, told.size());
    assertTrue(told.stream().allMatch(Change::isRemoval));
  }

  @Test
  void anElementOfASetThatCameAndWentIsTold() throws InterruptedException {
    SharedSet<String> set = node.set("s", String.class);
    BlockingQueue<Set<String>> listings = new LinkedBlockingQueue<>();
    var _ =
        set.watch(change -> {
          if (change.element().equals("first")) {
            await(set.add("passing"));
          }
          listings.add(set.elements());
          await(set.remove("passing"));
        });
    await(set.add("first"));
    assertEquals(Set.of("first", "passing"), listings.take());
    assertEquals(Set.of("first"), listings.take());
  }

  @Test
  void aListenerThatRepeatsARefusedWriteIsToldAgainOnlyOnce() throws InterruptedException {
    watch();
    try (Lease lease = node.lock("l").withoutSharedData().acquire(Duration.ofSeconds(30))) {
      map().ownedBy(lease).update("p/k", _ -> 2);
      assertEquals(1, changes.take().after());
      assertEquals(2, changes.take().after());
      Runnable repairs =
          () -> {
            read("get", "p/k");
            assertThrows(CompletionException.class, () -> put("k", 3));
          };
      Runnable twice =
          () -> {
            repairs.run();
            once = repairs;
          };
      assertEquals(List.of(new Change<>("p/k", 2, 2)), after(twice));
      assertEquals(List.of(), after(() -> {}));
    }
  }
}

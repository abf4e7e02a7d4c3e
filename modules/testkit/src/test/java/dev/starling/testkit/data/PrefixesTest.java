package dev.starling.testkit.data;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.message.OverlayMessage;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.Watch;
import dev.starling.testkit.support.ThreeVoters;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Listings and watches of a prefix, and {@link Swarm#sync} before them. */
class PrefixesTest extends ThreeVoters {
  @Test
  void aListingHasJustItsKeysInTheirOrder() {
    List.of("dir/b", "dir/a", "dir", "dir0/a", "di", "e")
        .forEach(key -> await(map("a").put(key, 1)));
    assertEquals(List.of("dir/a", "dir/b"), List.copyOf(map("a").entries("dir/").keySet()));
    assertEquals(Map.of(), map("a").entries("x"));
    assertEquals(6, map("a").entries("").size());
  }

  @Test
  void aListingMayBeLongerThanAPage() {
    SharedMap<Integer, Integer> numbers =
        swarm.node("a").map("numbers", Integer.class, Integer.class);
    swarm.kill("b");
    swarm.kill("c");
    IntStream.range(100_000, 110_005).forEach(i -> numbers.put(i, i));
    assertEquals(10_005, numbers.entries("1").size());
    assertEquals(5, numbers.entries("11").size());
  }

  @Test
  void watchesOfNestedPrefixesEachGetTheirKeysUntilTheyEnd() {
    await(map("a").put("a/1", 1));
    await(map("a").put("b/1", 1));
    Map<String, Map<String, Integer>> copies = new TreeMap<>();
    Map<String, Watch> watches = new TreeMap<>();
    for (String prefix : List.of("", "a/", "b/", "a/2")) {
      Map<String, Integer> copy = new TreeMap<>();
      copies.put(prefix, copy);
      watches.put(
          prefix, map("b").watch(prefix, it -> copy.compute(it.key(), (key, old) -> it.after())));
    }
    swarm.advance(ofSeconds(1));
    watches.get("b/").close();
    List.of("a", "a/2", "a/23", "b/2").forEach(key -> await(map("a").put(key, 2)));
    await(map("a").remove("a/1"));
    swarm.advance(ofSeconds(1));

    assertEquals(Map.of("b/1", 1), copies.remove("b/"));
    assertEquals(Map.of("a/2", 2, "a/23", 2), copies.get("a/"));
    copies.forEach((prefix, copy) -> assertEquals(map("b").entries(prefix), copy, prefix));
  }

  @ParameterizedTest
  @ValueSource(strings = {"voter", "observer", "leaf"})
  @Tag("slow")
  void afterSyncADistantNodeListsWhatHasSucceeded(String kind) {
    String distant = kind.equals("voter") ? "c" : "d";
    if (!kind.equals("voter")) {
      swarm.add("d");
      swarm.configure("d", it -> it.leaf(kind.equals("leaf")));
      swarm.start("d");
    }
    swarm.link(distant).roundTrip(ofMillis(120));
    swarm.link(distant, "b").roundTrip(ofMillis(1_500));
    swarm.advance(ofSeconds(20));
    for (int i = 0; i < 10; i++) {
      if (i % 2 == 0) {
        map("b").putIfAbsent("k/" + i, i);
      } else {
        await(map("b").withAck(Ack.MAJORITY).put("k/" + i, i));
      }
      assertFalse(map(distant).entries("k/").containsKey("k/" + i));
      swarm.node(distant).sync();
      assertEquals(i + 1, map(distant).entries("k/").size());
    }
  }

  @Test
  void afterAFullStopSyncCuresAVoterThatLags() {
    swarm.nodes().forEach(swarm::kill);
    swarm.nodes().forEach(node -> swarm.configure(node, it -> it.dataDirectory(Path.of("data"))));
    swarm.start("a", "b", "c");
    map("c").putIfAbsent("k0", 0);
    swarm.advance(ofSeconds(6)); // A voter syncs the result within five seconds.
    swarm.cutPower("c");
    IntStream.range(1, 32).forEach(i -> map("b").putIfAbsent("k" + i, i));
    await(map("b").withAck(Ack.MAJORITY).put("plain", 1));
    swarm.cutPower("a");
    swarm.cutPower("b");
    swarm.link("c").roundTrip(ofMillis(100));

    swarm.start("c");
    assertEquals(1, map("c").size());
    CompletionStage<Integer> size = swarm.node("c").syncAsync().thenApply(done -> map("c").size());
    swarm.start("a", "b");
    assertEquals(33, await(size));
  }

  @Test
  void aSyncBeginsAgainIfTheLeaderDiesWhileThisNodeCatchesUp() {
    map("c").putIfAbsent("first", 0);
    worldOf(swarm)
        .requireProcess("a")
        .lose((to, message) -> message instanceof OverlayMessage.State);
    CompletableFuture<Void> sync = swarm.node("c").syncAsync().toCompletableFuture();
    swarm.advance(ofMillis(500));
    assertFalse(sync.isDone());
    swarm.kill("a");
    await(sync);
  }

  @Test
  void withoutAMajoritySyncFailsAsAReadAtTheLeaderDoes() {
    isolate("c");
    LockException failure =
        assertThrows(LockException.class, () -> swarm.node("c").sync(ofSeconds(2)));
    assertEquals(LockException.Reason.UNAVAILABLE, failure.reason());
    assertTrue(failure.getMessage().startsWith("cannot sync: "), failure.getMessage());
  }
}

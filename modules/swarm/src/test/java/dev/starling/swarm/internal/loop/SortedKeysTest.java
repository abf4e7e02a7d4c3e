package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.slice.NameMap;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.internal.state.Pages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SortedKeysTest {
  @Test
  void behavesAsATreeMapAndKeepsEarlierVersions() {
    Random random = new Random(1);
    TreeMap<String, Integer> model = new TreeMap<>();
    NameMap<Integer> tree = NameMap.empty();
    for (int round = 0; round < 50; round++) {
      NameMap<Integer> earlier = round % 2 == 0 ? tree : NameMap.copyOf(model, value -> value);
      Map<String, Integer> earlierModel = Map.copyOf(model);
      tree = earlier;
      for (int i = 0; i < 200; i++) {
        String key = Integer.toString(random.nextInt(500));
        Integer value = random.nextInt(50) < round ? null : i;
        tree = tree.with(key, value);
        model.compute(key, (k, before) -> value);
      }
      assertEquals(earlierModel, earlier);
      assertEquals(model.size(), tree.size());
      String start = Integer.toString(random.nextInt(500));
      List<Map.Entry<String, Integer>> tail = new ArrayList<>();
      tree.from(start).forEachRemaining(tail::add);
      assertEquals(List.copyOf(model.tailMap(start).entrySet()), tail);
    }
  }

  @Test
  void aTableListsItsKeysWhileAnotherThreadListsThemToo() {
    TextTable<Integer> table = new TextTable<>();
    TreeMap<String, Integer> model = new TreeMap<>();
    Random random = new Random(2);
    CompletableFuture<Void> other =
        CompletableFuture.runAsync(() -> IntStream.range(0, 20_000).forEach(i -> table.keys()));
    for (int round = 0; round < 300; round++) {
      for (int i = random.nextInt(300); i >= 0; i--) {
        String key = Integer.toString(random.nextInt(200));
        Integer value = random.nextBoolean() ? null : i;
        table.set(key, value);
        model.compute(key, (k, before) -> value);
      }
      assertEquals(model.size(), table.size());
      assertEquals(List.copyOf(model.keySet()), List.copyOf(table.keys().keySet()));
    }
    other.join();
  }

  @Test
  void aTableFindsAndListsTheKeysBehindItsPrefix() {
    // Several have the same hash code, and some are the end of another id.
    List<String> keys = List.of("", "\0", "\0\0", "/", "Aa", "AaAa", "AaBB", "BB", "a", "ключ");
    for (String prefix : List.of("\0", "карта/")) {
      TextTable<String> table = new TextTable<>(prefix);
      for (String key : keys) {
        assertNull(table.get(key));
        table.set(prefix + key, key);
      }
      keys.forEach(key -> assertEquals(key, table.get(key)));
      assertEquals(keys, List.copyOf(table.keys().keySet()));
      IntStream.range(0, 100).forEach(i -> table.set(prefix + "я" + i, ""));
      assertEquals(keys, List.copyOf(table.keys().keySet()).subList(0, keys.size()));
    }
  }

  /** A tree that is not balanced would overflow the stack. */
  @Test
  void takesKeysInAscendingAndDescendingOrder() {
    NameMap<Integer> tree = NameMap.empty();
    for (int i = 0; i < 50_000; i++) {
      tree = tree.with("a" + (999_999 - i), i).with("b" + (100_000 + i), i);
    }
    assertEquals(100_000, tree.size());
  }

  @Test
  void aSearchExaminesALimitedNumberOfKeysAndContinuesBehindThem() {
    Map<String, Integer> entries = new TreeMap<>();
    for (int i = 0; i < 2 * PageQuery.MAX_LIMIT + 5; i++) {
      entries.put("k" + (100_000 + i), i);
    }
    entries.put("z-needle", -1);
    NameMap<Integer> tree = NameMap.copyOf(entries, value -> value);

    List<List<String>> pages = new ArrayList<>();
    Optional<PageQuery> next = Optional.of(PageQuery.first(5).containing("needle"));
    while (next.isPresent() && pages.size() < 10) {
      Page<String> page = Pages.of(tree, next.get(), (key, value) -> key);
      pages.add(page.items());
      next = page.next();
    }

    assertEquals(List.of(List.of(), List.of(), List.of("z-needle")), pages);
    Page<String> byPrefix = Pages.of(tree, PageQuery.first(5).startingWith("z"), (key, v) -> key);
    assertEquals(List.of("z-needle"), byPrefix.items());
    assertTrue(byPrefix.next().isEmpty());
  }
}

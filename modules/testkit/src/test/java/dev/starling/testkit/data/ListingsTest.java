package dev.starling.testkit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import dev.starling.testkit.support.ThreeVoters;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A listing shows one instant, whatever changes while its reader goes through it. */
class ListingsTest extends ThreeVoters {
  private static final int KEYS = 200;

  @Test
  void anIteratorShowsNoPartOfALaterTransaction() {
    SharedMap<String, Integer> map = swarm.node("a").map("bank", String.class, Integer.class);
    IntStream.range(100, 100 + KEYS).forEach(i -> map.put("k" + i, 1));
    Map<String, Integer> before = map.entries();
    Iterator<Integer> values = map.asMap().values().iterator();
    Iterator<String> keys = map.asMap().keySet().iterator();
    var entries = map.asMap().entrySet().iterator();
    assertTrue(values.hasNext() && keys.hasNext() && entries.hasNext());

    swarm
        .node("a")
        .transact(tx -> {
          tx.remove(map, "k100");
          tx.put(map, "k299", 0);
          tx.put(map, "k300", 2);
          return 0;
        });

    assertEquals(List.copyOf(before.values()), rest(values));
    assertEquals(List.copyOf(before.keySet()), rest(keys));
    assertEquals(List.copyOf(before.entrySet()), rest(entries));
  }

  @Test
  void anIteratorOfASetShowsNoLaterChange() {
    SharedSet<Integer> set = swarm.node("a").set("s", Integer.class);
    IntStream.range(100, 100 + KEYS).forEach(set::add);
    Iterator<Integer> elements = set.asSet().iterator();
    assertTrue(elements.hasNext());
    await(set.add(1));
    await(set.remove(299));
    assertEquals(IntStream.range(100, 100 + KEYS).boxed().toList(), rest(elements));
  }

  private static <T> List<T> rest(Iterator<T> items) {
    List<T> all = new ArrayList<>();
    items.forEachRemaining(all::add);
    return all;
  }
}

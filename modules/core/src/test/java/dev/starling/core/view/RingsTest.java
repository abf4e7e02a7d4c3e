package dev.starling.core.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.NameHash;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RingsTest {
  private static final List<String> NODES = IntStream.range(0, 100).mapToObj(i -> "n" + i).toList();

  @Test
  void nodesThatKnowTheSameMembersSelectEachOther() {
    for (String node : NODES) {
      for (String neighbor : rings(node, NODES).neighbors()) {
        assertTrue(rings(neighbor, NODES).neighbors().contains(node), node + " and " + neighbor);
      }
    }
  }

  @Test
  void successorsAreASubsetOfTheNeighbors() {
    for (String node : NODES) {
      Rings rings = rings(node, NODES);
      Set<String> successors = rings.successors(2);

      assertTrue(successors.size() <= 2, successors::toString);
      assertTrue(rings.neighbors().containsAll(successors), node);
    }
  }

  @Test
  void twoSuccessorsConnectAllNodesIfEachKnowsARandomThird() {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      Map<String, Set<String>> parts = new HashMap<>();
      NODES.forEach(node -> parts.put(node, new HashSet<>(Set.of(node))));
      for (String node : NODES) {
        List<String> known = new ArrayList<>(NODES);
        Collections.shuffle(known, random);
        for (String successor : rings(node, known.subList(0, NODES.size() / 3)).successors(2)) {
          Set<String> part = parts.get(node);
          part.addAll(parts.get(successor));
          part.forEach(member -> parts.put(member, part));
        }
      }

      assertEquals(Set.copyOf(NODES), parts.get("n0"), "seed " + seed);
    }
  }

  private static Rings rings(String self, List<String> known) {
    Rings rings = new Rings(NameHash.of(self), 4);
    known.stream()
        .filter(node -> !node.equals(self))
        .forEach(node -> rings.add(node, NameHash.of(node)));
    return rings;
  }
}

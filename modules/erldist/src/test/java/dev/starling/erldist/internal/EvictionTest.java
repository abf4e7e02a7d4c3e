package dev.starling.erldist.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EvictionTest {
  @Test
  void returnsTheOldestFromTheBusiestHost() {
    assertEquals("b1", oldest("a1", "b1", "b2", "c1"));
    assertEquals("a1", oldest("a1", "b1", "c1"));
    assertNull(oldest());
  }

  private static String oldest(String... waiting) {
    Set<String> all = new LinkedHashSet<>(List.of(waiting));
    return Eviction.oldestFromBusiestHost(all, name -> name.charAt(0));
  }
}

package dev.starling.testkit.data;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The writes of {@link SharedMap#asMap} among several nodes. */
class ConcurrentMapViewTest extends ThreeVoters {
  private ConcurrentMap<String, Integer> view(String node) {
    return map(node).asMap();
  }

  /** The third node hears of the other two late. */
  private void delayCopiesOfC() {
    swarm.link("c").roundTrip(ofMillis(100));
    swarm.advance(ofSeconds(5));
  }

  @Test
  void putAndRemoveReturnWhatTheyReplaceAlthoughTheOwnCopyIsBehind() {
    delayCopiesOfC();
    assertNull(view("a").put("n", 1));
    assertEquals(1, view("c").put("n", 2));
    assertEquals(2, view("a").remove("n"));
    assertNull(view("c").remove("n"));

    view("a").put("n", 3);
    assertTrue(view("c").keySet().remove("n"));
    view("a").put("n", 4);
    assertTrue(view("c").entrySet().remove(Map.entry("n", 4)));
    view("a").put("n", 5);
    assertTrue(view("c").keySet().removeAll(Set.of("n", "other")));
    assertEquals(Optional.empty(), map("b").getLatest("n"));
  }

  private static <T> boolean removeFirst(Iterator<T> items) {
    var _ = items.next();
    items.remove();
    return false;
  }

  @Test
  void aRemovalByValueSparesAnEntryThatWasJustRenewed() {
    delayCopiesOfC();
    ConcurrentMap<String, Integer> late = view("c");
    List<BooleanSupplier> removals =
        List.of(
            () -> late.values().removeIf(value -> value == 1),
            () -> late.values().remove(1),
            () -> late.values().removeAll(Set.of(1)),
            () -> late.values().retainAll(Set.of(2)),
            () -> late.entrySet().removeIf(entry -> entry.getValue() == 1),
            () -> late.entrySet().retainAll(Set.of(Map.entry("n", 2))),
            () -> removeFirst(late.values().iterator()),
            () -> removeFirst(late.entrySet().iterator()));
    for (BooleanSupplier removal : removals) {
      late.put("n", 1);
      view("a").put("n", 2);
      assertEquals(1, late.get("n"));
      assertFalse(removal.getAsBoolean());
      assertEquals(Optional.of(2), map("b").getLatest("n"));
    }
  }

  @Test
  void anEntryWritesThroughAndIsRemovedWithItsNewValue() {
    view("b").put("n", 1);
    Iterator<Map.Entry<String, Integer>> entries = view("b").entrySet().iterator();
    entries.next().setValue(2);
    assertEquals(Optional.of(2), map("c").getLatest("n"));
    entries.remove();
    assertEquals(Optional.empty(), map("c").getLatest("n"));
  }

  @Test
  void putReplacesAValueOfAnotherTypeAndItsTimeToLive() {
    SharedMap<String, String> texts = swarm.node("b").map("m", String.class, String.class);
    await(texts.put("n", "text", ofSeconds(5)));
    await(texts.put("gone", "text"));
    assertNull(view("b").put("n", 1));
    assertTrue(view("b").keySet().remove("gone"));
    map("b").expireAfterWrite(ofSeconds(5)).asMap().put("passing", 1);
    swarm.advance(ofSeconds(10));
    assertEquals(Map.of("n", 1), map("c").entries());
  }

  @Test
  void putAllOverlapsItsCallsAlsoWithConflicts() {
    delayCopiesOfC();
    Map<String, Integer> entries = new HashMap<>();
    IntStream.range(0, 600).forEach(i -> entries.put("k" + i, i));
    view("a").putAll(Map.of("k0", -1, "k1", -1, "k599", -1));
    Duration began = swarm.elapsed();
    view("c").putAll(entries);
    assertTrue(swarm.elapsed().minus(began).toMillis() < 2_000);
    assertEquals(entries, map("c").entries());
  }

  @Test
  void withoutAMajorityPutFailsAndClearStaysPlain() {
    view("b").put("n", 1);
    isolate("b");
    swarm.advance(ofSeconds(20));
    assertThrows(LockException.class, () -> view("b").put("n", 2));
    assertThrows(LockException.class, () -> view("b").putAll(Map.of("n", 2, "other", 2)));
    view("b").clear();
    assertEquals(0, view("b").size());
  }

  private static void assertWritesAtOnce(VirtualSwarm swarm, String node) {
    Map<String, Integer> view = swarm.node(node).map("m", String.class, Integer.class).asMap();
    Duration began = swarm.elapsed();
    view.putAll(Map.of("a", 1, "b", 2, "c", 3));
    assertEquals(1, view.put("a", 4));
    assertEquals(2, view.remove("b"));
    assertTrue(view.values().removeIf(value -> value == 3));
    assertEquals(Map.of("a", 4), view);
    assertEquals(began, swarm.elapsed());
  }

  @Test
  void aLeafWritesWithoutItsBase() {
    swarm.add("leaf");
    swarm.configure("leaf", it -> it.leaf(true));
    swarm.start("leaf");
    swarm.advance(ofSeconds(10));
    isolate("leaf");
    assertWritesAtOnce(swarm, "leaf");
  }

  @Test
  void aSwarmWithoutAQuorumWritesPlainly() {
    VirtualSwarm plain = new VirtualSwarm(1, true);
    plain.add("x");
    plain.configure("x", it -> {});
    plain.start("x");
    plain.advance(ofSeconds(10));
    assertThrows(
        LockException.class, () -> plain.node("x").map("m", String.class, Integer.class).take("n"));
    assertWritesAtOnce(plain, "x");
  }
}

package dev.starling.testkit.data;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.ThreeVoters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What the function of an update may do besides returning its value. */
class UpdateFunctionTest extends ThreeVoters {
  private SharedMap<String, Integer> other() {
    return swarm.node("b").map("other", String.class, Integer.class);
  }

  private void withinUpdate(Runnable use) {
    map("b")
        .update(
            "n",
            old -> {
              use.run();
              return 1;
            });
  }

  private void withinCompute(Runnable use) {
    map("b")
        .asMap()
        .compute(
            "n",
            (key, old) -> {
              use.run();
              return 1;
            });
  }

  private void assertRefused(Consumer<Runnable> within, List<Runnable> uses) {
    for (Runnable use : uses) {
      IllegalStateException refused =
          assertThrows(
              IllegalStateException.class, () -> within.accept(use), "use " + uses.indexOf(use));
      assertTrue(refused.getMessage().contains("transact"), refused.getMessage());
    }
    swarm.advance(ofSeconds(2));
    assertEquals(0, swarm.node("a").overlay().snapshot().size());
  }

  private Runnable transactionOn(SharedMap<String, Integer> map) {
    return () ->
        swarm
            .node("b")
            .transact(tx -> {
              tx.put(map, "k", 1);
              return 0;
            });
  }

  @Test
  void itMayNotWriteOtherKeys() {
    Swarm b = swarm.node("b");
    assertRefused(
        this::withinUpdate,
        List.of(
            () -> map("b").put("k", 1),
            () -> other().put("n", 1),
            () -> other().remove("n"),
            () -> other().update("n", old -> 1),
            () -> other().async().putIfAbsent("n", 1),
            () -> other().take("n"),
            () -> other().asMap().put("n", 1),
            () -> b.set("s", String.class).add("x"),
            () -> b.overlay().updateEntity("e", Value.map(Map.of())),
            () -> b.overlay().removeWaypoint("w"),
            transactionOn(other())));
  }

  @Test
  void itMayReadAndCount() {
    other().putIfAbsent("n", 5);
    List<Object> seen = new ArrayList<>();
    withinUpdate(() -> {
      swarm.node("b").sync();
      seen.addAll(List.of(other().get("n"), other().getLatest("n"), other().entries()));
      var _ = swarm.node("b").counter("c").add(1);
    });
    assertEquals(List.of(Optional.of(5), Optional.of(5), Map.of("n", 5)), seen);
    assertEquals(1, swarm.node("b").counter("c").value());
  }

  @Test
  void thatOfAsMapMayMakeAtomicCallsOnlyOnOtherMaps() {
    assertRefused(
        this::withinCompute,
        List.of(
            () -> other().put("n", 1),
            () -> map("b").asMap().put("k", 1),
            transactionOn(map("b"))));

    withinCompute(() -> other().asMap().computeIfAbsent("n", key -> 2));
    withinCompute(transactionOn(other()));
    assertEquals(Map.of("n", 2, "k", 1), other().entries());
  }

  @Test
  void aListenerThatRunsWhileItWaitsMayWrite() {
    var _ = map("b").watch("k", change -> other().put("copy", change.after()));
    withinUpdate(() -> {
      var _ = map("c").put("k", 3);
      swarm.advance(ofSeconds(1));
    });
    assertEquals(Optional.of(3), other().get("copy"));
  }
}

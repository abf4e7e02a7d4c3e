package dev.starling.testkit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.SharedCounter;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests named maps, sets and counters in virtual time. */
class SharedDataTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private record Price(String currency, long cents) {}

  private record NewPrice(String currency, long cents, String source) {}

  private final VirtualSwarm swarm = new VirtualSwarm(7);

  @BeforeEach
  void start() {
    swarm.add("a", "b", "c");
    swarm.start("a", "b", "c");
    assertTrue(swarm.advanceUntil(swarm::isFullyConnected, Duration.ofSeconds(10)));
  }

  private SharedMap<String, Price> prices(String node) {
    return swarm.node(node).map("prices", String.class, Price.class);
  }

  private SharedSet<Integer> ports(String node) {
    return swarm.node(node).set("ports", Integer.class);
  }

  private SharedCounter hits(String node) {
    return swarm.node(node).counter("hits");
  }

  @Test
  void allNodesReadAndChangeAMap() {
    List<SharedMap.Change<String, Price>> changes = new ArrayList<>();
    prices("b").subscribe(changes::add);

    prices("a").put("ACME", new Price("EUR", 5));
    assertEquals(Optional.of(new Price("EUR", 5)), prices("a").get("ACME"));
    swarm.advance(SECOND);
    prices("b").put("BOOM", new Price("EUR", 6));
    prices("b").remove("ACME");
    swarm.advance(SECOND);

    assertEquals(Map.of("BOOM", new Price("EUR", 6)), prices("c").entries());
    assertEquals(1, prices("a").size());
    assertEquals(
        List.of(
            new SharedMap.Change<>("ACME", null, new Price("EUR", 5)),
            new SharedMap.Change<>("BOOM", null, new Price("EUR", 6)),
            new SharedMap.Change<>("ACME", new Price("EUR", 5), null)),
        changes);
    assertEquals(Map.of(), swarm.node("a").overlay().snapshot().annotations());
    assertEquals(Set.of("prices"), swarm.node("a").names(SharedKind.MAP));
    assertEquals(Set.of(), swarm.node("a").names(SharedKind.SET));
  }

  @Test
  void rewriteByAnOlderVersionKeepsNewerFields() {
    SharedMap<String, NewPrice> newer = swarm.node("a").map("prices", String.class, NewPrice.class);
    newer.put("ACME", new NewPrice("EUR", 5, "exchange"));
    swarm.advance(SECOND);

    prices("b").put("ACME", new Price("EUR", 6));
    swarm.advance(SECOND);

    assertEquals(Optional.of(new NewPrice("EUR", 6, "exchange")), newer.get("ACME"));
  }

  @Test
  void readingAValueOfAnotherTypeThrows() {
    swarm.node("a").map("prices", String.class, Value.class).put("ACME", Value.of("free"));

    assertThrows(ValueException.class, () -> prices("a").get("ACME"));
    assertEquals(Map.of(), prices("a").entries());
  }

  @Test
  void theIdOfAnAnnotationReachesNoEntryOfACollection() {
    prices("a").put("ACME", new Price("EUR", 5));
    hits("a").add(1);
    swarm.advance(SECOND);
    Overlay overlay = swarm.node("a").overlay();
    List<String> ids = new ArrayList<>(List.of("\u001fmprices\u001fnew", "\u001f"));
    overlay.snapshot().store().forEachKey(key -> ids.add(key.id()));
    assertTrue(ids.size() >= 4, ids.toString());
    var before = overlay.snapshot().vector();

    for (String id : ids) {
      assertNull(overlay.snapshot().annotation(id));
      for (CompletionStage<?> write :
          List.of(
              overlay.addAnnotation(id, Value.map(Map.of("value", Value.of(1)))),
              overlay.removeAnnotation(id))) {
        Throwable why = assertThrows(CompletionException.class, write.toCompletableFuture()::join);
        assertEquals(OverlayException.Reason.BAD_ID, ((OverlayException) why.getCause()).reason());
      }
    }
    assertEquals(before, overlay.snapshot().vector());

    overlay.addAnnotation("a\u001f", Value.map(Map.of()));
    overlay.updateEntity("\u001fa", Value.map(Map.of()));
    assertEquals(2, overlay.annotations().size() + overlay.entities().size());
  }

  @Test
  void refusesInvalidNamesAndKeys() {
    for (String name : List.of("", "x".repeat(65), "a\u001fb")) {
      assertThrows(OverlayException.class, () -> swarm.node("a").counter(name), name);
    }
    assertThrows(
        OverlayException.class, () -> prices("a").put("x".repeat(189), new Price("EUR", 5)));
    assertThrows(
        IllegalArgumentException.class,
        () -> prices("a").put("ACME", new Price("EUR", 5), Duration.ZERO));
  }

  @Test
  void concurrentAdditionWinsOverRemoval() {
    ports("a").add(80);
    ports("a").add(443);
    swarm.advance(SECOND);
    swarm.cut("a", "b");
    swarm.cut("c", "b");
    ports("a").remove(80);
    ports("a").remove(443);
    ports("b").add(80);
    assertEquals(Set.of(), ports("a").elements());

    swarm.healAll();
    assertTrue(swarm.advanceUntil(() -> ports("a").contains(80), Duration.ofMinutes(2)));
    swarm.advance(SECOND);

    assertEquals(Set.of(80), ports("b").elements());
    assertEquals(Set.of(80), ports("c").elements());
  }

  @Test
  void counterIsCorrectAfterPartitionsAndRestarts() {
    List<Long> seen = new ArrayList<>();
    hits("c").subscribe(seen::add);
    hits("a").add(5);
    hits("b").subtract(1);
    swarm.advance(SECOND);
    assertEquals(4, hits("c").value());

    swarm.cut("a", "b");
    swarm.cut("a", "c");
    hits("a").add(10);
    hits("b").add(100);
    swarm.advance(SECOND);
    assertEquals(104, hits("c").value());
    swarm.healAll();
    swarm.advance(Duration.ofMinutes(2));
    assertEquals(114, hits("c").value());

    for (int i = 0; i < 20; i++) {
      swarm.kill("a");
      swarm.start("a");
      hits("a").add(1); // The node has not received its former count yet.
      swarm.advanceUntil(swarm::isFullyConnected, Duration.ofMinutes(2));
      swarm.advance(SECOND);
    }

    for (String node : swarm.nodes()) {
      assertEquals(134, hits(node).value(), node);
    }
    assertEquals(134, seen.get(seen.size() - 1));
  }

  @Test
  void entryExpiresOnAllNodesWithoutATrace() {
    prices("a").put("ACME", new Price("EUR", 5), Duration.ofMinutes(5));
    ports("a").add(80, Duration.ofMinutes(5));
    swarm.advance(Duration.ofMinutes(3));
    swarm.kill("c"); // The restarted node receives the remaining time from the others.
    swarm.start("c");
    swarm.advance(Duration.ofSeconds(115));
    for (String node : swarm.nodes()) {
      assertEquals(1, prices(node).size(), node);
      assertEquals(1, ports(node).size(), node);
    }

    swarm.advance(Duration.ofSeconds(6));

    for (String node : swarm.nodes()) {
      assertEquals(0, prices(node).size(), node);
      assertEquals(0, ports(node).size(), node);
      assertEquals(0, swarm.node(node).overlay().snapshot().size());
    }
  }

  @Test
  void entryExpiresWithoutItsWriterAndWithWrongClocks() {
    swarm.stepClock("b", Duration.ofDays(-400));
    swarm.stepClock("c", Duration.ofDays(400));
    prices("a").put("ACME", new Price("EUR", 5), Duration.ofMinutes(5));
    swarm.advance(SECOND);
    swarm.kill("a");
    swarm.advance(Duration.ofSeconds(298));
    assertEquals(1, prices("b").size());
    assertEquals(1, prices("c").size());

    swarm.advance(Duration.ofSeconds(4));

    assertEquals(0, prices("b").size());
    assertEquals(0, prices("c").size());
  }

  @Test
  void newWriteReplacesTheExpiryTime() {
    prices("a").put("ACME", new Price("EUR", 5), SECOND);
    prices("b").put("BOOM", new Price("EUR", 5), SECOND);
    prices("a").put("ACME", new Price("EUR", 6));
    prices("b").put("BOOM", new Price("EUR", 6), Duration.ofMinutes(1));

    swarm.advance(Duration.ofSeconds(30));
    assertEquals(2, prices("c").size());
    swarm.advance(Duration.ofSeconds(32));
    assertEquals(Map.of("ACME", new Price("EUR", 6)), prices("c").entries());
  }
}

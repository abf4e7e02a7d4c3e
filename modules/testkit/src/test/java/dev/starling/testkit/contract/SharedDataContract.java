package dev.starling.testkit.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Problem;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.TypeRef;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.SharedCounter;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** What a program can rely on, whether it runs on a real node or on one of the test kit. */
abstract class SharedDataContract {
  private static final String TOO_LARGE = "x".repeat(70_000);

  private enum Side {
    BUY,
    SELL
  }

  private record Price(String currency, long cents) {}

  /** Starts a node that ends with the test, and is connected to those started before. */
  abstract Swarm start(String name);

  /** Lets time pass until a condition holds. */
  abstract void until(String what, BooleanSupplier condition);

  private <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    until("a write ends", future::isDone);
    return future.join();
  }

  private Throwable failure(CompletionStage<?> stage) {
    return assertThrows(CompletionException.class, () -> await(stage)).getCause();
  }

  private static Value.Dictionary speed(long speed) {
    return Value.map(Map.of("speed", Value.of(speed)));
  }

  private static List<String> problems(Swarm node) {
    return node.problems().stream()
        .filter(problem -> problem.kind() == Problem.Kind.STATE)
        .map(problem -> problem.subject() + ": " + problem.text())
        .toList();
  }

  @Test
  void theOverlayListsEachKindAsItsSnapshotDoes() {
    Swarm node = start("a");
    Overlay overlay = node.overlay();
    node.map("map", String.class, Integer.class).put("k", 1);
    overlay.updateEntity("truck", speed(1));
    String waypoint = await(overlay.addWaypoint(speed(2)));
    overlay.addAnnotation("note", speed(3));

    assertEquals(Map.of("truck", speed(1)), overlay.entities());
    assertEquals(Set.of(waypoint), overlay.waypoints().keySet());
    assertEquals(Map.of("note", speed(3)), overlay.annotations());
  }

  @Test
  void aThreadReadsItsOwnWrites() {
    Swarm node = start("a");
    SharedMap<String, Integer> map = node.map("map", String.class, Integer.class);
    SharedSet<Integer> set = node.set("set", Integer.class);
    SharedCounter counter = node.counter("counter");
    Overlay overlay = node.overlay();

    for (int i = 1; i <= 300; i++) {
      map.put("n", map.get("n").orElse(0) + 1);
      assertEquals(Map.of("n", i), map.entries());
      set.add(i);
      set.remove(i - 1);
      assertEquals(Set.of(i), set.elements());
      assertEquals(1, set.size());
      counter.add(2);
      assertEquals(2L * i, counter.value());
      overlay.updateEntities(Map.of("e" + i, speed(i)));
      overlay.removeEntity("e" + (i - 1));
      assertEquals(Map.of("e" + i, speed(i)), overlay.snapshot().entities());
    }
    assertEquals(Set.of("counter"), node.names(SharedKind.COUNTER));
    OverlaySnapshot before = overlay.snapshot();
    CompletionStage<String> id = overlay.addWaypoint(speed(0));
    Set<String> waypoints = overlay.snapshot().waypoints().keySet();

    assertEquals(Set.of(await(id)), waypoints);
    assertEquals(Map.of(), before.waypoints());
    assertEquals(Optional.of(300), map.get("n"));
    assertEquals(600, counter.value());
    assertEquals(overlay.snapshot().store().size(), overlay.snapshot().size());
  }

  @Test
  void aRefusedWriteDisappears() {
    Swarm node = start("a");
    SharedMap<String, String> map = node.map("map", String.class, String.class);
    SharedMap<String, String> unused = node.map("unused", String.class, String.class);
    map.put("k", "small");
    node.counter("counter").add(5);

    assertInstanceOf(OverlayException.class, failure(map.put("k", TOO_LARGE)));
    assertInstanceOf(OverlayException.class, failure(unused.put("k", TOO_LARGE)));
    assertInstanceOf(OverlayException.class, failure(node.counter("counter").add(Long.MIN_VALUE)));
    assertInstanceOf(
        OverlayException.class,
        failure(node.overlay().updateEntities(Map.of("fine", speed(1), "", speed(2)))));

    assertEquals(Optional.of("small"), map.get("k"));
    assertEquals(Set.of("map"), node.names(SharedKind.MAP));
    assertEquals(5, node.counter("counter").value());
    assertEquals(Map.of(), node.overlay().snapshot().entities());
  }

  @Test
  void aWriteToAClosedNodeFailsAndIsNotShown() {
    Swarm node = start("a");
    SharedMap<String, String> map = node.map("map", String.class, String.class);
    node.close();

    assertInstanceOf(SwarmException.class, failure(map.put("k", "v")));
    assertEquals(0, map.size());
  }

  @Test
  void aRefusalThatNobodyReadsBecomesAProblem() {
    Swarm node = start("a");

    node.map("lost", String.class, String.class).put("k", TOO_LARGE).thenRun(() -> {});

    until("the problem", () -> !problems(node).isEmpty());
    assertTrue(
        problems(node).get(0).startsWith("writes: a write to map lost failed: a value has at most"),
        problems(node).toString());
  }

  @Test
  void oneBadEntryDoesNotHideTheOthersAndIsReported() {
    Swarm node = start("a");
    SharedMap<Integer, Side> sides = node.map("sides", Integer.class, Side.class);
    SharedMap<String, Value> raw = node.map("sides", String.class, Value.class);
    List<SharedMap.Change<Integer, Side>> changes = new CopyOnWriteArrayList<>();
    sides.subscribe(changes::add);
    raw.put("1", Value.NULL);
    raw.put("2", Value.of("HOLD"));
    raw.put("no number", Value.of("BUY"));
    sides.put(3, Side.BUY);
    node.set("ports", String.class).add("http");
    node.set("ports", Integer.class).add(80);

    assertEquals(Map.of(3, Side.BUY), sides.entries());
    assertEquals(List.of(Map.entry(3, Side.BUY)), sides.page(PageQuery.first(1)).items());
    assertEquals(List.of(Side.BUY), sides.asMap().values().stream().toList());
    assertEquals(Set.of(80), node.set("ports", Integer.class).elements());
    assertEquals("sides.2", assertThrows(ValueException.class, () -> sides.get(2)).path());
    until("both problems", () -> problems(node).size() == 2);
    assertTrue(problems(node).get(1).contains("ports.http"), problems(node).toString());

    assertNull(sides.asMap().put(2, Side.SELL));
    until("the repair", () -> changes.size() == 2);
    assertEquals(new SharedMap.Change<>(2, null, Side.SELL), changes.get(1));
    sides.asMap().clear();
    assertEquals(0, raw.size());
  }

  @Test
  @SuppressWarnings("rawtypes")
  void whatIsWrittenCanBeReadOrIsRefused() {
    Swarm node = start("a");
    List<Price> prices = List.of(new Price("EUR", 5));
    SharedMap<String, List<Price>> typed =
        node.map("history", String.class, new TypeRef<List<Price>>() {});
    SharedMap<String, List> untyped = node.map("untyped", String.class, List.class);

    typed.put("k", prices);
    untyped.put("k", List.of("a", 1));

    assertEquals(Optional.of(prices), typed.get("k"));
    assertEquals(Optional.of(List.of("a", 1)), untyped.get("k"));
    untyped.put("k", prices);
    assertEquals(1, untyped.size());
    until("the cure is reported", () -> problems(node).toString().contains("TypeRef"));
    assertThrows(ValueException.class, () -> typed.put("k", null));
  }

  @Test
  void pagesFollowEachOtherAndSearch() {
    Swarm node = start("a");
    SharedMap<String, Integer> map = node.map("map", String.class, Integer.class);
    for (String key : List.of("ab", "b", "ba", "bb", "bca", "c")) {
      map.put(key, key.length());
      node.set("set", String.class).add(key);
      node.counter(key).add(1);
      node.overlay().addAnnotation(key, speed(1));
    }
    PageQuery query = PageQuery.first(2).startingWith("b");

    Page<Map.Entry<String, Integer>> first = map.page(query);
    map.remove("ba");
    Page<Map.Entry<String, Integer>> second = map.page(first.next().orElseThrow());

    assertEquals(List.of(Map.entry("b", 1), Map.entry("ba", 2)), first.items());
    assertEquals(
        new Page<>(List.of(Map.entry("bb", 2), Map.entry("bca", 3)), Optional.empty()), second);
    assertEquals(
        List.of("ba", "bca"), node.set("set", String.class).page(query.containing("a")).items());
    assertEquals(List.of("bb", "bca"), node.names(SharedKind.COUNTER, query.after("ba")).items());
    assertEquals(6, node.count(SharedKind.COUNTER));
    assertEquals(
        List.of(Map.entry("c", speed(1))),
        node.overlay().page(OverlayKind.ANNOTATION, PageQuery.first(9).after("bca")).items());
    assertEquals(6, node.overlay().size(OverlayKind.ANNOTATION));
    assertEquals(0, node.overlay().size(OverlayKind.ENTITY));
  }

  @Test
  void anAcknowledgedWriteIsOnTheOtherNode() {
    Swarm a = start("a");
    Swarm b = start("b");

    CompletionStage<Void> put = a.map("m", String.class, Long.class).withAck(Ack.ALL).put("k", 1L);
    assertTrue(hasArrived(put, () -> b.map("m", String.class, Long.class).size() == 1));
    CompletionStage<Void> add = a.set("s", Long.class).withAck(Ack.ONE).add(1L);
    assertTrue(hasArrived(add, () -> b.set("s", Long.class).contains(1L)));
    await(a.counter("c").withAck(Ack.MAJORITY).add(3));
    until("the count", () -> b.counter("c").value() == 3);
    Overlay overlay = a.overlay().withAck(Ack.ALL);
    await(overlay.updateEntity("e", speed(1)));
    assertTrue(await(overlay.removeEntity("e")));
    assertFalse(await(overlay.removeEntity("e")));
  }

  @Test
  void aRemovedCounterIsGoneEverywhereAndCountsAgainFromZero() {
    Swarm a = start("a");
    Swarm b = start("b");
    SharedCounter counter = a.counter("c");
    await(b.counter("c").withAck(Ack.ONE).add(5));
    until("the count", () -> counter.value() == 5);

    counter.add(1);
    CompletionStage<Boolean> removed = counter.withAck(Ack.ONE).remove();
    assertEquals(0, counter.value());
    assertEquals(Set.of(), a.names(SharedKind.COUNTER));
    assertTrue(await(removed));
    until("the removal", () -> b.count(SharedKind.COUNTER) == 0);
    assertFalse(await(counter.remove()));

    counter.add(7);
    counter.remove();
    CompletionStage<Void> added = counter.add(2);
    assertEquals(2, counter.value());
    await(added);
    assertEquals(2, counter.value());
    until("the new count", () -> b.counter("c").value() == 2);
  }

  private boolean hasArrived(CompletionStage<?> write, BooleanSupplier check) {
    return await(write.thenApply(done -> check.getAsBoolean()));
  }

  @Test
  void withoutOtherNodesTheOutcomeIsUnknownAndTheWriteStays() {
    Swarm node = start("a");
    SharedMap<String, String> map = node.map("map", String.class, String.class);
    SharedMap<String, String> hasty = map.withAck(Ack.ONE, Duration.ofMillis(20));

    assertInstanceOf(OutcomeUnknownException.class, failure(hasty.put("k", "v")));
    assertEquals(Optional.of("v"), map.get("k"));
    assertInstanceOf(OverlayException.class, failure(hasty.put("k", TOO_LARGE)));
    assertThrows(IllegalStateException.class, hasty::asMap);
    assertThrows(IllegalArgumentException.class, () -> map.withAck(Ack.ONE, Duration.ZERO));

    CompletionStage<Void> waiting = map.withAck(Ack.ONE, Duration.ofDays(1)).put("k", "w");
    node.close();
    assertInstanceOf(OutcomeUnknownException.class, failure(waiting));
  }
}

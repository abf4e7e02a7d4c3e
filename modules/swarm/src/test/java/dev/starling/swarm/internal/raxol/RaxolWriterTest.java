package dev.starling.swarm.internal.raxol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Value;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.MapTerm;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.internal.beam.RaxolRecords;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Each test decides when a write is stored, and when it completes. */
class RaxolWriterTest {
  private static final OverlayKey KEY = new OverlayKey(OverlayKind.ANNOTATION, "note");

  private final List<CompletableFuture<Void>> writes = new ArrayList<>();
  private final List<OverlayKey> overwritten = new ArrayList<>();
  private final RaxolWriter writer = new RaxolWriter(overlay(), overwritten::add);
  private CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();

  private Overlay overlay() {
    return (Overlay)
        Proxy.newProxyInstance(
            Overlay.class.getClassLoader(),
            new Class<?>[] {Overlay.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("snapshot")) {
                return new OverlaySnapshot(store);
              }
              CompletableFuture<Void> write = new CompletableFuture<>();
              writes.add(write);
              return write;
            });
  }

  private static Value.Dictionary note(int number) {
    return Value.map(Map.of("number", Value.of(number)));
  }

  private void write(int number) {
    writer.write(KEY, RaxolRecords.of(KEY, note(number)));
  }

  private void store(int number) {
    store = store.apply(Delta.of(store.put(Replica.of("a@host", 1), 1, KEY, note(number))));
  }

  /** Otherwise an annotation with this id would get the map's value in return. */
  @Test
  void showsNoEntryOfAMap() {
    OverlayKey ofMap = new OverlayKey(OverlayKind.ANNOTATION, "\u001fmtokens\u001freal");
    store = store.apply(Delta.of(store.put(Replica.of("a@host", 1), 1, ofMap, note(1))));
    writer.write(ofMap, RaxolRecords.of(ofMap, note(2)));
    writes.get(0).completeExceptionally(new IllegalArgumentException("a bad id"));

    assertNull(writer.current(ofMap));
    assertTrue(writer.wasRefused(ofMap));
  }

  @Test
  void writesAStoredValueAgainOnlyIfAnotherOneIsPending() {
    store(1);
    write(1);
    assertEquals(0, writes.size());

    write(2);
    write(1);
    assertEquals(2, writes.size());
  }

  @Test
  void theLastWriteIsCurrentWhileEarlierOnesComplete() {
    write(1);
    write(2);
    write(1);

    writes.get(0).complete(null);
    store(2);
    writes.get(1).complete(null);

    assertEquals(note(1), writer.current(KEY));
    assertEquals(List.of(), overwritten);
  }

  @Test
  void reportsAChangeThatAPendingWriteHid() {
    write(1);
    store(2);
    assertEquals(note(1), writer.current(KEY));

    writes.get(0).complete(null);

    assertEquals(note(2), writer.current(KEY));
    assertEquals(List.of(KEY), overwritten);
  }

  @Test
  void forgetsARefusedWrite() {
    store(1);
    write(2);

    writes.get(0).completeExceptionally(new IllegalStateException("the store is full"));

    assertEquals(note(1), writer.current(KEY));
    assertEquals(List.of(), overwritten);
  }

  @Test
  void remembersARefusalUntilTheEntryExists() {
    write(1);
    writes.get(0).completeExceptionally(new IllegalStateException("the store is full"));
    writer.forgetRefusalIfStored(KEY);
    assertTrue(writer.wasRefused(KEY));

    store(2);
    writer.forgetRefusalIfStored(KEY);
    assertFalse(writer.wasRefused(KEY));
  }

  @Test
  void aRefusedUpdateDoesNotHideALaterRemoval() {
    store(1);
    write(2);
    writes.get(0).completeExceptionally(new IllegalStateException("the store is full"));

    assertFalse(writer.wasRefused(KEY));
  }

  @Test
  void writesAWaypointThatHasTheFieldOfRemovedEntities() {
    writer.write(
        new OverlayKey(OverlayKind.WAYPOINT, "camp"),
        MapTerm.of(Atom.of("id"), Atom.of("camp"), Atom.of("removed_by"), Atom.NIL));

    assertEquals(1, writes.size());
  }

  @Test
  void anOutdatedSecondReadDoesNotRestoreARemovedWaypoint() {
    RaxolWaypoints waypoints =
        new RaxolWaypoints(new RaxolOverlays(null, Atom.of("a@host")), writer);
    MapTerm camp = MapTerm.of(Atom.of("id"), Atom.of("camp"));

    waypoints.handleFirstRead("x@host", List.of());
    waypoints.apply("x@host", Atom.of("remove_waypoint"), camp);
    waypoints.handleSecondRead("x@host", List.of(camp), Set.of());

    assertEquals(List.of(), writes);
  }
}

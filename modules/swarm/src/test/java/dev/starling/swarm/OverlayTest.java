package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SwarmEvent.OverlayChanged;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replicated state between nodes with real connections. */
class OverlayTest {
  private int epmdPort;

  @BeforeEach
  void choosePort() throws IOException {
    epmdPort = Ports.free();
  }

  private Swarm start(String name) {
    return Swarm.builder().name(name + "@127.0.0.1").cookie("secret").epmdPort(epmdPort).start();
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  private static OverlayChanged next(BlockingQueue<OverlayChanged> events) throws Exception {
    OverlayChanged event = events.poll(20, TimeUnit.SECONDS);
    assertNotNull(event, "no event");
    return event;
  }

  private static Value.Dictionary value(String text) {
    return Value.map(Map.of("label", Value.of(text)));
  }

  @Test
  void replicatesEveryTypeOfValueUnchanged() throws Exception {
    Map<Value, Value> entries = new LinkedHashMap<>();
    entries.put(Value.of("null"), Value.NULL);
    entries.put(Value.of("bool"), Value.TRUE);
    entries.put(Value.of(7), new Value.Int(BigInteger.TWO.pow(200).negate()));
    entries.put(Value.atom("real"), Value.of(45.0));
    entries.put(Value.of("text"), Value.of("grüße, 🚀"));
    entries.put(Value.of("bytes that are text"), new Value.Bytes(new byte[] {65, 66}));
    entries.put(Value.of("bytes"), new Value.Bytes(new byte[] {-1, 0}));
    entries.put(Value.of("list"), Value.list(Value.of(1), Value.of(255), Value.list()));
    entries.put(Value.of("tuple"), Value.tuple(Value.atom("ok"), Value.of("x")));
    entries.put(Value.of("mark"), Value.tuple(Value.atom("$bytes"), Value.of("x")));
    entries.put(Value.of("mark of a mark"), Value.tuple(Value.atom("$tuple"), Value.tuple()));
    Value.Dictionary value = new Value.Dictionary(entries);
    try (Swarm a = start("a");
        Swarm b = start("b")) {
      BlockingQueue<OverlayChanged> events = new LinkedBlockingQueue<>();
      b.overlay().subscribe(events::add);
      await(a.connect("b@127.0.0.1"));
      await(a.overlay().updateEntity("unit 1", value));
      assertEquals(value, next(events).after());
      assertEquals(value, b.overlay().snapshot().entity("unit 1"));
      assertEquals(
          a.overlay().snapshot().store().digest(), b.overlay().snapshot().store().digest());
    }
  }

  @Test
  void writesAreVisibleLocallyAtOnceAndReachOtherNodes() throws Exception {
    try (Swarm a = start("a");
        Swarm b = start("b")) {
      BlockingQueue<OverlayChanged> events = new LinkedBlockingQueue<>();
      b.overlay().subscribe(events::add);
      await(a.overlay().updateEntity("before", value("1")));
      assertEquals(value("1"), a.overlay().snapshot().entity("before"));
      await(b.connect("a@127.0.0.1"));
      assertEquals("before", next(events).id());

      String id = await(a.overlay().addWaypoint(value("made")));
      OverlayChanged added = next(events);
      assertEquals(OverlayKind.WAYPOINT, added.kind());
      assertEquals(id, added.id());
      assertNull(added.before());
      assertEquals(
          Value.of(id), b.overlay().snapshot().waypoints().get(id).entries().get(Value.of("id")));

      assertTrue(await(b.overlay().removeWaypoint(id)));
      assertTrue(next(events).isRemoval());
      assertFalse(await(b.overlay().removeWaypoint(id)), "the waypoint was already removed");
      await(b.overlay().addAnnotation("note", value("n")));
      assertTrue(await(b.overlay().removeAnnotation("note")));
      await(b.overlay().updateEntities(Map.of("x", value("x"), "y", value("y"))));
      assertEquals(3, b.overlay().snapshot().entities().size());
      assertTrue(await(b.overlay().removeEntity("before")));
      assertEquals(2, b.overlay().snapshot().size());
    }
  }

  @Test
  void stateRemainsWhenItsWriterLeaves() throws Exception {
    try (Swarm a = start("a")) {
      BlockingQueue<OverlayChanged> events = new LinkedBlockingQueue<>();
      a.overlay().subscribe(events::add);
      try (Swarm b = start("b")) {
        await(b.connect("a@127.0.0.1"));
        await(b.overlay().updateEntity("first", value("v")));
        next(events);
        for (int i = 0; i < 2_000; i++) {
          var unused = b.overlay().updateEntity("x" + i, value("v"));
        }
        await(b.overlay().updateEntity("last", value("v")));
      }
      OverlayChanged event;
      do {
        event = next(events);
      } while (!event.id().equals("last"));
      assertEquals(2_002, a.overlay().snapshot().size());
    }
  }

  @Test
  void aNodeThatClosesFirstCompletesAndSendsItsQueuedWrites() throws Exception {
    int count = 5_000;
    try (Swarm b = start("b")) {
      CountDownLatch missing = new CountDownLatch(count);
      b.overlay().subscribe(change -> missing.countDown());
      List<CompletionStage<?>> writes = new ArrayList<>();
      try (Swarm a = start("a")) {
        await(a.connect("b@127.0.0.1"));
        for (int i = 0; i < count; i++) {
          writes.add(a.overlay().updateEntity("e" + i, value("v")));
        }
      }

      for (CompletionStage<?> write : writes) {
        await(write);
      }
      assertTrue(missing.await(20, TimeUnit.SECONDS), missing.getCount() + " are missing");
    }
  }

  /** The new node needs a snapshot, because the delta log has dropped the first writes. */
  @Test
  @Tag("slow")
  void aNewNodeCatchesUpWithAWriterThatNeverPauses() throws Exception {
    String padding = "x".repeat(32_768);
    long writesBeyondLog = OverlayConfig.DEFAULT.maxRecordBytes() / padding.length() + 1;
    Map<String, Value.Dictionary> expected = new HashMap<>();
    try (Swarm a = start("a");
        Swarm b = start("b")) {
      CountDownLatch hasLastEntry = new CountDownLatch(1);
      b.overlay()
          .subscribe(change -> {
            if (change.id().equals("last")) {
              hasLastEntry.countDown();
            }
          });
      expected.put("from b", value("b"));
      await(b.overlay().updateEntity("from b", value("b")));

      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
      for (long i = 0; !hasEntity(a, "from b") || !hasEntity(b, "e0"); i++) {
        assertTrue(System.nanoTime() - deadline < 0, "no data arrived during the writes");
        if (i == writesBeyondLog) {
          var unused = b.connect("a@127.0.0.1");
        }
        String id = "e" + i % 100;
        expected.put(id, value(i + padding));
        await(a.overlay().updateEntity(id, expected.get(id)));
      }
      expected.put("last", value("a"));
      await(a.overlay().updateEntity("last", value("a")));

      assertTrue(hasLastEntry.await(20, TimeUnit.SECONDS));
      assertEquals(expected, b.overlay().snapshot().entities());
    }
  }

  private static boolean hasEntity(Swarm swarm, String id) {
    return swarm.overlay().snapshot().entity(id) != null;
  }

  @Test
  void rejectedWritesChangeNothing() throws Exception {
    try (Swarm a = start("a")) {
      assertRefused(a.overlay().updateEntity("", value("v")), OverlayException.Reason.BAD_ID);
      assertRefused(
          a.overlay().updateEntity("é".repeat(128), value("v")), OverlayException.Reason.BAD_ID);
      assertRefused(
          a.overlay().updateEntity("x", value("v".repeat(70_000))),
          OverlayException.Reason.TOO_LARGE);
      assertRefused(
          a.overlay().updateEntity("x", value("\ud800")), OverlayException.Reason.BAD_VALUE);
      assertRefused(
          a.overlay().updateEntities(Map.of("fine", value("v"), "", value("v"))),
          OverlayException.Reason.BAD_ID);
      assertRefused(
          a.overlay().addWaypoint(Value.map(Map.of("id", Value.of(7)))),
          OverlayException.Reason.BAD_ID);
      Value deep = Value.of(1);
      for (int i = 0; i < 40; i++) {
        deep = Value.list(deep);
      }
      assertRefused(
          a.overlay().updateEntity("x", Value.map(Map.of("deep", deep))),
          OverlayException.Reason.TOO_LARGE);
      assertEquals(0, a.overlay().snapshot().size());
      a.close();
      ExecutionException closed =
          assertThrows(
              ExecutionException.class, () -> await(a.overlay().updateEntity("x", value("v"))));
      assertInstanceOf(SwarmException.class, closed.getCause());
    }
  }

  private static void assertRefused(CompletionStage<?> stage, OverlayException.Reason reason) {
    ExecutionException failed = assertThrows(ExecutionException.class, () -> await(stage));
    OverlayException refused = assertInstanceOf(OverlayException.class, failed.getCause());
    assertEquals(reason, refused.reason(), refused.getMessage());
  }
}

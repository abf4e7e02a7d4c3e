package dev.starling.testkit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import dev.starling.swarm.Comms;
import dev.starling.swarm.Outbox;
import dev.starling.swarm.Overlay;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Records and maps, here with NaN and infinity, reach another node without {@code Value.from}. */
class PlainObjectsTest {
  public record Fix(String id, double latitude, float range) {}

  private static final Fix FIX = new Fix("f", Double.NaN, Float.POSITIVE_INFINITY);
  private static final Map<String, Object> FIELDS =
      Map.of("id", FIX.id(), "latitude", FIX.latitude(), "range", FIX.range());
  private static final Duration SOON = Duration.ofSeconds(10);

  private final VirtualSwarm swarm = new VirtualSwarm(1);
  private Overlay overlay;
  private Comms comms;
  private Outbox outbox;

  @BeforeEach
  void start() {
    swarm.add("base", "drone");
    swarm.configure("drone", it -> it.dataDirectory(Path.of("data")));
    swarm.start("base", "drone");
    swarm.advance(SOON);
    overlay = swarm.node("drone").overlay();
    comms = swarm.node("drone").comms();
    outbox = swarm.node("drone").outbox();
  }

  @Test
  void asSharedData() {
    overlay.updateEntity("record", FIX);
    overlay.updateEntity("map", FIELDS);
    overlay.addWaypoint(FIX);
    overlay.addAnnotation("note", (Value.Dictionary) Value.from(FIELDS));
    swarm.node("drone").map("fixes", String.class, Fix.class).put("f", FIX);
    swarm.advance(SOON);

    OverlaySnapshot seen = swarm.node("base").overlay().snapshot();
    assertEquals(FIX, seen.entity("record").as(Fix.class));
    assertEquals(FIX, seen.entity("map").as(Fix.class));
    assertEquals(FIX, seen.waypoints().get("f").as(Fix.class));
    assertEquals(FIX, seen.annotation("note").as(Fix.class));
    assertEquals(
        Optional.of(FIX), swarm.node("base").map("fixes", String.class, Fix.class).get("f"));
  }

  @Test
  void asMessages() {
    List<Fix> heard = new ArrayList<>();
    swarm.node("base").comms().onMessage(message -> heard.add(message.body().as(Fix.class)));
    swarm.node("base").topic("fixes", Fix.class).subscribe(heard::add, missed -> {});
    swarm.advance(SOON);

    swarm.node("drone").topic("fixes", Fix.class).publish(FIX);
    comms.send("base", FIX, Priority.CRITICAL);
    comms.send("base", FIELDS, Priority.HIGH, SOON);
    outbox.send("base", FIX, SOON);
    // The order of Map.of changes with each start of a JVM.
    var first = outbox.send("base", new TreeMap<>(FIELDS), SOON, "key");
    var repeat = outbox.send("base", new TreeMap<>(FIELDS).descendingMap(), SOON, "key");
    swarm.advance(SOON);

    assertEquals(Collections.nCopies(5, FIX), heard);
    assertEquals(
        first.toCompletableFuture().getNow("none"), repeat.toCompletableFuture().getNow(""));
  }

  @Test
  void otherObjectsAreRefusedAtOnce() {
    assertThrows(ValueException.class, () -> overlay.updateEntity("a", "text"));
    assertThrows(ValueException.class, () -> comms.send("base", new Object(), Priority.HIGH));
    assertThrows(NullPointerException.class, () -> overlay.addWaypoint((Fix) null));
    assertThrows(NullPointerException.class, () -> comms.send("base", (Fix) null, Priority.HIGH));
    assertThrows(NullPointerException.class, () -> outbox.send("base", (Fix) null, SOON));
  }

  @Test
  void nullAndMethodReferencesStillCompile() {
    assertThrows(NullPointerException.class, () -> overlay.updateEntity("a", null));
    assertThrows(NullPointerException.class, () -> overlay.addWaypoint(null));
    assertThrows(
        IllegalArgumentException.class, () -> comms.send("base", null, Priority.CRITICAL, SOON));

    Map.of("a", Value.from(FIX)).forEach(overlay::updateEntity);
    List<CompletionStage<String>> ids =
        Stream.of(Value.from(FIX)).map(overlay::addWaypoint).toList();
    swarm.advance(SOON);
    assertEquals("f", ids.get(0).toCompletableFuture().getNow(""));
    assertEquals(2, overlay.snapshot().size());
  }
}

package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Role;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes with different rights. */
@Tag("slow")
class RightsSwarmTest {
  private static final Rights RIGHTS =
      Rights.NONE.grant("app-*@*", Right.values()).grant("sensor-*@*", Right.SEND);

  private int epmdPort;

  @BeforeEach
  void choosePort() throws Exception {
    epmdPort = Ports.free();
  }

  /** The restricted node does not know the rights, and tries everything. */
  @Test
  void nodesRefuseWhatAnotherOneMayNotDo() throws Exception {
    try (Swarm sensor = node("sensor-1").start()) {
      until(() -> sensor.topology().commander().isPresent());
      await(sensor.map("settings", String.class, String.class).put("limit", "wrong"));
      try (Swarm first = node("app-1").rights(RIGHTS).start();
          Swarm second = node("app-2").rights(RIGHTS).start()) {
        BlockingQueue<MessageReceived> received = new LinkedBlockingQueue<>();
        first.comms().onMessage(received::add);
        first.expose(
            "app", "stop", (caller, arguments) -> CompletableFuture.completedFuture(Value.TRUE));
        await(first.connect("sensor-1@127.0.0.1"));
        await(second.connect("app-1@127.0.0.1"));

        until(() ->
            commander(first).startsWith("app-") && commander(first).equals(commander(second)));
        until(() -> problems(first).contains("sensor-1@127.0.0.1"));
        SharedMap<String, String> settings = second.map("settings", String.class, String.class);
        await(settings.put("color", "red"));
        until(() -> value(first, "color").equals("red") && value(sensor, "color").equals("red"));
        await(sensor.map("settings", String.class, String.class).put("color", "blue"));
        await(settings.put("size", "5"));
        until(() -> value(first, "size").equals("5") && value(sensor, "size").equals("5"));
        assertEquals("red", value(first, "color"));
        assertEquals("", value(second, "limit"));

        SendOutcome sent =
            await(
                sensor
                    .comms()
                    .send("app-1@127.0.0.1", Value.of("21 °C"), Priority.CRITICAL)
                    .completion());
        assertEquals(SendOutcome.DELIVERED, sent);
        assertEquals(Value.of("21 °C"), received.take().body());

        assertRefused(
            sensor.call("app-1@127.0.0.1", "app", "stop", List.of(), Duration.ofSeconds(10)),
            "sensor-1@127.0.0.1 has no right to call");
        assertTrue(first.counters().get("refused_by_rights") >= 3);
      }
    }
  }

  @Test
  void aNodeKnowsWhatItMayNotDoItself() throws Exception {
    try (Swarm sensor = node("sensor-1").rights(RIGHTS).start();
        Swarm none = node("none").rights(RIGHTS).start()) {
      assertEquals(Role.OBSERVER, sensor.topology().role());
      ExecutionException refused =
          assertThrows(ExecutionException.class, () -> await(sensor.counter("c").add(1)));
      OverlayException reason = assertInstanceOf(OverlayException.class, refused.getCause());
      assertEquals(OverlayException.Reason.NOT_ALLOWED, reason.reason());
      assertEquals(
          SendOutcome.rejected(SendOutcome.Reason.NOT_ALLOWED),
          await(none.comms().send("sensor-1@127.0.0.1", Value.of(1), Priority.HIGH).outcome()));
    }
  }

  private static void assertRefused(CompletionStage<?> call, String reason) {
    ExecutionException refused = assertThrows(ExecutionException.class, () -> await(call));
    assertTrue(String.valueOf(refused.getMessage()).contains(reason), refused.getMessage());
  }

  private static String commander(Swarm swarm) {
    return swarm.topology().commander().map(Commander::node).orElse("");
  }

  private static String value(Swarm swarm, String key) {
    return swarm.map("settings", String.class, String.class).get(key).orElse("");
  }

  private static List<String> problems(Swarm swarm) {
    return swarm.problems().stream()
        .filter(problem -> problem.kind() == Problem.Kind.RIGHTS)
        .map(Problem::subject)
        .toList();
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private static void until(BooleanSupplier condition) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < end, "not within 30 s");
      LockSupport.parkNanos(5_000_000);
    }
  }

  private SwarmBuilder node(String alive) {
    return Swarm.builder()
        .name(alive + "@127.0.0.1")
        .cookie("rights-swarm-test")
        .epmdPort(epmdPort)
        .discoveryGrace(Duration.ofMillis(100));
  }
}

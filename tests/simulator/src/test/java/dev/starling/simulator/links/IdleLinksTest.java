package dev.starling.simulator.links;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.LinkMessage;
import dev.starling.core.message.Message;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The marks that measure a loaded link must not pass for load themselves. */
class IdleLinksTest {
  private static final List<String> NODES = List.of("a", "b", "c", "d");

  private int marks;
  private final World world =
      new World(
          new WorldSettings(1, false, false, OverlayConfig.DEFAULT, false, List.of(this::observe)));

  @Test
  void marksEndSoonAfterTheLoadAlthoughTheDelayVaries() {
    NODES.forEach(world::add);
    NODES.forEach(
        a -> NODES.forEach(b -> world.setLatency(a, b, Duration.ofMillis(a.equals(b) ? 0 : 9))));
    NODES.forEach(world::start);
    world.advance(Duration.ofSeconds(10));
    for (int i = 0; i < 50; i++) {
      NODES.forEach(this::send);
      world.advance(Duration.ofMillis(100));
    }
    assertTrue(marks > 100, marks + " marks");
    world.advance(Duration.ofSeconds(20));
    marks = 0;

    world.advance(Duration.ofSeconds(10));

    // The pings of each of the twelve directions fill two pieces in that time.
    assertTrue(marks <= 30, marks + " marks");
  }

  private void send(String to) {
    Value body = Value.of("x".repeat(1_000));
    world
        .requireProcess(to.equals("a") ? "b" : "a")
        .input(
            CoreInput.of(CoreInput.Kind.SEND, to),
            (core, now) ->
                core.comms()
                    .send(now, to, body, Priority.HIGH, CommsManager.NO_LIFETIME, outcome -> {}));
  }

  private Observer observe(SimulatedProcess process) {
    return new Observer() {
      @Override
      public void messageSent(String to, Message message) {
        marks += message instanceof LinkMessage.Mark ? 1 : 0;
      }
    };
  }
}

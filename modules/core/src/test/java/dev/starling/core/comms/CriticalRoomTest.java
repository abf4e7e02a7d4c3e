package dev.starling.core.comms;

import static dev.starling.core.api.Priority.CRITICAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.message.CommsMessage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The room of critical messages in the queues of their sender, on the way, and at the receiver. */
class CriticalRoomTest {
  private final Pair world = new Pair();
  private final Pair.Node a = world.node("a", 10, CommsConfig.DEFAULT);
  private int handled;

  /** Sends until a message is refused, and returns how many were not. */
  private int fill(String to, boolean topical, int bytes, Priority priority) {
    Value body = Value.from(new byte[bytes]);
    List<SendOutcome> ended = new ArrayList<>();
    int count = -1;
    for (; ended.isEmpty() && count < 50_000; count++) {
      if (topical) {
        a.comms
            .topics()
            .send(world.now(), to, body, 1, bytes, priority, CommsManager.NO_LIFETIME, ended::add);
      } else {
        a.comms.send(world.now(), to, body, priority, CommsManager.NO_LIFETIME, ended::add);
      }
    }
    assertEquals(List.of(SendOutcome.rejected(SendOutcome.Reason.QUEUE_FULL)), ended);
    return count;
  }

  @ParameterizedTest
  @CsvSource({"false, 1, 10000", "true, 1, 10000", "false, 1000000, 67", "true, 1000000, 67"})
  void lowerPrioritiesTakeNoneOfIt(boolean topical, int bytes, int room) {
    assertEquals(room, fill("b", topical, bytes, Priority.HIGH));
    List.of("c", "d", "e", "f").forEach(other -> fill(other, false, bytes, Priority.HIGH));

    assertEquals(room, fill("b", topical, bytes, CRITICAL));
  }

  @Test
  void highAndNormalHaveATenthBesideLowerOnes() {
    a.connected("b", 20);
    a.comms.setClosing(world.now(), "b", true);

    assertEquals(10_000, fill("b", false, 1, Priority.LOW));
    assertEquals(1_000, fill("b", false, 1, Priority.NORMAL));
    assertEquals(1_000, fill("b", false, 1, Priority.HIGH));
  }

  @Test
  void floodsLeaveTheReceiverMemoryForAnotherSender() {
    Pair.Node b = world.node("b", 20, CommsConfig.DEFAULT.withMemory(1 << 20, 1_000_000));
    Value body = Value.of("x".repeat(1_000));
    for (int i = 0; i < 20; i++) {
      Pair.Node flooder = world.node("f" + i, 30, CommsConfig.DEFAULT);
      world.connect(flooder, b);
      for (int n = 0; n < 500; n++) {
        flooder.comms.send(
            world.now(), "b", body, CRITICAL, CommsManager.NO_LIFETIME, Completion.IGNORED);
      }
      world.advance(1);
      world.deliver();
    }
    world.connect(a, b);
    for (int n = 0; n < 5; n++) {
      a.comms.send(world.now(), "b", body, CRITICAL, CommsManager.NO_LIFETIME, Completion.IGNORED);
    }
    world.deliver();

    assertEquals(5, b.received.stream().filter(message -> message.from().equals("a")).count());
    assertTrue(b.received.size() <= 1_500, "each takes more than 1,000 bytes");
  }

  private Pair.Node floodedFromAfar(long memory) {
    return floodedFromAfar(memory, 10_000);
  }

  private Pair.Node floodedFromAfar(long memory, int bytes) {
    Pair.Node b = world.node("b", 20, CommsConfig.DEFAULT.withMemory(1 << 20, memory));
    world.connect(a, b);
    a.comms.handleSample(world.now(), "b", 150_000_000, 0);
    fill("b", false, bytes, CRITICAL);
    world.advance(0);
    return b;
  }

  /** Runs some round trips, and returns how many messages then wait for the handler. */
  private int run(Pair.Node b, int rounds, int handledInEach, boolean offers) {
    for (int i = 0; i < rounds; i++) {
      world.deliver();
      world.advance(150);
      int end = Math.min(b.received.size(), handled + handledInEach);
      b.comms.handleHandled(
          b.received.subList(handled, end).stream().map(MessageReceived::number).toList());
      handled = end;
      while (!offers && !b.sent.isEmpty()) {
        if (b.sent.remove().message() instanceof CommsMessage.CriticalAck ack) {
          a.receives(
              "b",
              new CommsMessage.CriticalAck(
                  ack.session(), ack.receiver(), ack.accepted(), ack.handled()));
        }
      }
    }
    world.deliver();
    return b.received.size() - handled;
  }

  /** 256 KiB hold 26 of the messages, and 16 MiB hold 1,675. Each takes 10 kB of heap. */
  @ParameterizedTest
  @CsvSource({
    "256000000, 10000, true, 1675",
    "4000000, 10000, true, 199",
    "256000000, 10000, false, 26",
    "256000000, 1, true, 28"
  })
  void theWindowGrowsOnlyForAFastHandlerWithRoom(
      long memory, int speed, boolean offers, int waiting) {
    assertEquals(waiting, run(floodedFromAfar(memory), 5, speed, offers));
  }

  @Test
  void theWindowShrinksWhenTheHandlerSlowsDown() {
    Pair.Node b = floodedFromAfar(256_000_000);
    assertTrue(run(b, 2, 10_000, true) > 200);

    assertEquals(26, run(b, 150, 5, true));
  }

  @Test
  void aNewPathGetsOnlyTheBaseWindowAgain() {
    Pair.Node b = floodedFromAfar(256_000_000);
    run(b, 2, 10_000, true);
    b.comms.handleHandled(b.received.stream().map(MessageReceived::number).toList());
    handled = b.received.size();
    b.sent.forEach(sent -> a.receives("b", (CommsMessage) sent.message()));
    b.sent.clear();
    a.sent.clear();
    a.comms.handleDisconnected(world.now(), "b");
    a.connected("b", 20);

    assertEquals(26, run(b, 0, 0, true));
    assertTrue(run(b, 40, 10_000, true) > 0 && handled > 1_000);
  }

  @Test
  void theNumberOfSmallMessagesGrowsToo() {
    assertEquals(3 * 1_024, run(floodedFromAfar(256_000_000, 10), 1, 10_000, true));
  }
}

package dev.starling.testkit.outbox;

import static dev.starling.testkit.support.OutboxFleet.BASE;
import static dev.starling.testkit.support.OutboxFleet.DAY;
import static dev.starling.testkit.support.OutboxFleet.TRUCK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.swarm.internal.host.ClientInbox;
import dev.starling.swarm.internal.host.OutboxListing;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.OutboxFleet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stored messages whose handler throws. */
class FailingHandlerTest {
  private final OutboxFleet fleet = new OutboxFleet();
  private final VirtualSwarm swarm = fleet.swarm;
  private final List<Long> failedAtMillis = new ArrayList<>();
  private boolean mended;

  private void start(boolean redeliver) {
    swarm.configure(
        TRUCK,
        node ->
            node.dataDirectory(Path.of("data"))
                .bufferMemory(48 << 20)
                .redeliverOnFailure(redeliver));
    swarm.start(BASE);
    swarm.start(TRUCK);
    swarm
        .node(TRUCK)
        .comms()
        .onMessage(message -> {
          if (!mended && message.body().as(String.class).startsWith("bad")) {
            failedAtMillis.add(swarm.elapsed().toMillis());
            throw new IllegalStateException("the database is away");
          }
          fleet.handled.add(message);
        });
  }

  private String problem(String code) {
    return swarm.node(TRUCK).problems().stream()
        .filter(each -> each.code().equals(code))
        .map(each -> each.about() + " " + each.text())
        .collect(Collectors.joining());
  }

  @Test
  void byDefaultItIsDeliveredAndAProblemNamesTheSetting() {
    start(false);
    String id = fleet.send("bad");
    assertEquals(List.of(), fleet.drain());
    fleet.assertOutcome(id, State.DELIVERED, true);
    assertTrue(problem("handler-failed").contains("redeliverOnFailure"));
  }

  @Test
  void itComesAgainMarkedAfterGrowingPausesAndKeepsItsPlace() {
    start(true);
    String id = fleet.send("bad");
    fleet.send("later");
    fleet.await(() -> failedAtMillis.size() == 12);
    assertEquals(
        List.of(100L, 200L, 400L, 800L, 1_600L, 3_200L, 6_400L, 12_800L, 25_600L, 30_000L, 30_000L),
        IntStream.range(0, 11)
            .mapToObj(i -> failedAtMillis.get(i + 1) - failedAtMillis.get(i))
            .toList());
    assertEquals(2, fleet.outbox().pending().size());
    assertTrue(problem("handler-retrying").matches(BASE + ".*" + id + ".*"));

    swarm.node(BASE).comms().send(TRUCK, Value.of("fresh"), Priority.CRITICAL);
    mended = true;
    assertEquals(List.of("fresh", "bad", "later"), fleet.drain());
    assertEquals(
        List.of(false, true, false),
        fleet.handled.stream().map(MessageReceived::redelivered).toList());
    assertEquals("", problem("handler-retrying"));
  }

  @ParameterizedTest
  @EnumSource(names = {"CANCELED", "EXPIRED"})
  void itsEndLetsLaterOnesPassWithinItsPause(State end) {
    start(true);
    String id = fleet.send("bad", end == State.EXPIRED ? Duration.ofSeconds(60) : DAY);
    fleet.send("later");
    fleet.pass(60);
    if (end == State.CANCELED) {
      fleet.result(fleet.outbox().cancel(id));
    }
    int attempts = failedAtMillis.size();
    fleet.pass(3);
    assertEquals(1, fleet.handled.size());
    fleet.pass(60);
    fleet.assertOutcome(id, end, true);
    assertEquals(attempts, failedAtMillis.size());
    assertEquals("", problem("handler-retrying"));
  }

  @Test
  void itKeepsItsPlaceThroughARestartOfItsSender() {
    start(true);
    fleet.send("bad");
    fleet.send("later");
    fleet.pass(20);
    fleet.restartBase();
    fleet.pass(20);
    mended = true;
    assertEquals(List.of("bad", "later"), fleet.drain());
  }

  @Test
  @Tag("slow")
  void failingBacklogsThatFillTheMemoryKeepOutNoOtherSender() {
    start(true);
    for (String name : List.of("a@x", "b@x", "c@x", "d@x", "e@x", "f@x", "g@x", "h@x")) {
      swarm.add(name);
      swarm.configure(name, node -> node.dataDirectory(Path.of("data")));
      swarm.start(name);
      for (int i = 0; i < 30; i++) {
        fleet.result(swarm.node(name).outbox().send(TRUCK, Value.of("bad".repeat(3_000)), DAY));
      }
    }
    fleet.pass(20);
    fleet.send("sound");
    assertEquals(List.of("sound"), fleet.drain());
  }

  private @Nullable String whyBlocked(String id) {
    return ((OutboxListing) fleet.outbox()).whyBlocked(fleet.outbox().outcome(id).orElseThrow());
  }

  @Test
  void theSenderLearnsWhichMessageBlocksAndACancelFreesTheLaterOnes() {
    start(true);
    for (int round = 1; round <= 3; round++) {
      String id = fleet.send("bad");
      String later = fleet.send("later");
      fleet.await(() -> fleet.hasProblem("outbox-blocked"));
      if (round == 3) {
        fleet.restartBase();
      }
      fleet.pass(200);
      assertEquals("a handler throws java.lang.IllegalStateException", whyBlocked(id));
      assertNull(whyBlocked(later));
      assertTrue(swarm.node(BASE).problems().toString().contains("starling outbox cancel " + id));

      fleet.result(fleet.outbox().cancel(id));
      assertNull(whyBlocked(id));
      fleet.pass(2);
      assertEquals(round, fleet.handled.size());
      assertFalse(fleet.hasProblem("outbox-blocked"));
    }
  }

  @Test
  void aMessageBlocksWhileAClientKeepsReadingIt() {
    swarm.start(BASE, TRUCK);
    ClientInbox inbox = ((ClientInbox.Source) swarm.node(TRUCK).comms()).openInbox();
    String id = fleet.send("bad");
    String later = fleet.send("later");
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < 10; i++) {
        inbox.read(2);
        fleet.pass(5);
      }
      assertTrue(String.valueOf(whyBlocked(id)).contains("without deleting"));
      assertNull(whyBlocked(later));
      fleet.await(() -> !fleet.hasProblem("outbox-blocked"));
    }
  }
}

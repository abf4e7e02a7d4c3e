package dev.starling.beam.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.LinkedPair;
import dev.starling.beam.support.OverlayProcess;
import dev.starling.beam.support.ShapedLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests which messages two processes exchange while the delay and the ping loss of their link
 * change, and after it breaks. The expected results are written by hand.
 */
@Tag("full")
class LinkQualityProcessesTest {
  /** Short ping intervals and long timeouts, so that even a poor link is not considered down. */
  private static final OverlayProcess.Times TIMES =
      new OverlayProcess.Times(100, 30_000, 60_000, 60_000);

  /** A ping counts as lost after 5 s. At this interval, the last 60 pings cover 18 s. */
  private static final OverlayProcess.Times FOR_LOSS =
      new OverlayProcess.Times(300, 30_000, 60_000, 60_000);

  private static final int BUFFER_BYTES = 1 << 20;
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final List<String> PRIORITIES = List.of("critical", "high", "normal", "low");

  /**
   * @param sent for each of {@link #PRIORITIES}, whether a message is sent or dropped
   */
  private record Row(String quality, long oneWayMillis, boolean... sent) {}

  private static final List<Row> BY_DELAY =
      List.of(
          new Row("good", 12, true, true, true, true),
          new Row("degraded", 50, true, true, true, false),
          new Row("poor", 200, true, true, false, false),
          new Row("disconnected", 700, true, true, false, false));

  private final List<String> expectedToArrive = new ArrayList<>();
  private int number;

  @Test
  void linkQualityDecidesWhichPrioritiesAreSent() throws Exception {
    try (LinkedPair pair = new LinkedPair(TIMES, BUFFER_BYTES)) {
      pair.awaitQuality("excellent", SOON);
      sendOfEach(pair, true, true, true, true);
      for (Row row : BY_DELAY) {
        pair.link.delayMillis(row.oneWayMillis);
        pair.awaitQuality(row.quality, SOON);
        sendOfEach(pair, row.sent);
      }
      for (int i = BY_DELAY.size() - 2; i >= 0; i--) {
        Row row = BY_DELAY.get(i);
        pair.link.delayMillis(row.oneWayMillis);
        pair.awaitQuality(row.quality, SOON);
        sendOfEach(pair, row.sent);
      }
      assertArrived(pair);
    }
  }

  @Test
  void lostPingsLowerTheLinkQuality() throws Exception {
    try (LinkedPair pair = new LinkedPair(FOR_LOSS, BUFFER_BYTES, ShapedLink::filterPings)) {
      pair.awaitQuality("excellent", SOON);
      // A loss above 5 % lowers the quality by one class, and above 20 % by two.
      pair.link.loseEachPing(8);
      pair.awaitQuality("good", SOON);
      sendOfEach(pair, true, true, true, true);
      pair.link.loseEachPing(2);
      pair.awaitQuality("degraded", SOON);
      sendOfEach(pair, true, true, true, false);
      pair.link.delayMillis(12);
      pair.awaitQuality("poor", SOON);
      sendOfEach(pair, true, true, false, false);
      pair.link.delayMillis(200);
      pair.awaitQuality("disconnected", SOON);
      sendOfEach(pair, true, true, false, false);
      pair.link.delayMillis(0);
      pair.link.loseEachPing(0);
      pair.awaitQuality("excellent", SOON);
      sendOfEach(pair, true, true, true, true);
      assertArrived(pair);
    }
  }

  @Test
  void disconnectedLinkQueuesCriticalAndHighMessagesOnly() throws Exception {
    try (LinkedPair pair = new LinkedPair(OverlayProcess.Times.SHORT, BUFFER_BYTES)) {
      pair.link.cut();
      pair.awaitQuality("disconnected", SOON);
      Await.until(
          "the connection no longer waits to resume",
          SOON,
          () -> send(pair, "low", "probe").equals("dropped:not_connected"));
      assertEquals("queued", send(pair, "critical", "waits"));
      long start = System.nanoTime();
      assertEquals("queued", send(pair, "high", "expires"));
      assertEquals("dropped:not_connected", send(pair, "normal", "n"));
      assertEquals("dropped:not_connected", send(pair, "low", "l"));
      assertEquals("dropped:expired", pair.a.ask("became expires"));
      long waitedMillis = (System.nanoTime() - start) / 1_000_000;
      // CommsManagerTest has the exact time. A critical message would wait for 60 s.
      assertTrue(waitedMillis > 4_000 && waitedMillis < 30_000, waitedMillis + " ms, not 5 s");

      assertEquals("queued", send(pair, "high", "patient"));
      // With the critical message that already waits, that is 10,000. The other one takes no room.
      assertEquals(
          "9999 then rejected:queue_full", pair.a.ask("fill-queue " + LinkedPair.B + " 20000"));
      assertEquals("rejected:queue_full", send(pair, "high", "refused"));
      assertEquals("dropped:expired", pair.a.ask("became patient"));
      assertEquals("rejected:unknown_node", pair.a.ask("send nobody@127.0.0.1 critical to-nobody"));
      assertEquals("rejected:too_large", send(pair, "critical", "chars:1100000"));
      pair.link.delayMillis(30); // On such a link, bundles are compressed.
      pair.link.heal();
      assertEquals("delivered", pair.a.ask("became waits"));
      expectedToArrive.add("waits=critical");
      for (int i = 0; i < 9_999; i++) {
        expectedToArrive.add("fill" + i + "=critical");
      }
      assertArrived(pair);
    }
  }

  private String send(LinkedPair pair, String priority, String text) {
    return pair.a.ask("send " + LinkedPair.B + " " + priority + " " + text);
  }

  private void sendOfEach(LinkedPair pair, boolean... sent) {
    String link = pair.a.ask("link " + LinkedPair.B);
    for (int i = 0; i < sent.length; i++) {
      String priority = PRIORITIES.get(i);
      String what = priority + ", " + link;
      if (sent[i]) {
        // A busy machine can make the link worse than its delay for a while, but never better.
        Await.until(what + " is sent", SOON, () -> isSent(pair, priority));
        String text = "m" + number;
        assertEquals(i == 0 ? "delivered" : "sent", pair.a.ask("became " + text), what);
        expectedToArrive.add(text + "=" + priority);
      } else {
        assertFalse(isSent(pair, priority), what);
      }
    }
  }

  /** Sends the next message. Only the quality of the link may keep it back. */
  private boolean isSent(LinkedPair pair, String priority) {
    number++;
    String outcome = send(pair, priority, "m" + number);
    if (outcome.equals("queued")) { // The window has yet to follow a longer delay.
      outcome = pair.a.ask("became m" + number).replace("delivered", "sent");
    }
    assertTrue(List.of("sent", "dropped:link_poor").contains(outcome), outcome);
    return outcome.equals("sent");
  }

  /** Checks that exactly the sent messages have arrived, in any order. */
  private void assertArrived(LinkedPair pair) {
    assertEquals("delivered", sendLast(pair));
    List<String> expected = expectedToArrive.stream().sorted().toList();
    Await.until("all messages arrived", SOON, () -> received(pair).size() >= expected.size());
    assertEquals(expected, received(pair));
  }

  private String sendLast(LinkedPair pair) {
    send(pair, "critical", "last");
    expectedToArrive.add("last=critical");
    return pair.a.ask("became last");
  }

  private static List<String> received(LinkedPair pair) {
    return List.of(pair.b().ask("received").split(",")).stream().sorted().toList();
  }
}

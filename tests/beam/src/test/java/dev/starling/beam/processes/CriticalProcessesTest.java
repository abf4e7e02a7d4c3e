package dev.starling.beam.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.LinkedPair;
import dev.starling.beam.support.OverlayProcess;
import dev.starling.beam.support.OverlayProcess.Arrival;
import dev.starling.beam.support.Results;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests critical messages between two processes while their link is cut or the receiver is killed.
 */
@Tag("full")
class CriticalProcessesTest {
  private static final boolean LONG = Boolean.getBoolean("starling.long");
  private static final int COUNT = LONG ? 50_000 : 5_000;
  private static final Duration CUT = LONG ? Duration.ofSeconds(10) : Duration.ofSeconds(2);
  private static final Duration BOUND = Duration.ofSeconds(150);
  private static final int BUFFER_BYTES = 64 * 1024;

  /**
   * The enlarged window of unacknowledged messages; see {@code docs/internals/protocols/comms.md}.
   */
  private static final int MAX_IN_FLIGHT = 8_192;

  @Test
  void cutLinkLosesAndDuplicatesNoMessage() throws Exception {
    try (LinkedPair pair = new LinkedPair(OverlayProcess.Times.SHORT, BUFFER_BYTES)) {
      pair.a.act("stream " + LinkedPair.B + " 0 " + COUNT);
      awaitArrivals(pair, COUNT / 10);
      pair.link.cut();
      long cutNanos = System.nanoTime();
      int before = pair.b().arrivals().size();
      assertTrue(before < COUNT, "the link was cut after all messages had arrived");
      LockSupport.parkNanos(CUT.toNanos());
      pair.link.heal();
      awaitArrivals(pair, COUNT);
      long tookMillis = (System.nanoTime() - cutNanos) / 1_000_000;
      assertAllDelivered(pair);
      assertConsecutive(0, pair.b().arrivals());
      assertTrue(
          pair.b().arrivals().stream().noneMatch(Arrival::redelivered),
          "the receiver did not restart");
      Results.record(
          String.format("%d critical messages, the link cut for %d s", COUNT, CUT.toSeconds()),
          String.format(
              "none lost, none duplicated; the last one %d ms after the cut; %s",
              tookMillis, pair.a.ask("streamed")));
    }
  }

  @Test
  void restartedReceiverGetsPossibleDuplicatesMarked() throws Exception {
    try (LinkedPair pair = new LinkedPair(OverlayProcess.Times.SHORT, BUFFER_BYTES)) {
      pair.a.act("stream " + LinkedPair.B + " 0 " + COUNT);
      awaitArrivals(pair, COUNT / 10);
      pair.killB();
      List<Arrival> first = pair.b().arrivals();
      pair.startB();
      awaitArrivals(pair, 1);
      int known = (int) pair.b().arrivals().get(0).number();
      awaitArrivals(pair, COUNT - known);
      assertAllDelivered(pair);
      List<Arrival> second = pair.b().arrivals();

      assertConsecutive(0, first);
      assertConsecutive(known, second);
      assertFalse(
          first.stream().anyMatch(Arrival::redelivered), "no message is marked before the restart");
      int killedAt = first.size();
      assertTrue(known <= killedAt, "lost: " + killedAt + " to " + (known - 1));
      int marked = (int) second.stream().filter(Arrival::redelivered).count();
      assertTrue(
          second.subList(0, marked).stream().allMatch(Arrival::redelivered),
          "only the first messages are marked");
      assertTrue(marked <= MAX_IN_FLIGHT, marked + " are marked");
      assertTrue(
          known + marked >= killedAt, "received twice without a mark, from " + (known + marked));
      pair.a.act("stream " + LinkedPair.B + " " + COUNT + " 1");
      awaitArrivals(pair, second.size() + 1);
      assertFalse(pair.b().arrivals().get(COUNT - known).redelivered(), "a new message is marked");
      Results.record(
          String.format("%d critical messages, the receiver killed and restarted", COUNT),
          String.format(
              "none lost, none duplicated in one process; %d received before and after the restart,"
                  + " %d marked as redelivered",
              killedAt - known, marked));
    }
  }

  private static void awaitArrivals(LinkedPair pair, int count) {
    OverlayProcess node = pair.b();
    try {
      Await.until(count + " messages arrived", BOUND, () -> node.arrivals().size() >= count);
    } catch (AssertionError e) {
      throw new AssertionError(
          "%d messages arrived; sender: %s, %s; output:\n%s"
              .formatted(
                  node.arrivals().size(),
                  pair.a.ask("streamed"),
                  pair.a.ask("link " + LinkedPair.B),
                  node.output()),
          e);
    }
  }

  private static void assertAllDelivered(LinkedPair pair) {
    Await.until(
        "all are acknowledged",
        BOUND,
        () -> pair.a.ask("streamed").startsWith("delivered=" + COUNT + " lost=0"));
  }

  /** Checks that the numbers are consecutive and start with {@code from}. */
  private static void assertConsecutive(int from, List<Arrival> arrivals) {
    for (int i = 0; i < arrivals.size(); i++) {
      assertEquals(from + i, arrivals.get(i).number(), "at index " + i);
    }
  }
}

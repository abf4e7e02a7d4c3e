package dev.starling.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Readiness;
import dev.starling.core.message.SessionMessage;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ProtocolNumberTest {
  private static final String B = "b@127.0.0.1";

  private final CoreBench bench = new CoreBench();

  private void greet(int protocol) {
    bench.connect(B, 1);
    bench.receive(
        B,
        new SessionMessage.Hello(
            protocol, 1, OptionalLong.empty(), "0.1.0+786907b", List.of(), "", null, null));
  }

  private List<String> problemCodes() {
    return bench.core.problems().all().stream().map(Problem::code).toList();
  }

  private Readiness readiness() {
    return bench.core.lifecycle().readiness(bench.now());
  }

  @Test
  void theHelloHasTheNumberAndTheFeaturesThatTheLastReleaseNeeds() {
    bench.connect(B, 1);

    SessionMessage.Hello hello = (SessionMessage.Hello) bench.sentTo(B).get(0);
    assertEquals(4, hello.protocol());
    assertEquals(List.of("overlay", "locks"), hello.features());
  }

  @Test
  void theLastReleaseIsAccepted() {
    assertEquals(0, bench.core.peers().protocolOf(B));
    greet(3);

    assertEquals(3, bench.core.peers().protocolOf(B));
    assertEquals(List.of(), problemCodes());
  }

  @Test
  void theNextReleaseIsAccepted() {
    greet(5);

    assertEquals(5, bench.core.peers().protocolOf(B));
    assertEquals(List.of(), problemCodes());
  }

  @Test
  void anOlderReleaseIsRefusedWithItsCommitUntilItIsUpgraded() {
    greet(2);

    assertFalse(bench.core.peers().isConnected(B));
    assertEquals(List.of("too-old"), problemCodes());
    String text = bench.core.problems().all().get(0).text();
    assertTrue(text.contains("0.1.0+786907b") && text.contains("0.12 first"), text);
    bench.advance(Duration.ofSeconds(2));
    assertEquals(List.of(B), bench.disconnects);

    greet(3);
    assertEquals(List.of(), problemCodes());
  }

  @Test
  void aNodeThatStartsAmongOlderOnesIsNotReadyUntilTheyAreGone() {
    greet(2);
    bench.advance(Duration.ofMinutes(1));
    assertTrue(readiness().waitingFor().get(0).contains("is too old"), readiness().toString());

    bench.advance(Duration.ofSeconds(61));
    assertEquals(Readiness.READY, readiness());
  }

  @Test
  void anOlderNodeDoesNotTakeARunningOneOutOfService() {
    bench.advance(Duration.ofMinutes(1));
    greet(2);

    assertEquals(List.of("too-old"), problemCodes());
    assertEquals(Readiness.READY, readiness());
  }
}

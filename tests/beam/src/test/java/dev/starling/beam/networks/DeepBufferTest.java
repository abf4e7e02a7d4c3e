package dev.starling.beam.networks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.EpmdEntry;
import dev.starling.beam.support.ShapedLink;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends large values over real sockets and a slow link whose buffer could hold them whole. Whatever
 * is in that buffer cannot be overtaken, so most of each value has to stay in the node.
 */
@Tag("full")
class DeepBufferTest {
  private static final String COOKIE = "deep-buffer-test";
  private static final String A = "a@127.0.0.1";
  private static final String B = "b@127.0.0.1";
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final int BYTES = 400_000;

  private static Value noise(long seed) {
    byte[] bytes = new byte[BYTES];
    new Random(seed).nextBytes(bytes);
    return Value.from(bytes);
  }

  private static ShapedLink slowLink(int target) throws IOException {
    ShapedLink link = new ShapedLink(target, 16 * BYTES);
    link.delayMillis(10);
    link.bytesASecond(250_000);
    return link;
  }

  private static SwarmBuilder node(String name, PrivateAuthority authority) throws IOException {
    SwarmBuilder builder = Swarm.builder().name(name).cookie(COOKIE);
    if (authority != null) {
      authority.issue(name, List.of(), Duration.ofDays(1));
      builder.tls(authority.certificate(name), authority.key(name), authority.certificate());
    }
    return builder;
  }

  private static void connect(Swarm a) throws Exception {
    await(a.connect(B));
    Await.until(
        "a has measured its link",
        SOON,
        () -> a.comms().links().stream().anyMatch(link -> link.rttNanos().isPresent()));
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(SOON.toSeconds(), TimeUnit.SECONDS);
  }

  private static void assertQueueStayedAtHome(ShapedLink link) {
    assertTrue(link.mostQueuedBytes() < BYTES / 2, link.mostQueuedBytes() + " bytes were queued");
  }

  @ParameterizedTest(name = "with TLS: {0}")
  @ValueSource(booleans = {false, true})
  void messagesCallsAndResultsStayInTheNode(boolean tls, @TempDir Path folder) throws Exception {
    PrivateAuthority authority = tls ? PrivateAuthority.open(folder) : null;
    int port = Ports.free();
    try (Epmd epmd = Epmd.start();
        ShapedLink link = slowLink(port);
        EpmdEntry entry = EpmdEntry.register(epmd.port(), "b", link.port(), false);
        Swarm a = node(A, authority).epmd(EpmdMode.EXTERNAL).epmdPort(epmd.port()).start();
        Swarm b = node(B, authority).epmd(EpmdMode.NONE).distPort(port).start()) {
      CompletableFuture<Value> received = new CompletableFuture<>();
      b.comms().onMessage(message -> received.complete(message.body()));
      b.expose("m", "echo", (caller, given) -> CompletableFuture.completedFuture(given.get(0)));
      connect(a);

      CompletionStage<Value> echo = a.call(B, "m", "echo", List.of(noise(1)), SOON);
      a.comms().send(B, noise(2), Priority.HIGH);

      assertEquals(noise(1), await(echo));
      assertEquals(noise(2), await(received));
      assertQueueStayedAtHome(link);
    }
  }

  @Test
  void aCriticalMessageOvertakesALargeOneToABeamNode() throws Exception {
    try (Epmd ofB = Epmd.start();
        Epmd ofA = Epmd.start();
        Beam b = Beam.start(B, COOKIE, ofB.port());
        ShapedLink link = slowLink(EpmdEntry.lookUp(ofB.port(), "b"));
        EpmdEntry entry = EpmdEntry.register(ofA.port(), "b", link.port(), false);
        Swarm a = node(A, null).epmd(EpmdMode.EXTERNAL).epmdPort(ofA.port()).start()) {
      b.eval("register(swarm_comms, self())");
      connect(a);

      assertEquals(
          SendOutcome.SENT, await(a.comms().send(B, noise(1), Priority.HIGH).completion()));
      a.comms().send(B, Value.of("stop"), Priority.CRITICAL);

      String nextSize = "(fun() -> receive {swarm_msg, M} -> byte_size(M) end end)()";
      assertEquals("4", b.eval(nextSize));
      assertEquals(String.valueOf(BYTES), b.eval(nextSize));
      assertQueueStayedAtHome(link);
    }
  }
}

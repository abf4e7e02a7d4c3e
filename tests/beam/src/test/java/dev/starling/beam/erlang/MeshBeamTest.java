package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that nodes form a full mesh although each knows only one other node, which may be a JVM or
 * an Erlang node.
 */
@Tag("full")
class MeshBeamTest {
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final String COOKIE = "biscuit";

  private final int epmd;

  MeshBeamTest() throws IOException {
    epmd = Ports.free();
  }

  @Test
  void connectsErlangNodesThatKnowOnlyAJvmNode() throws Exception {
    try (Swarm seed = swarm("seed");
        Swarm other = swarm("other");
        Beam a = beam("a");
        Beam b = beam("b");
        Beam separate = beam("separate", "-connect_all", "false")) {
      for (Beam beam : new Beam[] {separate, a, b}) {
        assertEquals("true", beam.eval("net_kernel:connect_node('seed@127.0.0.1')"));
      }
      other.connect("seed@127.0.0.1").toCompletableFuture().get(30, TimeUnit.SECONDS);

      Await.until("a and b are connected", SOON, () -> sees(a, "b") && sees(b, "a"));
      Await.until("both see the other node", SOON, () -> sees(a, "other") && sees(b, "other"));
      assertEquals("false", separate.eval("lists:member('a@127.0.0.1', nodes())"));
    }
  }

  @Test
  void connectsJvmNodesThatKnowOnlyAnErlangNode() throws Exception {
    try (Swarm a = swarm("a");
        Beam seed = beam("seed");
        Swarm b = swarm("b")) {
      for (Swarm one : new Swarm[] {a, b}) {
        one.connect("seed@127.0.0.1").toCompletableFuture().get(30, TimeUnit.SECONDS);
      }
      Await.until(
          "a and b are connected",
          SOON,
          () -> a.monitor().health("b@127.0.0.1").filter(h -> h.connected()).isPresent());
      assertEquals("true", seed.eval("lists:member('a@127.0.0.1', nodes())"));
    }
  }

  /** The node is dialled again and again, but only to find out whether it is alive. */
  @Test
  void aNodeThatDisconnectsOnPurposeStaysDisconnected() throws Exception {
    try (Swarm a = swarm("a");
        Beam b = beam("b")) {
      assertEquals("true", b.eval("net_kernel:connect_node('a@127.0.0.1')"));
      Await.until("a knows b", SOON, () -> a.monitor().healthy().size() == 1);
      long dials = a.counters().get("dials");
      assertEquals("true", b.eval("erlang:disconnect_node('a@127.0.0.1')"));
      Await.until("a has tried three times", SOON, () -> a.counters().get("dials") >= dials + 3);
      assertEquals("[]", b.eval("nodes()"));

      a.connect("b@127.0.0.1").toCompletableFuture().get(30, TimeUnit.SECONDS);
      assertEquals("['a@127.0.0.1']", b.eval("nodes()"));
    }
  }

  private static boolean sees(Beam beam, String alive) {
    return beam.eval("lists:member('" + alive + "@127.0.0.1', nodes())").equals("true");
  }

  private Swarm swarm(String alive) {
    return Swarm.builder().name(alive + "@127.0.0.1").cookie(COOKIE).epmdPort(epmd).start();
  }

  private Beam beam(String alive, String... arguments) throws IOException {
    return Beam.start(alive + "@127.0.0.1", COOKIE, epmd, arguments);
  }
}

package dev.starling.beam.erlang;

import static dev.starling.beam.support.ErlNodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.node.ErlNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The nodes of a swarm change their cookie one after the other. */
@Tag("full")
class CookieRotationBeamTest {
  private static final Cookie OLD = Cookie.of("old");
  private static final Cookie NEW = Cookie.of("new");
  private static final String ERL = "erl@127.0.0.1";

  @Test
  void connectsToErlangNodesWithTheNewAndTheFormerCookie() throws Exception {
    AtomicReference<List<Cookie>> valid = new AtomicReference<>(List.of(NEW, OLD));
    try (Epmd epmd = Epmd.start();
        Beam erl = Beam.start(ERL, "old", epmd.port());
        ErlNode node =
            get(
                ErlNode.builder("us@127.0.0.1", NEW)
                    .cookies(valid::get)
                    .epmdPort(epmd.port())
                    .build()
                    .start())) {
      assertConnectsInBothDirections(node, erl);
      erl.eval("erlang:set_cookie(new)");
      assertConnectsInBothDirections(node, erl);

      valid.set(List.of(NEW));
      assertConnectsInBothDirections(node, erl);
      erl.eval("erlang:set_cookie(old)");
      assertEquals("pang", erl.eval("net_adm:ping('us@127.0.0.1')"));
      assertThrows(ExecutionException.class, () -> get(node.connect(ERL)));
    }
  }

  /** Leaves both nodes disconnected. */
  private static void assertConnectsInBothDirections(ErlNode node, Beam erl) throws Exception {
    assertEquals(ERL, get(node.connect(ERL)).node());
    disconnect(node, erl);
    assertEquals("pong", erl.eval("net_adm:ping('us@127.0.0.1')"));
    disconnect(node, erl);
  }

  private static void disconnect(ErlNode node, Beam erl) throws Exception {
    erl.eval("erlang:disconnect_node('us@127.0.0.1')");
    Await.until("disconnected", Duration.ofSeconds(10), () -> node.nodes().isEmpty());
  }
}

package dev.starling.beam.erlang;

import static dev.starling.beam.support.ErlNodes.COOKIE;
import static dev.starling.beam.support.ErlNodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Beam;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.support.Ports;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a Starling node that serves EPMD for itself and for {@code erl}, because no {@code epmd}
 * runs.
 */
@Tag("full")
class OwnEpmdBeamTest {
  private static final String ERL = "erl@127.0.0.1";

  @Test
  void erlangNodeRegistersAndConnects() throws Exception {
    int port = Ports.free();
    try (ErlNode node =
            get(ErlNode.builder("us@127.0.0.1", Cookie.of(COOKIE)).epmdPort(port).build().start());
        Beam beam = Beam.start(ERL, COOKIE, port)) {
      assertEquals("pong", beam.eval("net_adm:ping('us@127.0.0.1')"));
      assertEquals(
          "[\"erl\",\"us\"]",
          beam.eval("{ok, L} = erl_epmd:names(), lists:sort([N || {N, _} <- L])"));
      assertEquals(true, get(node.disconnect(ERL)));
      get(node.connect(ERL));
      assertEquals(
          IntegerTerm.of(1),
          get(
              node.rpc(
                  ERL, "erlang", "length", List.of(ListTerm.of(Atom.OK)), Duration.ofSeconds(10))));
    }
  }
}

package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Elixir;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a stock Elixir and a JVM node in its own process work together. */
@Tag("full")
class ElixirTest {
  private static final String COOKIE = "elixir-test";

  @Test
  void answersRegisteredFunctionsAndRefusesOthers() throws Exception {
    try (Epmd epmd = Epmd.start();
        StarlingProcess a =
            StarlingProcess.start("a@127.0.0.1", COOKIE, epmd.port(), "--strategy", "none");
        Elixir elixir = Elixir.start("c@127.0.0.1", COOKIE, epmd.port())) {
      assertEquals("true", elixir.eval("Node.connect(:\"a@127.0.0.1\")"));
      assertEquals("[:\"a@127.0.0.1\"]", elixir.eval("Node.list()"));
      a.awaitStatus("c@127.0.0.1", "healthy", Duration.ofSeconds(10));
      assertEquals(
          "{:\"c@127.0.0.1\", :beam, :healthy}",
          elixir.eval(
              "[me] = :rpc.call(:\"a@127.0.0.1\", :starling, :nodes, []);"
                  + " {me.node, me.kind, me.status}"));
      assertEquals(
          ":\"a@127.0.0.1\"",
          elixir.eval("GenServer.call({:starling, :\"a@127.0.0.1\"}, :node).name"));
      assertEquals(
          "true",
          elixir.eval(
              "match?({:badrpc, {:EXIT, {:undef, _}}},"
                  + " :rpc.call(:\"a@127.0.0.1\", System, :halt, []))"));
      assertTrue(a.process().isAlive(), "the JVM still runs");
    }
  }

  @Test
  void answersSystemMessages() throws Exception {
    int epmd = Ports.free();
    try (Swarm a = Swarm.builder().name("a@127.0.0.1").cookie(COOKIE).epmdPort(epmd).start();
        Elixir elixir = Elixir.start("c@127.0.0.1", COOKIE, epmd)) {
      elixir.eval("starling = {:starling, :\"a@127.0.0.1\"}");
      assertEquals("true", elixir.eval("{:commander, 0} in :sys.get_state(starling)"));
      assertEquals(
          "{:error, {:unknown_system_msg, :get_status}}", elixir.eval(":sys.get_status(starling)"));
      elixir.eval("monitor = Process.monitor(starling)");
      assertEquals(":ok", elixir.eval("GenServer.stop(starling)"));
      assertEquals(
          ":normal",
          elixir.eval(
              "receive do {:DOWN, ^monitor, _, _, reason} -> reason after 5000 -> nil end"));
      assertEquals(
          ":\"a@127.0.0.1\"",
          elixir.eval("GenServer.call(starling, :node).name"),
          "the process was restarted");
      assertEquals("c@127.0.0.1", a.monitor().all().get(0).node());
    }
  }
}

package dev.starling.beam.erlang;

import static dev.starling.beam.support.ErlNodes.COOKIE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.StarlingProcess;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests faults that once left a node running but unable to receive anything. */
@Tag("full")
class DeafNodeBeamTest {
  private static final String ERL = "erl@127.0.0.1";
  private static final String NODE = "node@127.0.0.1";

  /** Runs a command whose standard error is a pipe that nobody reads. */
  private static final List<String> UNREAD_ERRORS =
      List.of("bash", "-c", "exec \"$@\" 2> >(exec sleep 60)", "node");

  private Epmd epmd;
  private Beam beam;

  @BeforeEach
  void start() throws Exception {
    epmd = Epmd.start();
    beam = Beam.start(ERL, COOKIE, epmd.port());
  }

  @AfterEach
  void stop() {
    beam.close();
    epmd.close();
  }

  /** A peer learns one pid by spawning, and guesses the others from it. */
  @Test
  void nodeStillReceivesAfterAPeerKilledItsProcesses() throws Exception {
    try (StarlingProcess node = StarlingProcess.start(NODE, COOKIE, epmd.port())) {
      assertEquals("pong", beam.eval("net_adm:ping('" + NODE + "')"));
      beam.eval(
          "R = erlang:spawn_request('"
              + NODE
              + "', erpc, execute_call, [make_ref(), starling, nodes, []], [{reply, yes}]), P ="
              + " receive {spawn_reply, R, ok, P0} -> P0 end, B = term_to_binary(P), S ="
              + " byte_size(B) - 12, <<H:S/binary, _:32, T:8/binary>> = B, Pids ="
              + " [binary_to_term(<<H/binary, N:32, T/binary>>) || N <- lists:seq(0, 200)]");
      for (String reason : List.of("kill", "shutdown", "normal", "{some, reason}")) {
        beam.eval("[exit(Pid, " + reason + ") || Pid <- Pids], ok");
      }
      assertEquals("pong", beam.eval("net_adm:ping('" + NODE + "')"));
      assertEquals(
          "true", beam.eval("is_list(gen_server:call({starling, '" + NODE + "'}, nodes))"));
      assertEquals("true", beam.eval("is_list(rpc:call('" + NODE + "', starling, nodes, []))"));
      beam.eval("{swarm_comms, '" + NODE + "'} ! {swarm_msg, <<\"heard\">>}, ok");
      Await.until(
          "the node receives messages",
          Duration.ofSeconds(10),
          () -> node.get("/api/v1/messages").toString().contains("heard"));
      assertTrue(node.metric("starling_processes_restarted_total") >= 9);
      String problems = node.get("/api/v1/node").path("problems").toString();
      assertTrue(problems.contains("\"kind\":\"process\",\"subject\":\"rex\""), problems);
      node.awaitStatus(ERL, "healthy", Duration.ofSeconds(10));
    }
  }

  @Test
  void unreadLogDoesNotBlockTheNode() throws Exception {
    try (StarlingProcess node =
        StarlingProcess.start(UNREAD_ERRORS, NODE, COOKIE, epmd.port(), "--log-level", "trace")) {
      for (int i = 0; i < 500; i++) {
        assertEquals(
            204, node.put("/api/v1/overlay/entities/e" + i, "{\"x\":" + i + "}").statusCode());
      }
      assertEquals(
          "true", beam.eval("is_list(gen_server:call({starling, '" + NODE + "'}, nodes))"));
      node.awaitStatus(ERL, "healthy", Duration.ofSeconds(10));
    }
  }
}

package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.FakeNode;
import dev.starling.app.top.model.SwarmModel;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.testkit.support.Await;
import dev.starling.testkit.support.FakeSwarm;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * {@code starling top} without a terminal. The terminal dashboard is tested with real processes.
 */
class TopCommandTest {
  @Test
  void oncePrintsTheCurrentState() throws Exception {
    try (FakeNode api = FakeNode.started()) {
      api.swarm.nodes = List.of(FakeSwarm.healthy("robin@127.0.0.1"), FakeSwarm.silent("c@h"));

      Run run = Run.of("top", "--once", "--url", api.url().toString());

      assertEquals(0, run.exitCode(), run.err());
      assertTrue(run.out().contains("robin@127.0.0.1  ● healthy"), run.out());
      assertTrue(run.out().contains("◐ suspect"), run.out());
      assertTrue(run.out().contains("Links"), run.out());
      assertTrue(run.out().contains("Map: 0 entities"), run.out());
      assertFalse(run.out().contains("\u001b"), run.out());
    }
  }

  @Test
  void showsABoundedPartOfALargeOverlay() throws Exception {
    try (FakeNode api = FakeNode.started()) {
      Map<String, Value.Dictionary> entities = new HashMap<>();
      for (int i = 0; i <= SwarmModel.MAX_PLACES; i++) {
        entities.put("e" + i, Value.map(Map.of()));
      }
      api.swarm.overlay().updateEntities(entities).toCompletableFuture().join();

      Run run = Run.of("top", "--once", "--url", api.url().toString());

      assertTrue(run.out().matches("(?s).*Data: the first 10,?000 entities.*"), run.err());
    }
  }

  @Test
  void errorsHaveTheirExitCodes() throws Exception {
    String url;
    url = "http://127.0.0.1:" + Ports.free();
    for (String once : List.of("--once", "--url=" + url)) {
      Run run = Run.of("top", once, "--url", url);
      if (once.equals("--once")) {
        assertEquals(3, run.exitCode());
        assertTrue(run.err().startsWith("starling top: no node answers at " + url), run.err());
      } else {
        assertEquals(2, run.exitCode(), "--url twice: " + run.err());
      }
    }
    assertEquals(2, Run.of("top", "--fast").exitCode());
    try (FakeNode api = FakeNode.started("t0ken")) {
      assertEquals(1, Run.of("top", "--once", "--url", api.url().toString()).exitCode());
      assertEquals(
          0,
          Run.with(
                  Map.of("STARLING_URL", api.url().toString(), "STARLING_TOKEN", "t0ken"),
                  "top",
                  "--once")
              .exitCode());
    }
  }

  @Test
  void printsChangesWithoutATerminal() throws Exception {
    StringWriter out = new StringWriter();
    Thread follower;
    try (FakeNode api = FakeNode.started();
        TcpProxy line = new TcpProxy(api.url().getPort())) {
      follower =
          new Thread(
              () ->
                  Cli.commandLine(Map.of())
                      .setOut(new PrintWriter(out, true))
                      .setErr(new PrintWriter(new StringWriter()))
                      .execute("top", "--url", line.url()),
              "follower");
      follower.start();
      Await.until("the current state is printed", () -> out.toString().contains("\nMap: "));
      api.swarm.emit(new SwarmEvent.NodeUp(1, "b@h", PeerKind.BEAM));
      Await.until(
          "the event is printed",
          () -> out.toString().contains("node_up             b@h is up (beam)"));

      line.refuse();
      Await.until(
          "the lost connection is reported", () -> out.toString().contains("no connection: "));
      api.swarm.emit(new SwarmEvent.NodeForgotten(2, "b@h"));
      line.accept();

      Await.until("the command has reconnected", () -> out.toString().contains("connected again"));
      Await.until("the missed event is printed", () -> out.toString().contains("b@h is forgotten"));
      assertEquals(1, out.toString().split("\nMap: ", -1).length - 1, out.toString());
    }
    while (follower.isAlive()) {
      follower.interrupt();
      follower.join(100);
    }
  }
}

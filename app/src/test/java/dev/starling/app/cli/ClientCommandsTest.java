package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.FakeNode;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Problem;
import dev.starling.core.api.SwarmEvent;
import dev.starling.erldist.support.Ports;
import dev.starling.testkit.support.Await;
import dev.starling.testkit.support.FakeSwarm;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClientCommandsTest {
  @Test
  void nodesPrintsATable() throws Exception {
    try (FakeNode api = FakeNode.started()) {
      api.swarm.nodes = List.of(FakeSwarm.healthy("robin@127.0.0.1"), FakeSwarm.silent("c@h"));

      Run run = Run.of("nodes", "--url", api.url().toString());

      assertEquals(0, run.exitCode(), run.err());
      List<String> lines = run.out().lines().toList();
      assertEquals(
          "NODE             KIND      STATUS   LAST     AVG      P50      P99      LOSS   SEEN",
          lines.get(0));
      assertTrue(
          lines
              .get(1)
              .startsWith(
                  "robin@127.0.0.1  starling  healthy  0.50 ms  1.00 ms  0.50 ms  1.50 ms  25 %"),
          lines.get(1));
      assertTrue(
          lines
              .get(2)
              .startsWith(
                  "c@h              beam      suspect  -        -        -        -        100 %"),
          lines.get(2));
    }
  }

  @Test
  void connectReportsTheReasonOfAFailure() throws Exception {
    try (FakeNode api = FakeNode.started()) {
      assertEquals(new Run(0, "", ""), Run.of("connect", "b@h", "--url", api.url().toString()));
      Run failed = Run.of("connect", "gone@h", "--url", api.url().toString());
      assertEquals(1, failed.exitCode());
      assertTrue(failed.err().contains("no answer from gone@h"), failed.err());
    }
  }

  @Test
  void nodesPrintsProblemsToStandardError() throws Exception {
    try (FakeNode api = FakeNode.started()) {
      long now = System.currentTimeMillis();
      api.swarm.problems =
          List.of(new Problem(now, Problem.Kind.PEER, "peer", "c@h", "no\u001b answer"));

      Run run = Run.of("nodes", "--url", api.url().toString());
      Run json = Run.of("nodes", "--json", "--url", api.url().toString());

      assertEquals("no other nodes yet\n", run.out());
      assertTrue(
          run.err().matches("problem \\(peer, began \\d+ s ago\\): c@h: no\\\\u001b answer\n"),
          run.err());
      assertEquals(new Run(0, "[]\n", ""), json);
    }
  }

  @Test
  void nodesPrintsTheResponseAsJson() throws Exception {
    try (FakeNode api = FakeNode.started("t0ken")) {
      assertEquals(
          new Run(0, "no other nodes yet\n", ""),
          Run.of("nodes", "--url", api.url().toString(), "--token", "t0ken"));
      Map<String, String> environment =
          Map.of("STARLING_URL", api.url().toString(), "STARLING_TOKEN", "t0ken");
      assertEquals(new Run(0, "[]\n", ""), Run.with(environment, "nodes", "--json"));
    }
  }

  @Test
  void printsErrorsOfTheNode() throws Exception {
    try (FakeNode api = FakeNode.started("t0ken")) {
      for (String command : List.of("nodes", "events")) {
        Run run = Run.of(command, "--url", api.url().toString());

        assertEquals(1, run.exitCode());
        assertEquals(
            "starling %s: Send the header \"Authorization: Bearer TOKEN\" with the token of --http-token.\n"
                .formatted(command),
            run.err());
      }
    }
  }

  @Test
  void reportsAnUnreachableNodeInOneLine() throws Exception {
    String url;
    url = "http://127.0.0.1:" + Ports.free();
    for (String command : List.of("nodes", "events")) {
      assertEquals(
          new Run(
              3,
              "",
              "starling %s: no node answers at %s: nothing listens there; start one with \"starling node\", or name another with --url\n"
                  .formatted(command, url)),
          Run.of(command, "--url", url));
    }
  }

  @Test
  void detectsOtherServers() throws Exception {
    try (FixedResponseServer other =
        new FixedResponseServer("HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\n<html>")) {
      Run run = Run.of("nodes", "--url", other.url());

      assertEquals(1, run.exitCode());
      assertEquals(
          "starling nodes: the server at " + other.url() + " is not a Starling node\n", run.err());
    }
    try (FixedResponseServer other = new FixedResponseServer("SSH-2.0-OpenSSH\r\n")) {
      assertEquals(3, Run.of("nodes", "--url", other.url()).exitCode());
    }
  }

  @Test
  void eventsFollowsAndReconnects() throws Exception {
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
                      .execute("events", "--json", "--url", line.url()),
              "follower");
      follower.start();
      Await.until("the command follows the events", () -> api.openStreams() == 1);
      api.swarm.emit(new SwarmEvent.NodeUp(1, "b@h", PeerKind.BEAM));
      Await.until("the first event", () -> out.toString().contains("\"at\":1,"));

      line.failNext();
      line.cut();
      api.swarm.emit(new SwarmEvent.NodeForgotten(2, "b@h"));

      Await.until("the missed event is printed", () -> out.toString().contains("\"at\":2,"));
      assertEquals(2, out.toString().lines().count(), out.toString());
    }
    while (follower.isAlive()) {
      follower.interrupt();
      follower.join(100);
    }
  }

  @Test
  void eventsEndsWhenItIsInterrupted() throws Exception {
    try (FakeNode api = FakeNode.started()) {
      Thread follower =
          new Thread(() -> Run.of("events", "--url", api.url().toString()), "follower");
      follower.start();
      Await.until("the command follows the events", () -> api.openStreams() == 1);

      follower.interrupt();

      follower.join(20_000);
      assertFalse(follower.isAlive());
    }
  }
}

package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.crdt.VersionVector;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes that wait for other nodes, through the command line and HTTP. */
@Tag("slow")
class AckOptionsTest {
  private static final List<String> WRITES =
      List.of(
          "map put m k 1 --ttl=1h",
          "map rm m k",
          "set add s e",
          "set rm s e",
          "counter add c 1",
          "counter rm c",
          "entity put e {}",
          "entity rm e",
          "annotation put n {}",
          "annotation rm n",
          "waypoint add {\"id\":\"w\"}",
          "waypoint rm w");

  private int epmdPort;
  private SwarmServer a;

  @BeforeEach
  void start() throws IOException {
    epmdPort = Ports.free();
    a = SwarmServer.builder(node("a")::start).http("127.0.0.1:0").start();
  }

  @AfterEach
  void stop() {
    a.close();
  }

  private SwarmBuilder node(String name) {
    return Swarm.builder().name(name + "@127.0.0.1").cookie("acks").epmdPort(epmdPort);
  }

  private static Run run(String command, Object url) {
    return Run.of((command + " --url=" + url).split(" ", -1));
  }

  @Test
  @Tag("full")
  void theOtherNodeHasEachWriteWhenTheCommandEnds() throws Exception {
    try (Swarm b = node("b").start()) {
      b.connect("a@127.0.0.1").toCompletableFuture().join();
      for (String write : WRITES) {
        Run run = run(write + " --ack=one", a.url());

        assertEquals(ExitCode.DONE, run.exitCode(), write + ": " + run.err());
        VersionVector written = a.swarm().overlay().snapshot().vector();
        // The node acknowledges a moment before its readers see the write.
        Await.until(write, () -> b.overlay().snapshot().vector().covers(written));
      }
    }
  }

  @Test
  void withoutAnotherNodeTheOutcomeIsUnknownAndNothingIsUndone() {
    for (String write : WRITES) {
      Run run = run(write + " --ack=one --ack-timeout=20ms", a.url());

      assertEquals(ExitCode.OUTCOME_UNKNOWN, run.exitCode(), write + ": " + run.err());
      assertTrue(run.err().contains(": outcome unknown: "), run.err());
    }
    run("counter add kept 2 --ack=one --ack-timeout=20ms", a.url());
    assertEquals("2\n", run("counter get kept", a.url()).out());
  }

  @Test
  void aRefusalIsNotAnUnknownOutcome() {
    assertEquals(
        ExitCode.FAILED, run("set add s " + "e".repeat(200) + " --ack=one", a.url()).exitCode());
    assertEquals(ExitCode.USAGE, run("set add s e --ack=most", a.url()).exitCode());
    assertEquals(ExitCode.USAGE, run("set add s e --ack=one --ack-timeout=1m", a.url()).exitCode());
    assertEquals(
        ExitCode.NOT_REACHABLE, run("set add s e --ack=one", "http://127.0.0.1:1").exitCode());
    ApiClient api = new ApiClient(a.url(), null);
    for (String query : List.of("ack=most", "ack=one&ackTimeoutMs=15001", "ackTimeoutMs=5")) {
      ApiException refusal =
          assertThrows(
              ApiException.class, () -> api.send("PUT", "/api/v1/sets/s/e?" + query, new byte[0]));
      assertEquals(422, refusal.status());
    }
    assertEquals(0, a.swarm().set("s", String.class).size());
  }

  @Test
  void anAnswerThatConfirmsNothingIsAnUnknownOutcome() throws Exception {
    try (FixedResponseServer silent = new FixedResponseServer("")) {
      assertEquals(
          ExitCode.OUTCOME_UNKNOWN, run("set add s e --ack=majority", silent.url()).exitCode());
    }
  }
}

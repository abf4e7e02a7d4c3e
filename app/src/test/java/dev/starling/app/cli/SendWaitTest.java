package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.FakeNode;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.client.ApiClient;
import dev.starling.core.api.SendOutcome;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.FakeSwarm;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@code send --wait}, to a node with an inbox. */
class SendWaitTest {
  private static final String ALARM = "send --wait t@127.0.0.1 1 --priority critical";

  private final SwarmServer server =
      SwarmServer.builder(
              Swarm.builder()
                      .name("t@127.0.0.1")
                      .cookie("x")
                      .epmd(EpmdMode.NONE)
                      .leaveTimeout(Duration.ofSeconds(1))
                  ::start)
          .http("127.0.0.1:0")
          .inbox()
          .start();
  private final ApiClient client = new ApiClient(server.url(), null);

  private Run run(String line) {
    return Run.of((line + " --url " + server.url()).split(" "));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private CompletableFuture<Run> sendAlarm() {
    return CompletableFuture.supplyAsync(() -> run(ALARM), task -> new Thread(task).start());
  }

  private String awaitMessage() throws Exception {
    return client
        .waiting(Duration.ofMinutes(1))
        .get("/api/v1/inbox?wait=1m")
        .get(0)
        .get("id")
        .asString();
  }

  @Test
  void endsWhenTheMessageIsHandled() throws Exception {
    CompletableFuture<Run> sender = sendAlarm();
    client.send("DELETE", "/api/v1/inbox/" + awaitMessage(), new byte[0]);

    assertEquals(new Run(0, "delivered\n", ""), sender.join());
    assertEquals(new Run(0, "sent\n", ""), run("send t@127.0.0.1 1 --wait"));
  }

  @Test
  void theOutcomeIsUnknownIfTheNodeEnds() throws Exception {
    CompletableFuture<Run> sender = sendAlarm();
    awaitMessage();
    server.close();

    assertEquals(ExitCode.OUTCOME_UNKNOWN, sender.join().exitCode(), sender.join().err());
  }

  @Test
  void aDroppedMessageFailsAndAnUnconfirmedOneIsUnknown() throws Exception {
    try (FakeNode node = FakeNode.started()) {
      node.swarm.nodes = List.of(FakeSwarm.healthy("t@127.0.0.1"));
      String[] line = (ALARM + " --url " + node.url()).split(" ");
      node.swarm.outcome = SendOutcome.QUEUED;
      assertEquals(new Run(5, "queued\n", ""), Run.of(line));
      node.swarm.outcome = SendOutcome.dropped(SendOutcome.Reason.EXPIRED);
      assertEquals(new Run(1, "dropped: expired\n", ""), Run.of(line));
    }
  }

  @Test
  void aMessageWhoseHandlerThrowsFails() {
    try (Swarm swarm = Swarm.builder().name("f@127.0.0.1").cookie("x").epmd(EpmdMode.NONE).start();
        SwarmServer failing = SwarmServer.builder(swarm).http("127.0.0.1:0").start()) {
      swarm.comms().onMessage(message -> message.body().as(Duration.class));

      Run run =
          Run.of(
              "send",
              "--wait",
              "f@127.0.0.1",
              "[]",
              "--priority=critical",
              "--url=" + failing.url());

      assertEquals(new Run(1, "dropped: handler failed\n", ""), run);
    }
  }

  @Test
  void theVariableOfLockHasNoEffect() {
    Run run =
        Run.with(
            Map.of("STARLING_WAIT", "5s"), "send", "t@127.0.0.1", "1", "--url=" + server.url());
    assertEquals(new Run(0, "sent\n", ""), run);
  }

  @Test
  void anInboxNeedsHttp() {
    Run run =
        Run.of(
            "node", "--name=a@127.0.0.1", "--cookie=x", "--strategy=none", "--inbox", "--http=off");
    assertEquals(ExitCode.USAGE, run.exitCode());
    assertTrue(run.err().contains("--inbox is read over HTTP"), run.err());
  }
}

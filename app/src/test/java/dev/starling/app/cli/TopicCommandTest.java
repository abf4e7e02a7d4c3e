package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.Topic;
import dev.starling.testkit.support.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@code starling topic} with a real node. */
class TopicCommandTest {
  private final Swarm swarm =
      Swarm.builder()
          .name("t@127.0.0.1")
          .cookie("x")
          .epmd(EpmdMode.NONE)
          .bufferMemory(48 << 20)
          .start();
  private final SwarmServer server = SwarmServer.builder(swarm).http("127.0.0.1:0").start();

  @AfterEach
  void stop() {
    server.close();
    swarm.close();
  }

  private Run run(String... arguments) {
    List<String> all = new ArrayList<>(List.of("topic"));
    all.addAll(List.of(arguments));
    all.addAll(List.of("--url", server.url().toString()));
    return Run.of(all.toArray(String[]::new));
  }

  private CompletableFuture<Run> subscribe(String name, String count) throws Exception {
    CompletableFuture<Run> run =
        CompletableFuture.supplyAsync(
            () -> run("sub", name, "--count", count), task -> new Thread(task).start());
    Await.until("it subscribes", () -> swarm.topics().containsKey(name) || run.isDone());
    return run;
  }

  @Test
  void publishesSubscribesAndLists() throws Exception {
    assertEquals(new Run(0, "no node subscribes\n", ""), run("pub", "a/b", "1"));
    assertEquals(new Run(0, "no node subscribes to a topic\n", ""), run("ls"));
    CompletableFuture<Run> subscriber = subscribe("a/b", "2");
    assertEquals("a/b    t@127.0.0.1", run("ls").out().lines().toList().get(1).strip());
    assertEquals(new Run(0, "t@127.0.0.1 sent\n", ""), run("pub", "a/b", "\"x\\u009b\""));
    assertEquals(
        new Run(0, "t@127.0.0.1 delivered\n", ""),
        run("pub", "a/b", "null", "--priority", "critical"));
    assertEquals(
        new Run(0, "\"x\\u009b\"\nnull\n", "starling topic sub: subscribed to a/b\n"),
        subscriber.get(60, TimeUnit.SECONDS));
  }

  @Test
  void failuresShowInTheExitCode() throws Exception {
    assertEquals(2, run("pub", "x".repeat(65), "1").exitCode());
    assertEquals(2, run("pub", "t", "not json").exitCode());
    Topic<String> full = swarm.topic("full", String.class);
    Subscription neverRuns = full.listen(event -> {}, task -> {});
    for (int i = 0; i < 8; i++) {
      full.publish("x".repeat(1_000_000), Priority.CRITICAL);
    }
    assertEquals(
        new Run(1, "t@127.0.0.1 dropped: not taken\n", ""),
        run("pub", "full", "1", "--priority", "critical"));
    neverRuns.close();

    CompletableFuture<Run> subscriber = subscribe("t", "1");
    server.close();
    Run ended = subscriber.get(60, TimeUnit.SECONDS);
    assertTrue(ended.exitCode() != 0, ended::toString);
  }

  @Test
  void namesAbsentSubscribers() throws Exception {
    String body = "{\"outcomes\":[],\"absent\":[\"truck@h\"]}";
    String head = "HTTP/1.1 200 OK\r\nStarling-Api: 1\r\nContent-Length: " + body.length();
    try (FixedResponseServer node = new FixedResponseServer(head + "\r\n\r\n" + body)) {
      assertEquals(
          new Run(
              0,
              "no subscriber is in reach\n",
              "starling topic pub: truck@h is absent; it gets the value if it returns before the deadline\n"),
          Run.of("topic", "pub", "t", "1", "--priority=critical", "--url=" + node.url()));
    }
  }
}

package dev.starling.beam.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.ProcessOutput;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class DefaultsProcessesTest {
  private static final String COOKIE = "defaults";
  private static final String NAME = "base@127.0.0.1";

  private static int status(String url) throws Exception {
    HttpURLConnection request = (HttpURLConnection) URI.create(url).toURL().openConnection();
    try {
      return request.getResponseCode();
    } finally {
      request.disconnect();
    }
  }

  private static String refusal(String url) throws Exception {
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString())
        .body();
  }

  @Test
  void aBeamSubscriberConfirmsUntilAClientAsksForTheInbox(@TempDir Path data) throws Exception {
    String next =
        "fun() -> receive {starling, {message, _, _, Body}} -> Body after 50000 -> none end end()";
    try (Epmd epmd = Epmd.start();
        StarlingProcess node = StarlingProcess.start(NAME, COOKIE, epmd.port(), "--strategy=none");
        Beam beam = Beam.start("friend@127.0.0.1", COOKIE, epmd.port());
        Swarm sender =
            Swarm.builder()
                .name("sender@127.0.0.1")
                .cookie(COOKIE)
                .epmdPort(epmd.port())
                .dataDirectory(data)
                .start()) {
      sender.connect(NAME).toCompletableFuture().join();
      beam.eval("gen_server:call({starling, 'base@127.0.0.1'}, {subscribe, messages, self()})");
      var fresh = sender.comms().send(NAME, Value.of(1), Priority.CRITICAL).completion();
      assertEquals(SendOutcome.DELIVERED, fresh.toCompletableFuture().get(50, TimeUnit.SECONDS));
      assertEquals("1", beam.eval(next));
      sender.outbox().send(NAME, Value.of(2), Duration.ofHours(1)).toCompletableFuture().join();
      assertEquals("2", beam.eval(next));

      assertEquals(0, node.get("/api/v1/inbox").size());
      sender.comms().send(NAME, Value.of(3), Priority.CRITICAL);
      assertEquals("3", beam.eval(next));
      assertEquals(1, node.get("/api/v1/inbox").size());
    }
  }

  @Test
  void aNodeWithoutAClientSaysOnceWhyMessagesWait() throws Exception {
    int epmdPort = Ports.free();
    String told = "received messages wait in the inbox";
    try (StarlingProcess node = StarlingProcess.start(NAME, COOKIE, epmdPort, "--strategy=none");
        Swarm sender =
            Swarm.builder().name("sender@127.0.0.1").cookie(COOKIE).epmdPort(epmdPort).start()) {
      sender.connect(NAME).toCompletableFuture().join();
      var first = sender.comms().send(NAME, "one", Priority.CRITICAL).completion();
      Await.until("it says why", Duration.ofSeconds(60), () -> node.output().contains(told));
      sender.comms().send(NAME, "two", Priority.CRITICAL);
      Await.until(
          "both are listed",
          Duration.ofSeconds(60),
          () -> node.get("/api/v1/messages").size() == 2);
      assertFalse(first.toCompletableFuture().isDone());
      assertEquals(1, node.output().lines().filter(line -> line.contains(told)).count());
    }
  }

  @ParameterizedTest
  @CsvSource({"--quorum-size=1, 200, false", "--inbox=false, 409, true"})
  void explicitOptionsWin(String option, int inbox, boolean refuses) throws Exception {
    try (StarlingProcess node =
        StarlingProcess.start(NAME, COOKIE, Ports.free(), option, "--strategy=none")) {
      assertEquals(inbox, status(node.url() + "/api/v1/inbox"));
      var answer = node.put("/api/v1/maps/m/k?ack=majority", "1");
      assertEquals(refuses ? 403 : 204, answer.statusCode(), answer.body());
      assertEquals(refuses, answer.body().contains("--quorum-size=1"));
    }
  }

  @Test
  void aWaitingNodeIsAliveButNotReadyAndStopsCleanly() throws Exception {
    String http = "127.0.0.1:" + Ports.free();
    List<String> command = JavaCommand.with();
    command.addAll(
        List.of(
            "dev.starling.app.Main",
            "node",
            "--join-only",
            "--name=" + NAME,
            "--cookie=" + COOKIE,
            "--hosts=absent@127.0.0.1",
            "--http=" + http));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("ERL_EPMD_PORT", String.valueOf(Ports.free()));
    Process node = builder.start();
    try {
      ProcessOutput output = ProcessOutput.of(node);
      Await.until(
          "it logs why it waits",
          Duration.ofSeconds(60),
          () -> output.text().contains("may not found one") || !node.isAlive());
      assertTrue(node.isAlive(), output.text());
      assertEquals(200, status("http://" + http + "/health/live"));
      assertEquals(503, status("http://" + http + "/health/ready"));
      Await.until(
          "its readiness names the cause",
          Duration.ofSeconds(60),
          () -> refusal("http://" + http + "/health/ready").contains("join-only"));
      node.toHandle().destroy();
      assertTrue(node.waitFor(60, TimeUnit.SECONDS));
      assertEquals(0, node.exitValue(), output.text());
      assertFalse(output.text().contains("Exception"), output.text());
    } finally {
      node.destroyForcibly();
    }
  }

  static final class SendsAndExits {
    public static void main(String[] closes) {
      Swarm swarm = Swarm.builder().name(NAME).cookie(COOKIE).epmd(EpmdMode.NONE).start();
      swarm.comms().send("absent@127.0.0.1", "order", Priority.CRITICAL);
      if (Boolean.parseBoolean(closes[0])) {
        swarm.close();
      }
      System.exit(0);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"false", "true"})
  void aProgramThatExitsAtOnceIsToldOfItsLostMessage(String closes) throws Exception {
    List<String> command = JavaCommand.with();
    command.addAll(List.of(SendsAndExits.class.getName(), closes));
    Process program = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      String output = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(output.contains("has failed with UNKNOWN_NODE"), output);
    } finally {
      program.destroyForcibly();
    }
  }

  @Test
  void aVehicleCannotSubscribeToTheMessagesOfItsBase() throws Exception {
    Rights rights = Rights.parse("base@* all\nfriend@* send\ntruck@* send-own");
    String subscribe = "gen_server:call({starling, 'base@127.0.0.1'}, {subscribe, %s, self()})";
    try (Epmd epmd = Epmd.start();
        Swarm base =
            Swarm.builder()
                .tag("role", "base")
                .name(NAME)
                .cookie(COOKIE)
                .epmdPort(epmd.port())
                .rights(rights)
                .start();
        Beam friend = Beam.start("friend@127.0.0.1", COOKIE, epmd.port());
        Beam truck = Beam.start("truck@127.0.0.1", COOKIE, epmd.port())) {
      for (String messages : List.of("messages", "{via, messages}")) {
        String answer = truck.eval(subscribe.formatted(messages));
        assertTrue(answer.contains("send-own"), answer);
        assertEquals("ok", friend.eval(subscribe.formatted(messages)));
      }
      assertEquals("ok", truck.eval(subscribe.formatted("{topic, weather}")));
      assertTrue(
          friend
              .eval("gen_server:call({starling, 'base@127.0.0.1'}, {with_tags, #{role => base}})")
              .contains(NAME));
      assertTrue(base.topics().containsKey("weather"));
    }
  }
}

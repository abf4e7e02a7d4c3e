package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.client.ApiClient;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class OutboxCommandTest {
  private SwarmServer server;

  @BeforeEach
  void start(@TempDir Path data) {
    server =
        SwarmServer.builder(
                Swarm.builder()
                        .name("t@127.0.0.1")
                        .cookie("x")
                        .epmd(EpmdMode.NONE)
                        .leaveTimeout(Duration.ofSeconds(1))
                        .dataDirectory(data)
                    ::start)
            .http("127.0.0.1:0")
            .inbox()
            .start();
  }

  private Run run(String line) {
    return Run.of((line + " --url " + server.url()).split(" "));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void sendsListsShowsAndCancels() {
    String id = run("outbox send off@127.0.0.3 [1] --lifetime 14d").out().strip();
    assertEquals(0, run("outbox send off@127.0.0.3 2").exitCode());

    assertEquals(3, run("outbox list").out().lines().count());
    String first = run("outbox list --limit 1").out();
    assertTrue(first.matches("ID .*\n" + id + " +off@127.0.0.3 .* 336h +pending *\n"), first);
    assertEquals(first, run("outbox show " + id).out());
    assertEquals(new Run(0, "canceled\n", ""), run("outbox cancel " + id));
    assertTrue(run("outbox show --json " + id).out().contains("\"outcome\":\"canceled\""));
  }

  @Test
  void aLateCancelIsNoSuccess() throws Exception {
    ApiClient client = new ApiClient(server.url(), null).waiting(Duration.ofMinutes(1));
    String handled = run("outbox send t@127.0.0.1 1").out().strip();
    String id = client.get("/api/v1/inbox?wait=1m").get(0).get("id").asString();
    client.send("DELETE", "/api/v1/inbox/" + id, new byte[0]);
    Await.until("it is delivered", () -> server.swarm().outbox().pending().isEmpty());
    assertEquals(new Run(1, "delivered\n", ""), run("outbox cancel " + handled));

    String read = run("outbox send t@127.0.0.1 2").out().strip();
    client.get("/api/v1/inbox?wait=1m");
    assertEquals(new Run(5, "canceled, may have arrived\n", ""), run("outbox cancel " + read));
  }

  @Test
  void cancelsAllMessagesForExactlyOneReceiver() throws Exception {
    for (String other : List.of("van10@fleet", "van*@fleet", "Van1@fleet")) {
      assertEquals(0, run("outbox send " + other + " 0").exitCode());
    }
    for (int round = 0; round < 2; round++) {
      run("outbox send van1@fleet 1");
      run("outbox send van1@fleet 2");
      assertEquals(
          new Run(0, "2 canceled, 0 may have arrived\n", ""),
          run("outbox cancel --receiver van1@fleet"));
    }
    assertEquals(
        "{\"to\":\"van1@fleet\",\"canceled\":0,\"mayHaveArrived\":0}\n",
        run("outbox cancel --json --receiver van1@fleet").out());
    for (String mistake : List.of("", " --receiver=", " some-id --receiver van10@fleet")) {
      assertEquals(ExitCode.USAGE, run("outbox cancel" + mistake).exitCode(), mistake);
    }
    assertEquals(3, server.swarm().outbox().pending().size());

    run("outbox send t@127.0.0.1 3");
    new ApiClient(server.url(), null).waiting(Duration.ofMinutes(1)).get("/api/v1/inbox?wait=1m");
    assertEquals(
        new Run(5, "1 canceled, 1 may have arrived\n", ""),
        run("outbox cancel --receiver t@127.0.0.1"));
  }

  @Test
  void cancelingForAMistypedNameNamesTheSimilarOne() {
    run("outbox send truck1@fleet 1");
    run("outbox send truck10@fleet \"truck1\"");
    for (String typed : List.of("truck1", "Truck1@fleet", "truck1@flete", "truk01@fleet")) {
      assertEquals(
          new Run(
              0,
              "0 canceled, 0 may have arrived\n",
              "warning: no message is pending for exactly "
                  + (typed + ", but some are for truck1@fleet\n")),
          run("outbox cancel --receiver " + typed));
    }
    assertEquals("", run("outbox cancel --receiver truck2@fleet").err());
    assertEquals(2, server.swarm().outbox().pending().size());
  }

  @Test
  void cancelingForOneOfManyHostsDoesNotNameTheOthers() {
    run("outbox send app@127.0.0.3 1");
    assertEquals(
        new Run(0, "0 canceled, 0 may have arrived\n", ""),
        run("outbox cancel --receiver app@127.0.0.4"));
  }

  @Test
  void findsAnOrderAndPrintsItsBodyOnRequest() {
    String id = run("outbox send off@127.0.0.3 {\"go\":1.0} --key a&b").out().strip();
    run("outbox send other@127.0.0.3 2");
    Run shown = run("outbox show --bodies " + id);
    assertTrue(shown.out().matches("ID .* BODY\n.* pending +\\{\"go\":1.0}\n"), shown.out());
    assertEquals(shown, run("outbox list --bodies --with-key a&b"));
    assertEquals(shown, run("outbox list --bodies --receiver off@127.0.0.3"));
    assertEquals(new Run(0, "no message matches\n", ""), run("outbox list --blocked"));
    run("outbox cancel " + id);
    assertEquals(run("outbox show " + id), run("outbox list --with-key a&b"));
  }

  @Test
  void mistakesStoreNothing() {
    assertEquals(ExitCode.USAGE, run("outbox send off@127.0.0.3 {").exitCode());
    assertEquals(ExitCode.USAGE, run("outbox send off@127.0.0.3 1 --lifetime 91d").exitCode());
    assertTrue(run("outbox show none").err().contains("no such message"));
    assertEquals(new Run(0, "no message is pending\n", ""), run("outbox list"));
  }

  @Test
  void aRepeatWithAKeyPrintsTheFirstId() {
    Run first = run("outbox send off@127.0.0.3 {\"a\":1,\"b\":2} --key k");
    assertEquals(0, first.exitCode());
    assertEquals(first, run("outbox send off@127.0.0.3 {\"b\":2,\"a\":1} --key k"));
    assertTrue(run("outbox send off@127.0.0.3 2 --key k").err().contains(first.out().strip()));
    assertEquals(ExitCode.USAGE, run("outbox send off@127.0.0.3 2 --key a\r\nb").exitCode());
    assertEquals(ExitCode.USAGE, run("outbox send off@127.0.0.3 2 --key=").exitCode());
    assertEquals(1, server.swarm().outbox().pending().size());
  }

  @Test
  void aRepeatOfAnExpiredMessageSaysThatNothingIsSent() throws Exception {
    Run first = run("outbox send off@127.0.0.3 1 --key k --lifetime 1ms");
    Await.until("it has expired", () -> server.swarm().outbox().pending().isEmpty());
    Run repeat = run("outbox send off@127.0.0.3 1 --key k");
    assertEquals(0, repeat.exitCode());
    assertEquals(first.out(), repeat.out());
    assertTrue(repeat.err().contains("expired. To send it again, use a new key"), repeat.err());
  }

  @Test
  void listsExpiredMessagesInPages() throws Exception {
    String first = run("outbox send off@127.0.0.3 1 --lifetime 1ms").out().strip();
    String second = run("outbox send off@127.0.0.3 2 --lifetime 1ms").out().strip();
    Await.until("both have expired", () -> server.swarm().outbox().pending().isEmpty());
    Run page = run("outbox list --outcome expired --limit 1");
    assertEquals(run("outbox show " + first).out(), page.out());
    assertTrue(page.err().contains("--after=" + first + "\n"), page.err());
    assertEquals(
        run("outbox show " + second), run("outbox list --outcome expired --after " + first));
    assertEquals(new Run(0, "no message is damaged\n", ""), run("outbox list --outcome damaged"));
    assertEquals(ExitCode.USAGE, run("outbox list --outcome lost").exitCode());
  }

  @Test
  void aMisspelledReceiverGetsAWarning() {
    Run sent = run("outbox send T@127.0.0.1 1");
    assertEquals(0, sent.exitCode());
    assertTrue(sent.err().contains("but t@127.0.0.1 is"), sent.err());
  }
}

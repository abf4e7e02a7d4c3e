package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.Main;
import dev.starling.app.cli.node.NodeProcess;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.core.api.Quorum;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.server.metrics.PrometheusText;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What an operator sees and does when voters are lost. The voters that get killed are processes.
 */
@Tag("slow")
class VotersCommandTest {
  private static final String COOKIE = "voters";

  private final List<Process> processes = new ArrayList<>();
  private int epmdPort;

  @BeforeEach
  void choosePort() throws IOException {
    epmdPort = Ports.free();
  }

  @AfterEach
  void stop() {
    processes.forEach(Process::destroyForcibly);
  }

  private SwarmServer server(UnaryOperator<SwarmBuilder> settings) {
    SwarmBuilder node =
        Swarm.builder()
            .name("a@127.0.0.1")
            .cookie(COOKIE)
            .epmdPort(epmdPort)
            .discoveryGrace(Duration.ofMillis(100))
            .leaveTimeout(Duration.ofSeconds(1));
    return SwarmServer.builder(settings.apply(node)::start).http("127.0.0.1:0").start();
  }

  private Process start(String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp"));
    command.addAll(List.of(System.getProperty("java.class.path"), Main.class.getName()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
    builder.environment().put("STARLING_COOKIE", COOKIE);
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  private static void awaitStart(Process node) {
    assertTrue(node.inputReader().lines().anyMatch(line -> line.startsWith("http ")), "it starts");
  }

  private static String output(Process process) throws IOException {
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static void assertContains(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), part + " in " + text);
    }
  }

  @Test
  @Tag("long")
  void aLostMajorityIsShownAndOneCommandRecovers(@TempDir Path folder) throws Exception {
    Path options =
        Files.writeString(
            folder.resolve("options"),
            """
            --voters=3
            --lease=1s
            --swarm=shop
            --http=off
            --discovery-grace=100ms
            --strategy=epmd
            --hosts=a@127.0.0.1
            """);
    try (SwarmServer a =
        server(node -> node.quorum(Quorum.majorityOf(3)).lease(Duration.ofSeconds(1)))) {
      String url = "--url=" + a.url();
      Process b = start("node", "@" + options, "--name=b@127.0.0.1");
      Process c = start("node", "@" + options, "--name=c@127.0.0.1");
      awaitStart(b);
      awaitStart(c);
      Await.until(
          "three voters have a commander",
          () ->
              Run.of("voters", url).out().matches("(?s)commander  .@.*3 of 3 present, 3 wanted.*"));
      assertContains(Run.of("voters", "set", "5", url).out(), "5 wanted");
      assertContains(Run.of("voters", "set", "3", url).out(), "3 wanted");

      b.destroyForcibly().waitFor();
      c.destroyForcibly().waitFor();
      Await.until("nobody commands", () -> Run.of("voters", url).out().contains("no commander: "));
      Await.until("both are missing", () -> Run.of("voters", url).out().contains("1 of 3 present"));

      assertContains(
          Run.of("voters", url).out(),
          "b@127.0.0.1  missing",
          "c@127.0.0.1  missing",
          "voters reset");
      assertContains(Run.of("top", "--once", url).out(), "missing b@127.0.0.1, c@127.0.0.1");
      assertContains(
          new PrometheusText(a.swarm()).read(),
          "# HELP starling_voters_present Number of voters",
          "starling_voters_present 1.0");
      assertContains(
          output(start("doctor", "@" + options, "--name=x@127.0.0.1", "a@127.0.0.1")),
          "WRONG  voters",
          "b@127.0.0.1",
          "voters reset");
      Run promote = Run.of("promote", "a@127.0.0.1", "commander", url);
      assertEquals(ExitCode.FAILED, promote.exitCode());
      assertContains(promote.err(), "Refused: ");

      Run reset = Run.of("voters", url, "reset", "--yes");

      assertEquals(ExitCode.DONE, reset.exitCode(), reset.err());
      assertContains(reset.err(), "warning: ", "two commanders", "removed keys can return");
      Await.until("a commands", () -> Run.of("voters", url).out().startsWith("commander  a@"));
      assertEquals(ExitCode.FAILED, Run.of("voters", "reset", "--yes", url).exitCode());
    }
  }

  @Test
  void aNodeThatOnlyJoinsSaysWhatItWaitsFor() throws Exception {
    try (SwarmServer a = server(node -> node.quorum(Quorum.majorityOf(3)).joinOnly(true))) {
      ApiException notReady =
          assertThrows(ApiException.class, () -> new ApiClient(a.url(), null).get("/health/ready"));

      assertEquals(503, notReady.status());
      assertContains(notReady.getMessage(), "not ready: ");
    }
  }

  @Test
  void aSwarmWithoutVotersSaysSo() throws Exception {
    try (SwarmServer a = server(node -> node)) {
      String url = "--url=" + a.url();

      assertContains(Run.of("voters", url).out(), "without --voters");
      assertContains(Run.of("voters", "set", "3", url).err(), "Refused: ");
      assertEquals(ExitCode.USAGE, Run.of("voters", "set", "0", url).exitCode());
    }
  }

  @Test
  void anIncompleteHandoverShowsInTheExitCode() throws Exception {
    CountDownLatch runs = new CountDownLatch(1);
    Semaphore mayEnd = new Semaphore(0);
    try (SwarmServer a = server(node -> node.quorum(Quorum.ONE))) {
      a.swarm()
          .topology()
          .whileCommander(term -> {
            runs.countDown();
            mayEnd.acquireUninterruptibly();
          });
      runs.await();

      assertEquals(
          ExitCode.HANDOVER_INCOMPLETE, new NodeProcess(a.swarm(), a).leave(Duration.ofMinutes(1)));
    } finally {
      mayEnd.release();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--voters=3 --quorum-size=2, give only one",
    "--voters=3 --leases=kubernetes, give only one",
    "--voters=65, from 1 to 64",
    "--lease-name=shop, needs --leases",
    "--leases=etcd, kubernetes",
    "--leases=kubernetes --lease-name=Shop!, --lease-name: ",
    "--lease=1ms, --lease: ",
    "--leave-timeout=2h, --leave-timeout: "
  })
  void unusableOptionsAreExplained(String options, String words) {
    Run run = Run.of(("node --http=off " + options).split(" "));

    assertEquals(ExitCode.USAGE, run.exitCode());
    assertContains(run.err(), words);
  }
}

package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.discovery.gossip.Gossip;
import dev.starling.discovery.tailscale.FakeCommand;
import dev.starling.discovery.tailscale.StatusJson;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the doctor against a real node that has one difference. The tests wait for discovery, all at
 * the same time.
 */
// Its tests mostly wait, so they overlap. The class must not, since other ones read the log.
@Tag("full")
class DoctorCommandTest {
  private static String gossipPort;
  private static Swarm node;

  @BeforeAll
  static void start() throws IOException {
    gossipPort = Integer.toString(Ports.free());
    node = start("b@127.0.0.1", gossipPort);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static Swarm start(String name, String gossipPort) {
    return Swarm.builder()
        .name(name)
        .listen("127.0.0.1")
        .cookie("right")
        .discovery(
            Gossip.builder()
                .port(Integer.parseInt(gossipPort))
                .networkInterface("127.0.0.1")
                .build())
        .start();
  }

  private static Run doctor(String gossipPort, String... arguments) {
    String[] first = {"doctor", "--name", "a@127.0.0.1", "--gossip-port", gossipPort};
    return Run.of(Stream.of(first, arguments).flatMap(Stream::of).toArray(String[]::new));
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  @Tag("long")
  void aLeafNeedsNoConnectionToTheDoctor() throws Exception {
    int port = Ports.free();
    try (Swarm leaf = Swarm.builder().name("truck@127.0.0.1").cookie("right").leaf(true).start();
        Swarm ignored = start("base@127.0.0.1", Integer.toString(port))) {
      leaf.connect("base@127.0.0.1").toCompletableFuture().join();
      Run run = doctor(Integer.toString(port), "--cookie", "right");

      assertTrue(
          run.out().contains("ok     found       truck@127.0.0.1, a leaf behind its base"),
          run.out());
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void nothingIsWrongWithTheSettingsOfANodeThatRuns() throws IOException {
    String ownGossipPort = Integer.toString(Ports.free());
    Run run;
    try (Swarm ignored = start("c@127.0.0.1", ownGossipPort);
        ServerSocket running = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = Integer.toString(running.getLocalPort());
      run = doctor(ownGossipPort, "c@127.0.0.1", "--cookie", "right", "--dist-port", port);
    }
    assertEquals(
        """
        ok     name        both hosts have long names
        ok     address     127.0.0.1 is 127.0.0.1
        ok     discovery   finds c@127.0.0.1
        ok     clock       differs by less than a minute
        ok     packets     a message of N bytes passes in both directions
        """,
        run.out().replaceAll("(3|10),000", "N"));
    assertEquals(0, run.exitCode());
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void starlingNodesMayMixLongAndShortNames() {
    String ownGossipPort = Integer.toString(Ports.free());
    try (Swarm ignored = start("e@localhost", ownGossipPort)) {
      Run run = doctor(ownGossipPort, "e@localhost", "--cookie", "right");
      assertTrue(run.out().contains("ok     name        one name is long"), run.out());
      assertEquals(0, run.exitCode(), run.out());
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aConnectedNodeNeedsNoDns() throws IOException {
    String ownGossipPort = Integer.toString(Ports.free());
    try (Swarm ignored = start("d@nowhere.invalid", ownGossipPort)) {
      Run run = doctor(ownGossipPort, "d@nowhere.invalid", "--cookie", "right");
      assertTrue(run.out().contains("but has its address from discovery"), run.out());
      assertTrue(run.out().contains("passes in both directions"), run.out());
      assertEquals(0, run.exitCode(), run.out());
    }
  }

  @ParameterizedTest
  @Execution(ExecutionMode.CONCURRENT)
  @CsvSource({
    "b@127.0.0.1 --cookie wrong, connection, give both nodes the same cookie",
    "x@127.0.0.1 --cookie right, connection, does not know x@127.0.0.1; start the node",
    "b@127.0.0.1 --cookie right --gossip-secret x, gossip, set the same --gossip-secret",
    "b@127.0.0.1 --cookie right --strategy none, discovery, --strategy epmd --hosts b@127.0.0.1",
    "beam@127.0.0.9 --cookie right, connection, start Erlang's epmd first",
    "b@short --cookie right, name, give all nodes long names or all short ones",
    "b@nowhere.invalid --cookie right, address, does not know the host nowhere.invalid"
  })
  void saysWhatToChange(String arguments, String subject, String advice) {
    Run run = doctor(gossipPort, arguments.split(" "));
    assertTrue(
        run.out()
            .lines()
            .anyMatch(line -> line.startsWith("WRONG  " + subject + " ") && line.contains(advice)),
        run.out());
    assertEquals(1, run.exitCode());
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void listsWhatDiscoveryFinds() {
    Run run = doctor(gossipPort, "--cookie", "right");
    assertTrue(run.out().contains("ok     found       b@127.0.0.1\n"), run.out());
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void acceptsTheCommandLineOfANode() {
    String ofNode = "--voters 3 --lease=1s --cookie right --http 127.0.0.1:1 --data-dir /nowhere";
    Run run = doctor(gossipPort, ofNode.split(" ", -1));
    assertTrue(run.out().contains("ok     found       b@127.0.0.1\n"), run.out() + run.err());
    assertEquals(2, doctor(gossipPort, "--voter", "3").exitCode());
    assertEquals(2, doctor(gossipPort, "--voters").exitCode());
  }

  @ParameterizedTest
  @Execution(ExecutionMode.CONCURRENT)
  @CsvSource(
      delimiter = '|',
      value = {
        "b@127.0.0.9 | false | \"Online\": true | connection | TS_USERSPACE=false",
        "b@127.0.0.9 | true | \"Online\": false | connection | machine of b@127.0.0.9 as offline",
        "x@127.0.0.1 | false | \"Online\": true | connection | does not know x@127.0.0.1",
        "b@127.0.0.1 | true | \"Online\": false | discovery | machine of b@127.0.0.1 as offline",
        "b@127.0.0.1 | true | \"Online\": true | discovery | it looks for a@127.0.0.1"
      })
  void namesTheCauseThatTailscaleKnows(
      String target,
      boolean tun,
      String fields,
      String subject,
      String advice,
      @TempDir Path directory)
      throws IOException {
    String host = target.substring(2);
    FakeCommand tailscale = new FakeCommand(directory);
    tailscale.answers(
        StatusJson.running()
            .machine("b", fields, host)
            .toString()
            .replace("\"TUN\": true", "\"TUN\": " + tun));

    String out =
        doctor(
                gossipPort,
                target,
                "--cookie=right",
                "--strategy=tailscale",
                "--tailscale-cli=" + tailscale.executable())
            .out();

    assertTrue(
        out.lines().anyMatch(it -> it.startsWith("WRONG  " + subject) && it.contains(advice)), out);
    assertFalse(out.contains("firewall") || out.contains("multicast"), out);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void waitsForATailscaleThatAnswersLate(@TempDir Path directory) throws IOException {
    FakeCommand tailscale = new FakeCommand(directory);
    tailscale.answers(StatusJson.running().toString().replace("\"TUN\": true", "\"TUN\": false"));
    tailscale.behaves("sleep 7; cat '" + directory + "/answer.json'");

    String out =
        doctor(
                gossipPort,
                "--cookie=right",
                "--strategy=tailscale",
                "--tailscale-cli=" + tailscale.executable())
            .out();

    assertTrue(out.contains("userspace networking"), out);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aSlowHandshakeIsNoFaultOfDiscovery() throws IOException {
    try (ServerSocket silent =
        new ServerSocket(0, 5, InetAddress.getByAddress(new byte[] {127, 0, 0, 2}))) {
      String line =
          "doctor s@127.0.0.2 --name a@127.0.0.1 --cookie right --strategy epmd --hosts s@127.0.0.2 --epmd none --dist-port ";
      Run run = Run.of((line + silent.getLocalPort()).split(" "));
      assertTrue(run.out().contains("ok     discovery   finds s@127.0.0.2"), run.out());
      assertEquals(1, run.exitCode(), run.out());
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void aNodeThatRefusesUnlistedNamesStillAnswersTheTestOfThePath() throws IOException {
    String name = "guarded@127.0.0.1";
    Rights rights = Rights.parse("guarded@* all\nunlisted refuse");
    try (Swarm guarded = Swarm.builder().name(name).cookie("right").rights(rights).start()) {
      Run run =
          Run.of(
              "doctor",
              name,
              "--name",
              "a@127.0.0.1",
              "--cookie",
              "right",
              "--strategy",
              "epmd",
              "--hosts",
              name);

      assertTrue(
          run.out().contains("ok     rights")
              && run.out().contains("passes in both directions")
              && !run.out().contains("WRONG"),
          run.out());
      assertEquals(List.of(), guarded.problems());
    }
  }
}

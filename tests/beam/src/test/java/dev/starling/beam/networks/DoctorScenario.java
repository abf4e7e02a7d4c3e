package dev.starling.beam.networks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.Main;
import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.Lan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the doctor on one host against a node on another. */
final class DoctorScenario {
  private static final Duration BOUND = Duration.ofMinutes(3);
  private static final String COOKIE = "doctor-tests";
  private static final Pattern DIAGNOSIS =
      Pattern.compile("WRONG +packets .* drops large packets .*\"(sysctl .*)\".* to (\\d+) ");

  private final Lan.Host near;
  private final Lan.Host far;
  private final String node;
  private final Path folder;

  private DoctorScenario(Lan lan, Path folder) throws IOException {
    this.folder = folder;
    near = lan.addHost();
    far = lan.addHost();
    node = "far@" + far.address();
    near.sendSinglePackets();
    far.sendSinglePackets();
  }

  /** Takes the name of a story, and for {@code release} a jar. */
  public static void main(String[] args) throws Exception {
    Path folder = Files.createTempDirectory("doctor");
    try (Lan lan = new Lan()) {
      DoctorScenario scenario = new DoctorScenario(lan, folder);
      switch (args[0]) {
        case "narrow" -> scenario.narrow();
        case "narrow-back" -> scenario.narrowBack();
        case "slow" -> scenario.slow();
        case "no-rights" -> scenario.noRights();
        case "erlang" -> scenario.erlang();
        case "tls" -> scenario.tls();
        case "no-epmd" -> scenario.noEpmd();
        case "release" -> scenario.release(args[1]);
        default -> throw new IllegalArgumentException(args[0]);
      }
    } finally {
      ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
      Command.run("rm", "-r", folder.toString());
    }
  }

  /** A tunnel with an MTU of 1,280, on a network that itself carries no more. */
  private void narrow() throws IOException {
    onBothHosts("ip link set eth0 mtu 1280");
    far.dropPacketsAbove(1_220);
    startNode(starling(), "");

    int mtu = Integer.parseInt(diagnosis().group(2));
    assertTrue(mtu > 1_000, "a needlessly small MTU: " + mtu);
    onBothHosts("ip link set eth0 mtu " + mtu);
    assertHealthy("");
  }

  private void narrowBack() throws IOException {
    run(near, "nft add table ip path");
    run(near, "nft add chain ip path in { type filter hook input priority 0 ; }");
    run(near, "nft add rule ip path in ip length > 1400 drop");
    startNode(starling(), "");

    onBothHosts(diagnosis().group(1));
    assertHealthy("");
  }

  private void slow() throws IOException {
    onBothHosts("tc qdisc add dev eth0 root tbf rate 9600bit burst 1600 limit 20000");
    startNode(starling(), "");
    assertHealthy("");
  }

  private void noRights() throws IOException {
    Files.writeString(folder.resolve("rights"), "far@* all\n");
    startNode(starling(), "--rights-file rights");
    assertHealthy("");
  }

  private void erlang() throws Exception {
    on(far, List.of(), "epmd").inheritIO().start();
    try (Beam erlang = Beam.start(far, node, COOKIE)) {
      assertHealthy("");
      assertEquals("[]", erlang.eval("nodes()"));
    }
  }

  private void tls() throws IOException {
    startNode(starling(), certify(far));
    assertHealthy(certify(near));
  }

  private String certify(Lan.Host host) {
    Command.run(on(host, starling(), "certs " + host.address()), BOUND);
    return "--tls-cert certs/%1$s.pem --tls-key certs/%1$s-key.pem --tls-ca certs/ca.pem"
        .formatted(host.address());
  }

  private void noEpmd() throws IOException {
    startNode(starling(), "--epmd none --dist-port 9100");
    assertHealthy("--epmd none --dist-port 9100");
  }

  private void release(String jar) throws IOException {
    startNode(List.of(starling().get(0), "-jar", jar), "");
    assertHealthy("");
  }

  private Matcher diagnosis() {
    Command.Result result = doctor("");
    Matcher diagnosis = DIAGNOSIS.matcher(result.output());
    assertTrue(diagnosis.find(), result.output());
    assertEquals(1, result.exitCode());
    return diagnosis;
  }

  private void assertHealthy(String options) {
    Command.Result result = doctor(options);
    assertTrue(result.output().contains("passes in both directions"), result.output());
    assertEquals(0, result.exitCode(), result.output());
  }

  private Command.Result doctor(String options) {
    String line =
        "doctor %s --name near@%s --strategy epmd --hosts %s %s"
            .formatted(node, near.address(), node, options);
    return Command.result(on(near, starling(), line), BOUND);
  }

  private void startNode(List<String> program, String options) throws IOException {
    String line = "node --name " + node + " --strategy none --http 127.0.0.1:4040 " + options;
    on(far, program, line).inheritIO().start();
    // The HTTP port is bound first, long before the node on a busy machine.
    boolean hasEpmd = !options.contains("--epmd none");
    Await.until(
        "the node runs",
        BOUND,
        () -> hasEpmd ? isRegistered() : run(far, "ss -ltn").contains(":9100 "));
  }

  private boolean isRegistered() {
    return Command.result(on(far, List.of(), "epmd -names"), BOUND).output().contains("name far ");
  }

  private static List<String> starling() {
    List<String> command = JavaCommand.with();
    command.add(Main.class.getName());
    return command;
  }

  private void onBothHosts(String line) {
    run(near, line);
    run(far, line);
  }

  private String run(Lan.Host host, String line) {
    return Command.run(on(host, List.of(), line), BOUND);
  }

  private ProcessBuilder on(Lan.Host host, List<String> program, String line) {
    List<String> command = new ArrayList<>(host.prefix());
    command.addAll(program);
    command.addAll(List.of(line.strip().split(" ", -1)));
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().put("STARLING_COOKIE", COOKIE);
    return builder;
  }
}

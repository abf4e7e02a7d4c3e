package dev.starling.deployment;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.beam.support.Dnsmasq;
import dev.starling.beam.support.Lan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the {@link Orchestrator}, which fails if the {@link Checker} finds a violation. */
@Tag("full")
class DeploymentTest {
  @BeforeAll
  static void assumeTools() throws InterruptedException {
    Lan.assumePossible();
    Dnsmasq.assumeInstalled();
    assumeTrue(
        Stream.of("/usr/sbin/nft", "/usr/bin/nft").map(Path::of).anyMatch(Files::isExecutable),
        "there is no nft (Debian package nftables)");
  }

  @Test
  void oneLeaderThroughRolloutAndFaults() throws Exception {
    Lan.runScenario(Orchestrator.class, "--seed=4", "--steps=surge,crash,partition");
  }

  /** The four seeds cover both kinds of names, with and without disks. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  @Tag("long")
  void oneLeaderThroughEveryStep(int seed) throws Exception {
    Lan.runScenario(Orchestrator.class, "--seed=" + seed, "--rollouts=12");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void counterUnderALockIsExact(boolean disks) throws Exception {
    Lan.runScenario(
        Orchestrator.class,
        "--counter",
        "--seed=1",
        "--disks=" + disks,
        "--steps=surge,crash,rolling_restart,crash,blue_green,crash");
  }

  @Test
  @Tag("long")
  void oneOwnerOfEachDevice() throws Exception {
    Lan.runScenario(
        Orchestrator.class,
        "--devices",
        "--seed=1",
        "--lease-ms=5000",
        "--steps=surge,scale,crash,partition,freeze,replace_unreachable");
  }

  @Test
  @Tag("long")
  void noNeedlessTermWithAQuarterOfACore() throws Exception {
    assumeTrue(
        CpuQuotas.arePossible(), "this user cannot create control groups that limit the CPU");
    Lan.runScenario(
        Orchestrator.class,
        "--devices",
        "--cpu-percent=25",
        "--seed=1",
        "--lease-ms=5000",
        "--steps=surge,rolling_restart");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--steps=rolling_restart,freeze --disks=true --leader=first",
        "--steps=surge,freeze --disks=false --leader=last"
      })
  @Tag("upgrade")
  @EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
  void oneLeaderThroughUpgradeFromTheLastRelease(String options) throws Exception {
    upgrade(options);
  }

  private static void upgrade(String options) throws Exception {
    String from = "--from=" + System.getProperty("starling.previous");
    Lan.runScenario(
        Orchestrator.class,
        Stream.concat(Stream.of(from), Stream.of(options.split(" "))).toArray(String[]::new));
  }
}

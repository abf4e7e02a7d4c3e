package dev.starling.beam.kubernetes;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.beam.support.Command;
import dev.starling.beam.support.Lan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Leases and the manifests for Kubernetes, with a real API server and etcd. */
@Tag("long")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class KubernetesApiTest {
  private static String programs = "";

  @TempDir private Path directory;

  @BeforeAll
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  static void findPrograms() throws InterruptedException {
    Lan.assumePossible();
    Command.Result script =
        Command.result(
            new ProcessBuilder("../../scripts/kube-apiserver.sh"), Duration.ofMinutes(20));
    String lastLine = script.output().lines().reduce("", (earlier, later) -> later);
    assumeTrue(script.exitCode() == 0, lastLine);
    programs = lastLine;
  }

  @Test
  void apiServerAcceptsTheManifestsAndKeepsTheLease() throws Exception {
    Lan.runScenario(LeaseStoreScenario.class, programs, directory.toString());
  }

  @Test
  void podsNeverHaveTwoCurrentTerms() throws Exception {
    Lan.runScenario(LeaseElectionScenario.class, programs, directory.toString());
  }

  @Test
  void locksAndShardsHaveOneHolder() throws Exception {
    Lan.runScenario(LeaseLockScenario.class, programs, directory.toString());
  }

  @Test
  void commandLineRunsWithTheSettingsOfTheDeployment() throws Exception {
    Lan.runScenario(LeaseDeploymentScenario.class, programs, directory.toString());
  }

  @Test
  void bookingsExampleRunsWithTheSettingsOfItsDeployment() throws Exception {
    Command.run(new ProcessBuilder("../../scripts/spring-example.sh"), Duration.ofMinutes(20));
    Lan.runScenario(BookingsDeploymentScenario.class, programs, directory.toString());
  }
}

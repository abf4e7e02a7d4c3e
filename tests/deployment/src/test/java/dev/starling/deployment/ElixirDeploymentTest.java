package dev.starling.deployment;

import dev.starling.beam.support.Lan;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Runs the {@link ElixirOrchestrator}, which fails if {@link ElixirRules} finds a violation. */
class ElixirDeploymentTest {
  @BeforeAll
  static void assumeTools() throws InterruptedException {
    DeploymentTest.assumeTools();
  }

  @Test
  @Tag("long")
  void throughRolloutsAndKills() throws Exception {
    Lan.runScenario(ElixirOrchestrator.class, "ROLL_ONE_JVM,ROLL_JVMS,KILL_JVM,ROLL_APPS,KILL_APP");
  }

  @Test
  @Tag("long")
  void throughSuspensionsAndPartitions() throws Exception {
    Lan.runScenario(
        ElixirOrchestrator.class, "FREEZE_JVM,FREEZE_APP,CUT_JVM,CUT_APP,CUT_BOTH,RESET_APP");
  }

  @Test
  @Tag("upgrade")
  @EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
  void throughUpgradeFromTheLastRelease() throws Exception {
    Lan.runScenario(
        ElixirOrchestrator.class, "FREEZE_JVM,ROLL_JVMS", System.getProperty("starling.previous"));
  }
}

package dev.starling.beam;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Tests shared state and elections between nodes on separate hosts whose links are cut. */
class OverlayNetworkTest {
  @BeforeAll
  static void assumeNamespaces() throws Exception {
    Lan.assumePossible();
  }

  @Test
  void writesOnBothSidesOfAPartitionAreMerged() throws Exception {
    Lan.runScenario(OverlayPartitionScenario.class);
  }

  @Test
  @EnabledIfSystemProperty(named = "starling.long", matches = "true")
  void newAndLongDisconnectedNodesReceiveEverything() throws Exception {
    Lan.runScenario(OverlayJoinScenario.class);
  }

  @Test
  @EnabledIfSystemProperty(named = "starling.long", matches = "true")
  void changesAreForwardedAlthoughTheForwarderAndTheWriterFail() throws Exception {
    Lan.runScenario(OverlayForwardScenario.class);
  }

  @Test
  @EnabledIfSystemProperty(named = "starling.long", matches = "true")
  void idleTrafficDoesNotDependOnTheNumberOfEntities() throws Exception {
    Lan.runScenario(OverlayIdleScenario.class, "10", "1000", "15", "100", "10000");
  }

  @Test
  @EnabledIfSystemProperty(named = "starling.long", matches = "true")
  void idleTrafficDoesNotGrowWithAHundredThousandEntities() throws Exception {
    Lan.runScenario(OverlayIdleScenario.class, "60", "5000", "5", "10000", "100000");
  }

  @Test
  @EnabledIfSystemProperty(named = "starling.long", matches = "true")
  void historyExplainsMapsSetsAndCountersAfterPartitionsAndKills() throws Exception {
    String seconds = Boolean.getBoolean("starling.long") ? "180" : "15";
    Lan.runScenario(SharedHistoryScenario.class, seconds, "1");
  }

  @Test
  @EnabledIfSystemProperty(named = "starling.long", matches = "true")
  void onlyTheSideWithTheQuorumHasACommander() throws Exception {
    Lan.runScenario(TopologyPartitionScenario.class);
  }

  @Test
  @EnabledIfSystemProperty(named = "starling.long", matches = "true")
  void restartedVotersWaitUntilTheLeaseOfADisconnectedCommanderEnds() throws Exception {
    Lan.runScenario(TopologyRestartScenario.class);
  }

  @Test
  @EnabledIfSystemProperty(named = "starling.long", matches = "true")
  void commanderThatCanOnlyReceiveIsReplaced() throws Exception {
    Lan.runScenario(TopologyOneWayScenario.class, "one-way");
  }

  @Test
  @EnabledIfSystemProperty(named = "starling.long", matches = "true")
  void partiallyConnectedNodesHaveOneCommander() throws Exception {
    Lan.runScenario(TopologyOneWayScenario.class, "views");
  }
}

package dev.starling.beam.networks;

import dev.starling.beam.support.Lan;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests shared state and elections between nodes on separate hosts whose links are cut. */
@Tag("full")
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
  @Tag("long")
  void newAndLongDisconnectedNodesReceiveEverything() throws Exception {
    Lan.runScenario(OverlayJoinScenario.class);
  }

  @Test
  @Tag("long")
  void changesAreForwardedAlthoughTheForwarderAndTheWriterFail() throws Exception {
    Lan.runScenario(OverlayForwardScenario.class);
  }

  @Test
  @Tag("long")
  void idleTrafficDoesNotGrowWithAHundredThousandEntities() throws Exception {
    Lan.runScenario(OverlayIdleScenario.class, "60", "5000", "5", "10000", "100000");
  }

  @Test
  @Tag("long")
  void historyExplainsMapsSetsAndCountersAfterPartitionsAndKills() throws Exception {
    String seconds = Boolean.getBoolean("starling.long") ? "180" : "15";
    Lan.runScenario(SharedHistoryScenario.class, seconds, "1");
  }

  @Test
  void onlyTheSideWithTheQuorumHasACommander() throws Exception {
    Lan.runScenario(TopologyPartitionScenario.class);
  }

  @Test
  @Tag("long")
  void restartedVotersWaitUntilTheLeaseOfADisconnectedCommanderEnds() throws Exception {
    Lan.runScenario(TopologyRestartScenario.class);
  }

  @Test
  @Tag("long")
  void commanderThatCanOnlyReceiveIsReplaced() throws Exception {
    Lan.runScenario(TopologyOneWayScenario.class, "one-way");
  }

  @Test
  @Tag("long")
  void partiallyConnectedNodesHaveOneCommander() throws Exception {
    Lan.runScenario(TopologyOneWayScenario.class, "views");
  }
}

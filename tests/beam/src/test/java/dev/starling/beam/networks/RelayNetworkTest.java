package dev.starling.beam.networks;

import dev.starling.beam.support.Lan;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests nodes on separate hosts, some of which are connected only through relays. */
@Tag("full")
class RelayNetworkTest {
  @BeforeAll
  static void assumeNamespaces() throws Exception {
    Lan.assumePossible();
  }

  @Test
  void nodesWithoutALinkReachEachOtherThroughRelays() throws Exception {
    Lan.runScenario(RelayScenario.class, Boolean.getBoolean("starling.long") ? "50000" : "5000");
  }
}

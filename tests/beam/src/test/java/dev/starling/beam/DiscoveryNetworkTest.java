package dev.starling.beam;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Tests discovery between nodes on separate hosts with a real name server. */
class DiscoveryNetworkTest {
  @BeforeAll
  static void assumeNamespacesAndServer() throws Exception {
    Lan.assumePossible();
    Dnsmasq.assumeInstalled();
  }

  @Test
  @EnabledIfSystemProperty(named = "starling.long", matches = "true")
  void nodesConnectByRecordsAndTolerateServerFailures() throws Exception {
    Lan.runScenario(DnsScenario.class);
  }

  @Test
  void nodesOnDebianHostsConnectWithDefaultSettings() throws Exception {
    Lan.runScenario(HostNamesScenario.class);
  }

  @Test
  @EnabledIfSystemProperty(named = "starling.long", matches = "true")
  void nodesThatStartEndAndMoveFindEachOther() throws Exception {
    Lan.runScenario(ChurnScenario.class, "180", "7");
  }
}

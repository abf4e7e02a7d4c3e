package dev.starling.beam.networks;

import dev.starling.beam.support.Dnsmasq;
import dev.starling.beam.support.Lan;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests discovery between nodes on separate hosts with a real name server. */
@Tag("full")
class DiscoveryNetworkTest {
  @BeforeAll
  static void assumeNamespacesAndServer() throws Exception {
    Lan.assumePossible();
    Dnsmasq.assumeInstalled();
  }

  @Test
  @Tag("long")
  void nodesConnectByRecordsAndTolerateServerFailures() throws Exception {
    Lan.runScenario(DnsScenario.class);
  }

  @Test
  void nodesOnDebianHostsConnectWithDefaultSettings() throws Exception {
    Lan.runScenario(HostNamesScenario.class);
  }

  @Test
  @Tag("long")
  void nodesThatStartEndAndMoveFindEachOther() throws Exception {
    Lan.runScenario(ChurnScenario.class, "180", "7");
  }
}

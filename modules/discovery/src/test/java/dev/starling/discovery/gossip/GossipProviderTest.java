package dev.starling.discovery.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.discovery.provider.GossipProvider;
import dev.starling.swarm.discovery.DiscoveryProvider;
import java.util.Map;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GossipProviderTest {
  private final GossipProvider provider = new GossipProvider();

  @Test
  void isRegisteredAsAService() {
    DiscoveryProvider found =
        ServiceLoader.load(DiscoveryProvider.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(each -> each.name().equals("gossip"))
            .findFirst()
            .orElseThrow();
    assertEquals("gossip", found.create(Map.of()).name());
    assertEquals(256, found.create(Map.of()).maxCandidates());
  }

  @Test
  void hasTheDefaultsOfLibcluster() {
    Gossip gossip = provider.create(Map.of("query", "of another strategy"));
    assertEquals(45892, gossip.port());
    assertEquals("233.252.1.32", gossip.multicastAddress().getHostAddress());
    assertEquals(1, gossip.multicastTtl());
    assertFalse(gossip.broadcastOnly());
    assertFalse(gossip.authenticated());
    assertNull(gossip.networkInterface());
    assertNull(gossip.secret());
  }

  @Test
  void acceptsEveryOption() {
    Gossip gossip =
        provider.create(
            Map.of(
                "gossip-port", "45000",
                "multicast-addr", "239.1.2.3",
                "multicast-ttl", "0",
                "multicast-if", "eth0",
                "broadcast-only", "true",
                "authenticated-gossip", "true",
                "gossip-secret", "s3cret"));
    assertTrue(gossip.authenticated());
    assertEquals(45000, gossip.port());
    assertEquals("239.1.2.3", gossip.multicastAddress().getHostAddress());
    assertEquals(0, gossip.multicastTtl());
    assertTrue(gossip.broadcastOnly());
    assertEquals("eth0", gossip.networkInterface());
    assertEquals("s3cret", gossip.secret());
  }

  @Test
  void acceptsTheBroadcastAddressesOfLibcluster() {
    Gossip everybody = provider.create(Map.of("multicast-addr", "255.255.255.255"));
    assertTrue(everybody.broadcastOnly());
    assertEquals(Gossip.defaults().multicastAddressIpv6(), everybody.multicastAddressIpv6());
    Gossip one = provider.create(Map.of("multicast-addr", "10.0.0.255", "broadcast-only", "true"));
    assertEquals("/10.0.0.255", String.valueOf(one.broadcastAddress()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.255", "0.0.0.0", "239.1.2", "ff02::1", "localhost"})
  void rejectsOtherAddresses(String address) {
    rejectsInvalidValues(
        "multicast-addr",
        address,
        "an IPv4 address from 224.0.0.0 to 239.255.255.255, or a broadcast address with broadcast-only,");
  }

  @ParameterizedTest
  @CsvSource({
    "gossip-port, 0, a port from 1 to 65535",
    "gossip-port, 65536, a port from 1 to 65535",
    "gossip-port, 99999999999, a port from 1 to 65535",
    "gossip-port, x, a port from 1 to 65535",
    "gossip-port, '', a port from 1 to 65535",
    "multicast-ttl, 256, a number from 0 to 255",
    "multicast-ttl, -1, a number from 0 to 255",
    "multicast-if, ' ', the name or an address of a network interface",
    "authenticated-gossip, maybe, true or false",
    "broadcast-only, maybe, true or false",
    "gossip-secret, '', at least one character",
  })
  void rejectsInvalidValues(String option, String value, String accepted) {
    Map<String, String> options = Map.of(option, value);
    IllegalArgumentException e =
        assertThrows(IllegalArgumentException.class, () -> provider.create(options));
    assertEquals(option + " is \"" + value + "\"; " + accepted + " is accepted", e.getMessage());
  }
}

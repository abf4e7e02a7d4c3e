package dev.starling.discovery.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.discovery.provider.DnsProvider;
import dev.starling.swarm.discovery.DiscoveryProvider;
import io.netty.handler.codec.dns.DnsRecordType;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DnsOptionsTest {
  private final DnsProvider provider = new DnsProvider();

  @Test
  void acceptsEveryOption() {
    Dns fromText =
        provider.create(
            Map.of(
                "query", "app.internal,srv:erl.internal",
                "node-basename", "app",
                "resolver", "[fd00::2]:5300",
                "poll-interval", "2s",
                "gossip-port", "of another strategy"));
    Dns built =
        Dns.builder()
            .query("app.internal")
            .query("srv:erl.internal")
            .nodeBasename("app")
            .resolver("[fd00::2]:5300")
            .pollInterval(Duration.ofSeconds(2))
            .build();
    assertEquals(built.toString(), fromText.toString());
    assertTrue(built.toString().contains("5300"), built.toString());
  }

  @Test
  void isRegisteredAsAService() {
    assertTrue(
        ServiceLoader.load(DiscoveryProvider.class).stream()
            .anyMatch(each -> each.type().equals(DnsProvider.class)));
  }

  @ParameterizedTest
  @CsvSource({
    "query, ''",
    "query, a..b",
    "query, mx:app.internal",
    "query, app/internal",
    "query, [::1]",
    "node-basename, a@b",
    "node-basename, ''",
    "resolver, ''",
    "resolver, host:0",
    "resolver, host:65536",
    "resolver, host:port",
    "resolver, fd00::1]:53",
    "poll-interval, 5"
  })
  void rejectsInvalidValues(String option, String value) {
    Map<String, String> options = new java.util.HashMap<>(Map.of("query", "app.internal"));
    options.put(option, value);
    IllegalArgumentException e =
        assertThrows(IllegalArgumentException.class, () -> provider.create(options));
    assertTrue(e.getMessage().startsWith(option + " is \"" + value + "\"; "), e.getMessage());
    assertTrue(e.getMessage().endsWith(" is accepted"), e.getMessage());
    assertTrue(!e.getMessage().contains("\n"), e.getMessage());
  }

  @Test
  void limitsTheNumberOfQueries() {
    String tooMany = String.join(",", Collections.nCopies(Dns.MAX_QUERIES + 1, "app.internal"));
    assertThrows(IllegalArgumentException.class, () -> provider.create(Map.of("query", tooMany)));
    assertThrows(IllegalArgumentException.class, () -> provider.create(Map.of()));
  }

  @Test
  void looksUpSrvRecordsForNamesWithAnUnderscore() {
    assertEquals(List.of(DnsRecordType.SRV), DnsQuery.parse("_erl._tcp.app.internal").types());
    assertEquals(
        List.of(DnsRecordType.A, DnsRecordType.AAAA), DnsQuery.parse("app.internal.").types());
    assertEquals("app.internal", DnsQuery.parse("app.internal.").name());
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.2:5300, 10.0.0.2, 5300",
    "10.0.0.2, 10.0.0.2, 53",
    "fd00::2, fd00:0:0:0:0:0:0:2, 53",
    "::1, 0:0:0:0:0:0:0:1, 53",
    "[fd00::2], fd00:0:0:0:0:0:0:2, 53",
    "[fd00::2]:54, fd00:0:0:0:0:0:0:2, 54",
    "fe80::2%1, fe80:0:0:0:0:0:0:2%1, 53",
    "[fe80::2%1]:54, fe80:0:0:0:0:0:0:2%1, 54",
    "localhost:55, 127.0.0.1, 55"
  })
  void parsesAResolver(String text, String address, int port) throws Exception {
    ResolvConf system = new ResolvConf(List.of(), List.of(), 1, "", ResolvConf.Asking.DEFAULT);
    InetSocketAddress server = NameServers.parse(text).applyTo(system).servers().get(0);
    assertEquals(address, server.getAddress().getHostAddress());
    assertEquals(port, server.getPort());
  }
}

package dev.starling.beam.erlang;

import static dev.starling.beam.support.ErlNodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.Lan;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.epmd.EpmdPolicy;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes whose names contain IPv6 addresses, as in {@code a@::1}. */
@Tag("full")
class Ipv6BeamTest {
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final String COOKIE = "ipv6-test";

  @BeforeAll
  static void assumeIpv6() {
    assumeTrue(hasLoopbackV6(), "this machine has no IPv6 loopback address");
  }

  private static boolean hasLoopbackV6() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("::1"))) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void erlangNodeRegistersAndConnects() throws Exception {
    int epmd = Ports.free();
    try (StarlingProcess a = StarlingProcess.start("a@::1", COOKIE, epmd, "--strategy", "none");
        Beam b = Beam.start("b@::1", COOKIE, epmd)) {
      assertEquals("pong", b.eval("net_adm:ping('a@::1')"));
      assertEquals("['a@::1']", b.eval("nodes()"));
      a.awaitStatus("b@::1", "healthy", SOON);
      assertEquals("yes", b.eval("gen_server:call({net_kernel,'a@::1'}, {is_auth, node()})"));
      b.kill9();
      a.awaitStatus("b@::1", "down", Duration.ofSeconds(20)); // Silence takes 30 s.
      try (Beam again = Beam.start("b@::1", COOKIE, epmd)) {
        assertEquals("pong", again.eval("net_adm:ping('a@::1')"));
        a.awaitStatus("b@::1", "healthy", SOON);
      }
    }
  }

  /** Erlang nodes cannot dial this way: Java refuses an address as the name of a server. */
  @Test
  void connectsToAnErlangNodeOverTls(@TempDir Path directory) throws Exception {
    PrivateAuthority authority = PrivateAuthority.open(directory);
    authority.issue("::1", List.of(), Duration.ofDays(1));
    try (Epmd epmd = Epmd.start();
        Swarm a =
            Swarm.builder()
                .name("a@::1")
                .cookie(COOKIE)
                .epmdPort(epmd.port())
                .tls(authority.certificate("::1"), authority.key("::1"), authority.certificate())
                .start();
        Beam b =
            Beam.start(
                "b@::1",
                COOKIE,
                epmd.port(),
                "-proto_dist",
                "inet6_tls",
                "-ssl_dist_optfile",
                authority.options("::1").toString())) {
      a.connect("b@::1").toCompletableFuture().get(SOON.toSeconds(), TimeUnit.SECONDS);
      assertEquals("['a@::1']", b.eval("nodes()"));
    }
  }

  @Test
  void connectsToAnErlangNode() throws Exception {
    int epmd = Ports.free();
    try (ErlNode a =
            get(
                ErlNode.builder("a@::1", Cookie.of(COOKIE))
                    .epmd(EpmdPolicy.AUTO)
                    .epmdPort(epmd)
                    .build()
                    .start());
        Beam b = Beam.start("b@::1", COOKIE, epmd)) {
      get(a.connect("b@::1"));
      assertEquals("['a@::1']", b.eval("nodes()"));
      assertTrue(get(a.disconnect("b@::1")));
      Await.until("b is disconnected", SOON, () -> b.eval("nodes()").equals("[]"));
    }
  }

  /** Discovery derives names from addresses. They must equal the names that Erlang nodes use. */
  @Test
  void formatsAddressesLikeErlang() throws Exception {
    Random random = new Random(6);
    List<String> ours = new ArrayList<>(List.of("fd00::1", "fdaa:0:18:a7b:7d:f066:fc2d:2"));
    for (int i = 0; i < 500; i++) {
      byte[] address = new byte[16];
      address[0] = (byte) 0xfd;
      for (int at = 1; at < address.length; at++) {
        address[at] = (byte) (random.nextInt(3) == 0 ? random.nextInt(256) : 0);
      }
      ours.add(NetUtil.toAddressString(InetAddress.getByAddress(address)));
    }
    try (Epmd epmd = Epmd.start();
        Beam erl = Beam.start("ntoa@127.0.0.1", COOKIE, epmd.port())) {
      String list = "[\"" + String.join("\",\"", ours) + "\"]";
      assertEquals(
          "[]",
          erl.eval("[T || T <- " + list + ", T =/= inet:ntoa(element(2, inet:parse_address(T)))]"));
    }
  }

  @Test
  void nodesOnSeparateHostsFindEachOther() throws Exception {
    Lan.assumePossible();
    Lan.runScenario(Ipv6Scenario.class);
  }
}

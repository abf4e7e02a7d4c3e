package dev.starling.discovery.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmException;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A real, empty node with voters, whose name server does not list any node. */
@Tag("full")
class UnreadListTest {
  private static Swarm start(DnsResponseCode answer) throws Exception {
    try (FakeDns server = new FakeDns()) {
      server.code = answer;
      return Swarm.builder()
          .name("app@127.0.0.1")
          .cookie("the-cookie-of-an-empty-node")
          .epmdPort(freePort())
          .quorum(Quorum.majorityOf(3))
          .discovery(
              Dns.builder()
                  .query("app.internal.")
                  .nodeBasename("app")
                  .resolver(server.text())
                  .build())
          .start();
    }
  }

  private static int freePort() throws IOException {
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    }
  }

  @Test
  void aServerThatFailsEndsTheStart() {
    String why =
        assertThrows(SwarmException.class, () -> start(DnsResponseCode.SERVFAIL).close())
            .getMessage();
    assertTrue(why.contains("the strategy dns has never answered"), why);
    assertTrue(why.contains("SERVFAIL"), why);
  }

  @Test
  void noSuchNameLetsItBegin() throws Exception {
    try (Swarm swarm = start(DnsResponseCode.NXDOMAIN)) {
      assertEquals(1, swarm.topology().nodeCount());
    }
  }
}

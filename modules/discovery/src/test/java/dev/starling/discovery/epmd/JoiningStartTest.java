package dev.starling.discovery.epmd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Role;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.TopologyNode;
import dev.starling.swarm.Swarm;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A real node reads its swarm at once after its start, although it lists only one host. */
@Tag("slow")
class JoiningStartTest {
  private static final String BASE = "base@127.0.0.1";

  private static Swarm start(String name, int epmdPort) {
    return Swarm.builder()
        .name(name + "@127.0.0.1")
        .cookie("the-cookie-of-a-joining-node")
        .epmdPort(epmdPort)
        .discoveryGrace(Duration.ofMillis(100))
        .discovery(Epmd.hosts(BASE))
        .start();
  }

  private static List<Role> roles(Swarm swarm) {
    return swarm.topology().nodes().stream().map(TopologyNode::role).toList();
  }

  @Test
  void allReadsShowTheSwarm() throws Exception {
    int port;
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    try (var _ = start("base", port);
        Swarm one = start("one", port)) {
      assertEquals(List.of(Role.COMMANDER, Role.WINGMATE), roles(one));
      one.comms().onMessage(_ -> {});
      for (int i = 0; i < 5; i++) {
        try (Swarm next = start("new" + i, port)) {
          assertEquals(List.of(Role.COMMANDER, Role.WINGMATE, Role.WINGMATE), roles(next));
          assertEquals(BASE, next.topology().commander().orElseThrow().node());
          String other = one.self().name();
          assertEquals(NodeStatus.HEALTHY, next.monitor().health(other).orElseThrow().status());
          var order = next.comms().send(other, "land", Priority.CRITICAL).completion();
          assertEquals(SendOutcome.Kind.DELIVERED, order.toCompletableFuture().get().kind());
        }
      }
    }
  }
}

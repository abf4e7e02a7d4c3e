package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.erldist.connection.Await;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.support.Ports;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A plain Erlang node cannot announce that it leaves, so only one that is named is missed. */
@Tag("slow")
class GoneBeamNodesTest {
  private static final String JVM = "jvm@127.0.0.1";
  private static final String VISITOR = "visitor@127.0.0.1";

  private final int epmdPort = Ports.free();

  @Test
  void oneThatNothingNamesIsDownAndNoProblem() {
    try (Swarm jvm = Swarm.builder().name(JVM).cookie("gone").epmdPort(epmdPort).start()) {
      for (int round = 0; round < 2; round++) {
        try (ErlNode node =
            ErlNode.builder(VISITOR, Cookie.of("gone")).epmdPort(epmdPort).build()) {
          Await.result(node.start());
          Await.result(node.connect(JVM));
          awaitStatus(jvm, NodeStatus.HEALTHY);
        }
        awaitStatus(jvm, NodeStatus.DOWN); // By the failed dial that would report the problem.
        assertEquals(List.of(), jvm.problems());
      }
    }
  }

  private static void awaitStatus(Swarm jvm, NodeStatus status) {
    Await.until(
        status.name(),
        () -> jvm.monitor().health(VISITOR).map(NodeHealth::status).orElse(null) == status);
  }
}

package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What the topology says about the quorum of a real node. */
class ChosenQuorumTest {
  @Test
  void aFixedQuorumIsChosenAlthoughItRefusesLocks() throws Exception {
    try (Swarm node =
            Swarm.builder()
                .name("a@127.0.0.1")
                .cookie("x")
                .epmd(EpmdMode.NONE)
                .discoveryGrace(Duration.ofMillis(1))
                .quorum(Quorum.ofSize(2))
                .start();
        Api api = Api.of(node, null)) {
      String topology = api.get("/api/v1/topology").body();
      assertTrue(topology.contains("\"met\":false"), topology);
      assertTrue(topology.contains("\"chosen\":true"), topology);
    }
  }
}

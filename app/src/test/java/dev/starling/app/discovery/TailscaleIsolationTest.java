package dev.starling.app.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Problem;
import dev.starling.discovery.tailscale.FakeCommand;
import dev.starling.discovery.tailscale.StatusJson;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class TailscaleIsolationTest {
  @Test
  void aNodeSaysWhyItIsAloneUntilItHasAMember(@TempDir Path directory) throws Exception {
    int port = Ports.free();
    try (FakeCommand tailscale = new FakeCommand(directory)) {
      tailscale.answers(
          StatusJson.running().machine("b", "\"Online\": false", Pair.FOUND_ADDRESS).toString());
      var strategy = tailscale.strategy().pollInterval(Duration.ofSeconds(1)).build();
      try (Swarm finder = node(Pair.FINDER, port).discovery(strategy).start()) {
        for (int round = 0; round < 2; round++) {
          Await.until("the node says why it is alone", () -> !diagnoses(finder).isEmpty());
          assertEquals(List.of(Problem.Kind.CANDIDATE), diagnoses(finder));
          try (Swarm other = node(Pair.FOUND, port).start()) {
            other.connect(Pair.FINDER).toCompletableFuture().join();
            Await.until("the problem ends", () -> diagnoses(finder).isEmpty());
          }
        }
      }
    }
  }

  private static List<Problem.Kind> diagnoses(Swarm node) {
    return node.problems().stream()
        .filter(it -> it.text().contains("all other machines as offline"))
        .map(Problem::kind)
        .toList();
  }

  private static SwarmBuilder node(String name, int port) {
    return Swarm.builder().name(name).cookie("alone").epmd(EpmdMode.NONE).distPort(port);
  }
}

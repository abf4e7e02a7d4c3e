package dev.starling.app.top;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.app.top.model.ModelReader;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;

class FeedTest {
  @Test
  void readsAThousandLeavesASecondAndDelaysNoOtherSwarm() {
    assertEquals(Duration.ZERO, restAmong(500, false));
    assertEquals(Duration.ofSeconds(1), restAmong(1_000, true));
    assertEquals(Duration.ofSeconds(10), restAmong(10_000, true));
  }

  private static Duration restAmong(int members, boolean areLeaves) {
    ArrayNode nodes = JsonNodeFactory.instance.arrayNode();
    for (int i = 0; i < members; i++) {
      nodes.addObject().put("node", "n" + i + "@h").put("leaf", areLeaves);
    }
    JsonNode none = nodes.objectNode();
    return Feed.restAfter(ModelReader.report(none, nodes, none, none, MissingNode.getInstance()));
  }
}

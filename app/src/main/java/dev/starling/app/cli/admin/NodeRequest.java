package dev.starling.app.cli.admin;

import java.nio.charset.StandardCharsets;
import tools.jackson.databind.node.JsonNodeFactory;

/** A request to the HTTP API that names another node. */
final class NodeRequest {
  private NodeRequest() {}

  static byte[] body(String node) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("node", node)
        .toString()
        .getBytes(StandardCharsets.UTF_8);
  }
}

package dev.starling.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The list of nodes during an upgrade. One JVM has only one build, so the node is a stand-in. */
class NodesCommandTest {
  private static final String OTHERS =
      """
      [{"node":"b@h","kind":"starling","status":"healthy","loss":0,"lastSeenMs":0,"commit":"bbbbbbbb"}]
      """;

  @ParameterizedTest
  @CsvSource({
    "bbbbbbbb, ''",
    "aaaaaaaa, builds differ: the node that was asked runs commit aaaaaaaa"
  })
  void namesTheCommitOfTheAskedNodeIfOthersDiffer(String own, String note) throws IOException {
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    serve(node, "/api/v1/nodes", OTHERS);
    serve(node, "/api/v1/node", "{\"kind\":\"starling\",\"commit\":\"" + own + "\"}");
    node.start();
    try {
      Run nodes = Run.of("nodes", "--url", "http://127.0.0.1:" + node.getAddress().getPort());

      assertEquals(note, nodes.err().strip());
      assertTrue(nodes.out().matches("(?s).*COMMIT\\s+b@h.*bbbbbbbb\\s*"), nodes.out());
    } finally {
      node.stop(0);
    }
  }

  private static void serve(HttpServer node, String path, String json) {
    node.createContext(
        path,
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(json.getBytes(UTF_8));
          }
        });
  }
}

package dev.starling.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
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

  /** Scripts cut this table, so new facts go only into the JSON. */
  @Test
  void theTableIsFrozen() throws IOException {
    assertEquals(
        """
        NODE  KIND      STATUS   LAST     AVG      P50      P99  LOSS  SEEN
        b@h   starling  healthy  1.00 ms  2.00 ms  3.00 ms  -    25 %  0 s ago
        """,
        table(""));
    assertEquals(
        """
        NODE  KIND  STATUS   LAST     AVG      P50      P99  LOSS  SEEN     COMMIT    TAGS
        b@h   leaf  healthy  1.00 ms  2.00 ms  3.00 ms  -    25 %  0 s ago  bbbbbbbb  a=1,b=2
        """,
        table(",\"leaf\":true,\"commit\":\"bbbbbbbb\",\"tags\":{\"a\":\"1\",\"b\":\"2\"}"));
  }

  private static String table(String moreFields) throws IOException {
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    serve(
        node,
        "/api/v1/nodes",
        """
        [{"node":"b@h","kind":"starling","status":"healthy","lastRttMs":1,"avgRttMs":2,"p50RttMs":3,
          "loss":0.25,"lastSeenMs":99999999999999,"role":"relay","quality":"good","via":"c@h"%s}]
        """
            .formatted(moreFields));
    serve(node, "/api/v1/node", "{\"kind\":\"starling\"}");
    node.start();
    try {
      return Run.of("nodes", "--url", "http://127.0.0.1:" + node.getAddress().getPort()).out();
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
            exchange.getResponseHeaders().set("Starling-Api", "1");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(json.getBytes(UTF_8));
          }
        });
  }
}

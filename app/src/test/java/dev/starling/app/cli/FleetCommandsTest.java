package dev.starling.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** How the commands show vehicles in trouble. The base is a stand-in. */
class FleetCommandsTest {
  private static final Map<String, String> BASE =
      Map.of(
          "node",
          """
          {"name":"base@h","kind":"starling","startedAt":0,"uptimeMs":3600000,
           "outbox":{"absent":[{"node":"dead@f","pending":3}]},
           "problems":[{"since":0,"kind":"peer","subject":"c@f [outbox-blocked]","text":"ab-1 blocks"}]}
          """,
          "nodes",
          """
          [{"node":"a@f","status":"healthy","loss":0,"lastSeenMs":0},
           {"node":"b@f","status":"down","loss":0,"lastSeenMs":0},
           {"node":"c@f","status":"healthy","loss":0,"lastSeenMs":0,"pending":2,"moreProblems":4,
            "problems":[{"subject":"/data","text":"full"}]}]
          """,
          "outbox",
          """
          [{"id":"ab-1","to":"c@f","bytes":1,"acceptedAt":0,"lifetimeMs":1000,"outcome":"pending",
            "mayHaveArrived":true,"blocked":"it throws"}]
          """,
          "overlay",
          "{\"entities\":{\"dead\":{\"position\":[1,2]}}}",
          "entries",
          "{\"entries\":[{\"id\":\"dead\",\"writtenAt\":0}]}");

  @Test
  void listsOnlyNodesInTroubleAndThoseWithProblemsFirst() throws IOException {
    assertEquals(
        """
        NODE    STATUS   PENDING  PROBLEM
        c@f     healthy  2        c@f [outbox-blocked]: ab-1 blocks
        c@f     healthy  2        /data: full
        c@f     healthy  2        4 more; see its log
        b@f     down     0        -
        dead@f  absent   3        -
        """,
        run(BASE, "nodes --problems").out());
    assertTrue(run(BASE, "nodes").err().contains("--problems"));
  }

  @Test
  void saysWhoseProblemsItCannotList() throws IOException {
    String others =
        """
        [{"node":"truck@f","kind":"starling","leaf":true,"status":"healthy"},
         {"node":"shell@h","kind":"beam","status":"healthy"}%s]
        """;
    String base = ",{\"node\":\"base@i\",\"kind\":\"starling\",\"status\":\"healthy\"}";
    Map<String, String> answers = new HashMap<>(BASE);
    answers.put("node", "{\"kind\":\"starling\",\"outbox\":{\"absent\":[]}}");
    answers.put("nodes", others.formatted(""));
    assertEquals("", run(answers, "nodes --problems").err());

    answers.put("nodes", others.formatted(base));
    Run run = run(answers, "nodes --problems");
    assertEquals("no other node is in trouble\n", run.out());
    assertTrue(run.err().matches("only leaves .* base@i.*--url.*\\R"), run.err());
    assertEquals("", run(answers, "nodes --problems --json").err());

    answers.put("node", Objects.requireNonNull(BASE.get("node")));
    String beside = run(answers, "nodes --problems").err();
    assertTrue(beside.contains("only leaves") && beside.contains("ab-1 blocks"), beside);
  }

  @Test
  void saysHowToCancelAMessageThatBlocks() throws IOException {
    assertEquals(
        "ab-1 blocks the later messages for c@f: it throws; to skip it: starling outbox cancel ab-1\n",
        run(BASE, "outbox list").err());
  }

  @Test
  void topKnowsThatAPositionIsOld() throws IOException {
    Run top = run(BASE, "top --once");
    assertTrue(top.out().contains("offline"), top.toString());
  }

  private static Run run(Map<String, String> answers, String line) throws IOException {
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/api/v1/",
        exchange -> {
          try (exchange) {
            String name = exchange.getRequestURI().getPath().substring("/api/v1/".length());
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.getResponseHeaders().set("Starling-Api", "1");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(answers.getOrDefault(name, "{}").getBytes(UTF_8));
          }
        });
    node.start();
    try {
      return Run.of((line + " --url http://127.0.0.1:" + node.getAddress().getPort()).split(" "));
    } finally {
      node.stop(0);
    }
  }
}

package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.server.SwarmServer;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** What commands print about the answers of other servers, and about text of other programs. */
class ForeignTextTest {
  private static final String CONTROLS = "\u001b\u007f\u009b\u061c\u200f\u2028\u202e\u2066";

  private static Run run(String url, String command) {
    return Run.with(Map.of("STARLING_URL", url), command.split(" ", -1));
  }

  private static FixedResponseServer server(String status, String type, String body)
      throws Exception {
    return new FixedResponseServer(
        "HTTP/1.1 %s\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(status, type, body.length(), body));
  }

  @Test
  void noCommandTakesAnotherServerForANode(@TempDir Path folder) throws Exception {
    Path backup = Files.writeString(folder.resolve("backup"), "{}");
    try (FixedResponseServer empty = server("200 OK", "application/json", "[]");
        FixedResponseServer spring =
            server("404 Not Found", "application/problem+json", "{\"detail\":\"No resource.\"}");
        FixedResponseServer proxy = server("409 Conflict", "text/html", "<html>")) {
      for (String command :
          List.of(
              "nodes --json",
              "events",
              "top --once",
              "voters",
              "locks",
              "lock job -- true",
              "map put m k 1",
              "set get a/b",
              "map clear m --yes",
              "inspect",
              "restore --only=maps/m/* " + backup,
              "backup " + backup,
              "restore " + backup)) {
        for (FixedResponseServer other : List.of(empty, spring, proxy)) {
          Run run = run(other.url(), command);

          assertEquals("1 ", run.exitCode() + " " + run.out(), command + ": " + run.err());
          String expected = other == proxy ? "a proxy or another server" : "not a Starling node";
          assertTrue(run.err().contains(expected), command + ": " + run.err());
        }
      }
    }
  }

  @Test
  void noControlReachesTheTerminal() throws Exception {
    try (Swarm swarm =
            Swarm.builder().name("text@127.0.0.1").cookie("x").epmd(EpmdMode.NONE).start();
        SwarmServer server = SwarmServer.builder(swarm).http("127.0.0.1:0").start()) {
      String url = server.url().toString();
      String json = JsonMapper.shared().writeValueAsString(CONTROLS);
      for (String command :
          List.of(
              "map put m\u202e " + CONTROLS + " " + json,
              "map put m\u202e z 1",
              "entity put " + CONTROLS + " {\"label\":" + json + ",\"position\":[1,2]}")) {
        assertEquals(new Run(0, "", ""), run(url, command));
      }
      for (String command :
          List.of(
              "map ls",
              "map get m\u202e --limit=1",
              "map get m\u202e --json",
              "map get m " + CONTROLS,
              "overlay",
              "overlay --json",
              "top --once",
              CONTROLS)) {
        Run run = run(url, command);
        String all = run.out() + run.err();

        assertTrue(command.startsWith("top") || all.contains("\\u202e"), command + ": " + all);
        assertTrue(all.chars().noneMatch(c -> CONTROLS.indexOf(c) >= 0), command + ": " + all);
      }
      String value = run(url, "map get m\u202e " + CONTROLS).out();
      assertEquals(CONTROLS, JsonMapper.shared().readTree(value).asString());
    }
  }
}

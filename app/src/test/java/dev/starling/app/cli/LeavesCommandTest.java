package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
class LeavesCommandTest {
  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

  private final int epmdPort = Ports.free();

  private SwarmServer start(String name, UnaryOperator<SwarmBuilder> settings) {
    SwarmBuilder node = Swarm.builder().name(name + "@127.0.0.1").cookie("c").epmdPort(epmdPort);
    return SwarmServer.builder(settings.apply(node)::start).http("127.0.0.1:0").start();
  }

  private static Run leaves(SwarmServer node, String options) {
    return Run.of(("leaves --url " + node.url() + " " + options).split(" "));
  }

  private static JsonNode json(SwarmServer node, String options) {
    return new JsonMapper().readTree(leaves(node, "--json " + options).out());
  }

  private static List<String> names(SwarmServer node, String options) {
    return json(node, options).findValuesAsString("node");
  }

  private static void park(SwarmServer base, String name, int silentDays, int leftDays) {
    park(base, name, silentDays, leftDays, Map.of());
  }

  private static void park(
      SwarmServer base, String name, int silentDays, int leftDays, Map<String, Object> chain) {
    long now = System.currentTimeMillis();
    Map<String, Object> entry = new HashMap<>();
    entry.putAll(Map.of("lastContactAt", now - silentDays * DAY_MILLIS, "connectedAt", 1));
    entry.putAll(Map.of("base", "b@h", "version", "1", "problems", List.of("disk", "clock")));
    entry.putAll(Map.of("tags", Map.of("note", "a\u001b[2J\nb"), "moreTags", 2, "later", true));
    long end = now + leftDays * DAY_MILLIS;
    Map<String, Object> certificate = new HashMap<>(chain);
    certificate.putAll(
        Map.of("name", name, "issuer", "CN=ca", "serial", "1", "issuedAt", 0, "expiresAt", end));
    entry.put("certificate", certificate);
    put(base, name, Value.from(entry));
  }

  private static void put(SwarmServer base, String key, Value value) {
    base.swarm()
        .map("vehicles", String.class, Value.class)
        .put(key, value)
        .toCompletableFuture()
        .join();
  }

  @Test
  void selectsBySilenceAndExpiryAndSaysWhoIsConnected() throws Exception {
    try (SwarmServer base = start("base", it -> it.register("vehicles"));
        SwarmServer truck = start("truck", it -> it.register("vehicles").leaf(true))) {
      assertEquals("no leaf is registered yet\n", leaves(base, "").out());
      park(base, "old@f", 10, 100);
      park(base, "due@f", 2, 59);
      park(base, "late@f", 400, -30);
      put(base, "foreign", Value.of(1));
      truck.swarm().connect("base@127.0.0.1").toCompletableFuture().join();
      Await.until("the truck is registered", () -> names(base, "").size() == 4);

      assertEquals(List.of("late@f", "old@f", "due@f", "truck@127.0.0.1"), names(base, ""));
      assertEquals(List.of("late@f", "old@f", "due@f"), names(base, "--silent-for 1ms"));
      assertEquals(List.of("late@f", "old@f"), names(base, "--silent-for 3d"));
      assertEquals(List.of("late@f", "due@f"), names(base, "--expires-within 60d"));
      assertEquals(List.of("late@f"), names(base, "--silent-for 3d --expires-within 60d"));
      assertEquals("no leaf matches, of 4\n", leaves(base, "--silent-for 999d").out());
      assertTrue(json(base, "").get(0).get("later").asBoolean());

      List<String> table = leaves(base, "").out().lines().toList();
      assertEquals(5, table.size());
      assertTrue(table.get(1).matches("late@f +absent .* disk,clock +note=a.*b \\(2 more\\)"));
      assertFalse(table.get(1).contains("\u001b"));
      assertTrue(table.get(4).matches("truck@127.0.0.1 +connected .*"), table.get(4));
      assertTrue(leaves(truck, "").err().contains("the node is a leaf"));
    }
  }

  @Test
  void showsASuspensionAndTheEndOfAChain() {
    Rights rights = Rights.ALL.refuse("out@f");
    try (SwarmServer base = start("base", it -> it.register("vehicles").rights(rights))) {
      park(base, "out@f", 2, 300);
      park(base, "due@f", 1, 300, Map.of("chainIssuedAt", 0, "chainExpiresAt", DAY_MILLIS));

      assertEquals(List.of("due@f"), names(base, "--expires-within 60d"));
      List<String> table = leaves(base, "").out().lines().toList();
      assertTrue(table.get(1).matches("out@f +suspended .*"), table.get(1));
      assertTrue(table.get(2).matches("due@f +absent .* 1970-01-02T00:00:00Z .*"), table.get(2));
    }
  }

  @Test
  void namesTheSettingIfThereIsNoRegister() {
    try (SwarmServer base = start("base", SwarmBuilder::strict)) {
      Run refused = leaves(base, "--json");
      assertEquals(1, refused.exitCode());
      assertTrue(refused.err().contains("--register"), refused.err());
      assertFalse(base.swarm().gauges().containsKey("leaf_certificates_due"));
    }
  }
}

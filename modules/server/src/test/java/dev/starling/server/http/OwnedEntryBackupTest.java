package dev.starling.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.testkit.support.Await;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** A backup names the owner of an entry, and no restore writes such an entry. */
@Tag("slow")
class OwnedEntryBackupTest {
  private static final List<String> MODES =
      List.of(
          "fill",
          "overwrite",
          "merge",
          "values",
          "fill_only&only=maps/m/*",
          "overwrite_only&only=maps/m/*");

  static List<String> modes() {
    return MODES;
  }

  @ParameterizedTest
  @MethodSource("modes")
  void theFixtureIsRestoredWithoutItsOwnedEntries(String mode) throws Exception {
    try (ServedNode node =
            new ServedNode(it -> it.name("new@127.0.0.1").discoveryGrace(Duration.ofMillis(100)));
        InputStream in =
            Api.class.getResourceAsStream("/dev/starling/server/backup/format-3.ndjson")) {
      assertEquals(
          "{\"restored\":1,\"present\":0,\"leftOut\":2,\"refused\":0}",
          restore(node, mode, new String(in.readAllBytes(), UTF_8)).toString());
      assertEquals("{\"kept\":3}", node.get("maps/m").toString());
    }
  }

  @Test
  void aRestoreNeitherEndsNorRevivesAnOwnedEntry() throws Exception {
    try (ServedNode node = new ServedNode(it -> it.discoveryGrace(Duration.ofMillis(100)))) {
      JsonNode lease = node.call(201, "POST locks/worker?wait=1m&ttl=1h", "");
      String id = lease.get("lease").asString();
      node.call(204, "PUT maps/m/owned", "0");
      String earlier = node.start("GET backup", "").join().body();
      assertTrue(earlier.startsWith("{\"backup\":2,"), earlier);
      node.call(204, "PUT maps/m/owned?ownedBy=" + id, "1");
      node.call(204, "PUT maps/m/expiring?ttl=3650d&ownedBy=" + id, "2");
      node.call(204, "PUT maps/m/kept", "3");
      String backup = node.start("GET backup", "").join().body();
      assertTrue(backup.startsWith("{\"backup\":3,"), backup);
      String owner = "\"owner\":{\"lock\":\"worker\",\"token\":" + lease.get("token") + "}";
      assertTrue(backup.contains("\"key\":\"owned\",\"value\":1," + owner), backup);

      JsonNode before = node.get("maps/m?owners=true");
      for (String mode : MODES) {
        assertEquals(3, restore(node, mode, backup).get("present").asInt(), mode);
        assertEquals(
            mode.startsWith("overwrite") ? 1 : 0,
            restore(node, mode, earlier).get("refused").asInt(),
            mode);
        assertEquals(before, node.get("maps/m?owners=true&latest=true"), mode);
      }
      node.call(204, "DELETE locks/worker/" + id, "");
      Await.until("they go", () -> node.get("maps/m").size() == 1);
      for (String mode : MODES) {
        assertEquals(2, restore(node, mode, backup).get("leftOut").asInt(), mode);
        assertEquals("{\"kept\":3}", node.get("maps/m").toString(), mode);
      }
    }
  }

  private static JsonNode restore(ServedNode node, String mode, String backup) {
    String answer = node.start("POST restore?mode=" + mode, backup).join().body();
    return Api.MAPPER.readTree(answer.lines().toList().getLast()).required("values");
  }
}

package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.HybridClock;
import dev.starling.swarm.SharedMap;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The modes of a restore that take only some keys. */
@Tag("slow")
class RestoreOnlyTest {
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final String FILL = "POST restore?mode=fill_only&only=maps/prices/*";
  private static final String OVERWRITE = "POST restore?mode=overwrite_only&only=maps/prices/*";

  private final long now = System.currentTimeMillis();
  private int changes;

  /** Returns the line of a price that was written some hours ago; 0 hours to live is for ever. */
  private String price(String key, String value, int hoursAgo, int hoursToLive) {
    return "{\"kind\":\"map\",\"name\":\"prices\",\"key\":\"%s\",\"value\":%s,\"ttlMs\":%d,\"by\":[0,%d,%d]}"
        .formatted(
            key, value, hoursToLive * HOUR, ++changes, HybridClock.stamp(now - hoursAgo * HOUR, 0));
  }

  /** Returns a backup in format 2 that is an hour old. */
  private String backup(String... entries) {
    String lines =
        "{\"backup\":2,\"at\":%d}\n{\"writer\":\"old@host\",\"incarnation\":1,\"changes\":%d}\n%s\n"
            .formatted(now - HOUR, changes, String.join("\n", entries));
    CRC32C checksum = new CRC32C();
    checksum.update(lines.replace("\n", "").getBytes(StandardCharsets.UTF_8));
    long visible = List.of(entries).stream().filter(line -> !line.contains("hidden")).count();
    return lines + "{\"entries\":%d,\"checksum\":%d}\n".formatted(visible, checksum.getValue());
  }

  private static JsonNode restore(ServedNode node, String call, String backup) {
    HttpResponse<String> answer = node.start(call, backup).join();
    assertEquals(200, answer.statusCode(), answer.body());
    return Api.MAPPER.readTree(answer.body().lines().reduce((a, b) -> b).orElseThrow());
  }

  /** Returns how many values were restored, present, left out and refused. */
  private static List<Integer> counts(JsonNode result) {
    return List.of("restored", "present", "leftOut", "refused").stream()
        .map(field -> result.path("values").path(field).asInt())
        .toList();
  }

  private static SharedMap<String, Value> prices(ServedNode node) {
    return node.swarm.map("prices", String.class, Value.class);
  }

  private static long hoursToLive(ServedNode node, String key) {
    var store = node.swarm.overlay().snapshot().store();
    Value.Dictionary stored =
        store.get(new SharedKey(SharedKind.MAP, "prices", key).toOverlayKey());
    return Math.round((double) SharedEntry.ttlMillis(Objects.requireNonNull(stored)) / HOUR);
  }

  @Test
  void anEntryGetsTheRestOfItsLifeAndEqualValuesAreNotWrittenAgain() {
    String backup =
        backup(
            price("lives", "1", 3, 10),
            price("ended", "1", 3, 2),
            price("ahead", "1", -5, 2),
            price("stays", "1", 3, 0));
    try (ServedNode node = new ServedNode(it -> it)) {
      assertEquals(List.of(3, 0, 1, 0), counts(restore(node, FILL, backup)));
      assertEquals(Set.of("lives", "ahead", "stays"), prices(node).entries().keySet());
      assertEquals(7, hoursToLive(node, "lives"));
      assertEquals(2, hoursToLive(node, "ahead"));

      var before = node.swarm.overlay().snapshot().store().vector();
      assertEquals(List.of(0, 3, 1, 0), counts(restore(node, OVERWRITE, backup)));
      assertEquals(before, node.swarm.overlay().snapshot().store().vector());

      node.call(204, "PUT maps/prices/stays?ttl=1h", "1");
      node.call(204, "PUT maps/prices/ended", "2");
      assertEquals(List.of(1, 2, 1, 0), counts(restore(node, OVERWRITE, backup)));
      assertEquals(0, hoursToLive(node, "stays"));
      assertEquals(Value.of(2), prices(node).entries().get("ended"));

      restore(node, "POST restore?mode=overwrite", backup);
      assertEquals(Value.of(1), prices(node).entries().get("ended"), "as a whole restore does");
    }
  }

  @Test
  void inFormatOneALifeCountsFromTheBackup() {
    String entries = price("lives", "1", 0, 5).replaceFirst(",\"by.*", "}\n{\"entries\":1}");
    try (ServedNode node = new ServedNode(it -> it)) {
      restore(node, FILL, "{\"backup\":1,\"at\":" + (now - 2 * HOUR) + "}\n" + entries);
      assertEquals(3, hoursToLive(node, "lives"));
      node.call(204, "DELETE maps/prices/lives", "");
      restore(node, FILL, "{\"backup\":1}\n" + entries);
      assertEquals(5, hoursToLive(node, "lives"));
    }
  }

  @Test
  void keepsTuplesAndAtomsAndTakesNoWriteThatHadLost() {
    String backup =
        backup(
            price("a", "0", 2, 0).replace("]}", "],\"hidden\":true}"),
            price("a", "{\"$tuple\":[{\"$atom\":\"ok\"},1]}", 1, 0));
    try (ServedNode node = new ServedNode(it -> it)) {
      JsonNode result = restore(node, FILL + "&only=sets/none/*", backup);
      assertEquals(List.of(1, 0, 0, 0), counts(result));
      assertEquals("[\"sets/none/*\"]", result.path("unmatched").toString());
      assertEquals(Map.of("a", Value.tuple(Value.atom("ok"), Value.of(1))), prices(node).entries());
    }
  }

  @Test
  void theModeAndTheParameterNeedEachOther() {
    String backup = backup(price("a", "1", 1, 0));
    try (ServedNode node = new ServedNode(it -> it)) {
      for (String query :
          List.of("only=maps/prices/*", "mode=overwrite&only=maps/*/*", "mode=fill_only")) {
        node.assertRefused(422, "fill_only and overwrite_only", "POST restore?" + query, backup);
      }
      node.assertRefused(422, "maps/NAME/KEY", FILL + "&only=", backup);
      node.assertRefused(422, "matches maps/prices/*x", FILL + "x", backup);
      node.callWith(Api.READ_TOKEN, 403, FILL, backup);
      assertEquals(Map.of(), prices(node).entries());
    }
  }

  @Test
  void onlyTheSelectedValuesMustFitIntoTheMemory() {
    String large = "\"" + "x".repeat(50_000) + "\"";
    String backup =
        backup(
            IntStream.range(0, 60)
                .mapToObj(i -> price("k" + i, large, 1, 0))
                .toArray(String[]::new));
    try (ServedNode node = new ServedNode(it -> it.storeMemory(1 << 20))) {
      node.assertRefused(507, "nothing was restored", FILL, backup);
      assertEquals(Map.of(), prices(node).entries());
      assertEquals(List.of(11, 0, 0, 0), counts(restore(node, FILL.replace("*", "k1*"), backup)));

      JsonNode result = restore(node, FILL.replace("*", "k2*"), backup);
      assertEquals(List.of(9, 0, 0, 2), counts(result));
      assertTrue(result.path("reasons").toString().contains("store-memory"), result::toString);
    }
  }

  @Test
  @Tag("full")
  void aNodeThatWaitsForItsSwarmCannotTellWhatIsMissing() {
    String backup = backup(price("a", "1", 1, 0));
    try (ServedNode node = new ServedNode(it -> it.joinOnly(true))) {
      node.assertRefused(409, "which keys are missing", FILL, backup);
      assertEquals(Map.of(), prices(node).entries());
    }
  }
}

package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.server.internal.BackupReader;
import dev.starling.server.internal.SavedValues;
import dev.starling.swarm.SharedMap;
import java.io.ByteArrayInputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The entries with which leaders order atomic calls are no data of a program. */
@Tag("slow")
class HiddenEntriesTest {
  private static ServedNode start(String name) {
    return new ServedNode(
        it -> it.name(name + "@127.0.0.1").discoveryGrace(Duration.ofMillis(100)));
  }

  private static List<OverlayKey> hidden(ServedNode node) {
    List<OverlayKey> keys = new ArrayList<>();
    node.swarm.overlay().snapshot().store().forEachKey(keys::add);
    return keys.stream().filter(AtomicEntries::includes).toList();
  }

  private static SharedMap<String, Integer> stock(ServedNode node) {
    return node.swarm.map("stock", String.class, Integer.class);
  }

  private static void update(ServedNode node) {
    assertEquals(1, stock(node).update("bolts", old -> 1));
    assertFalse(hidden(node).isEmpty());
  }

  private static String text(ServedNode node, String call, String body) {
    HttpResponse<String> answer = node.start(call, body).join();
    assertEquals(200, answer.statusCode(), answer.body());
    return answer.body();
  }

  @Test
  void noListCountOrMetricHasThem() {
    try (ServedNode node = start("new")) {
      update(node);
      assertEquals(1, node.swarm.overlay().snapshot().size());
      assertEquals(0, node.swarm.overlay().snapshot().annotations().size());
      assertEquals(1, node.get("entries").get("entries").size());
      assertEquals("[\"stock\"]", node.get("maps").toString());
      assertEquals(0, node.get("overlay").get("annotations").size());
      double entries =
          text(node, "GET /metrics", "")
              .lines()
              .filter(line -> line.startsWith("starling_overlay_keys{"))
              .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
              .sum();
      assertEquals(1, entries);
    }
  }

  @Test
  void noEventTellsOfThem() {
    try (ServedNode node = start("new");
        Stream<String> events =
            node.start(ServedNode.TOKEN, "GET events", "", HttpResponse.BodyHandlers.ofLines())
                .join()
                .body()) {
      update(node);
      node.call(204, "PUT maps/last/k", "1");
      List<String> changes =
          events
              .takeWhile(line -> !line.contains("\"last\""))
              .filter(line -> line.contains("\"value\""))
              .toList();
      assertEquals(1, changes.size(), changes.toString());
      assertTrue(changes.get(0).contains("bolts"), changes.toString());
    }
  }

  /** What an inventory or a restore of some keys gets of a backup. */
  private static final class Listed implements BackupReader.Content, SavedValues {
    final List<OverlayKey> keys = new ArrayList<>();

    @Override
    public void saved(OverlayKey key, Value.Dictionary value, long writtenMillis, boolean hidden) {
      keys.add(key);
    }
  }

  @Test
  void noInventoryOfABackupHasThem() throws Exception {
    try (ServedNode node = start("new")) {
      update(node);
      byte[] backup = text(node, "GET backup?format=2", "").getBytes(StandardCharsets.UTF_8);
      Listed listed = new Listed();
      new BackupReader(new ByteArrayInputStream(backup)).read(listed);
      assertEquals(1, listed.keys.size(), listed.keys.toString());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"fill", "merge", "overwrite", "values", "fill_only&only=maps/*/*"})
  void aRestoreBringsNoneBackAndRemovesNone(String mode) {
    String backup;
    try (ServedNode old = start("old")) {
      update(old);
      backup = text(old, "GET backup?format=2", "");
      List<OverlayKey> ofBallot = List.of(AtomicEntries.HEAD, AtomicEntries.TIP);
      assertTrue(hidden(old).containsAll(ofBallot));
      text(old, "POST restore?mode=" + mode, backup);
      assertTrue(hidden(old).containsAll(ofBallot));
    }
    try (ServedNode fresh = start("new")) {
      text(fresh, "POST restore?mode=" + mode, backup);
      assertEquals(List.of(), hidden(fresh));
      assertEquals(2, stock(fresh).update("bolts", old -> old.orElseThrow() + 1));
    }
  }
}

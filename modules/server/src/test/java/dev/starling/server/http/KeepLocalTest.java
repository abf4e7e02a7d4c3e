package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.SharedKind;
import dev.starling.core.value.SharedKey;
import dev.starling.testkit.support.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The parameter keepLocal on real nodes. */
@Tag("slow")
class KeepLocalTest {
  private static final String PUT = "PUT maps/m/k?keepLocal=true";

  @Test
  void writesOnlyAMissingKeyAndNeedsNoLeader(@TempDir Path data) throws Exception {
    try (var node = new ServedNode(it -> it.quorum(Quorum.majorityOf(3)).dataDirectory(data))) {
      for (int round = 0; round < 2; round++) {
        node.call(204, PUT + "&ttl=1h", "1");
        node.call(412, PUT, "2");
        assertEquals(1, node.get("maps/m/k").asInt());
        node.call(204, "PUT maps/m/k?keepLocal=false", "3");
        node.call(204, "DELETE maps/m/k", "");
      }
      node.call(204, PUT + "&ttlMs=1", "1");
      Await.until("it expires", () -> node.get("maps/m").isEmpty());
    }
  }

  @Test
  void leavesTheLastTenthOfTheStoreToOtherMaps() {
    try (var node = new ServedNode(it -> it.storeMemory(1 << 20))) {
      String value = '"' + "x".repeat(10_000) + '"';
      int status = 204;
      for (int i = 0; i < 200 && status == 204; i++) {
        status = node.start("PUT maps/m/" + i + "?keepLocal=true", value).join().statusCode();
      }
      assertEquals(507, status);
      node.call(204, "PUT maps/flags/stop", value);
    }
  }

  @Test
  void theIdOfAnAnnotationReachesNoMapWithOrWithoutIt() {
    try (var node = new ServedNode(it -> it)) {
      node.call(204, "PUT maps/m/real", "1");
      String path = " overlay/annotations/%1Fmm%1F";
      node.assertRefused(422, "U+001F", "PUT" + path + "forged", "{\"value\":2}");
      node.assertRefused(422, "U+001F", "PUT" + path + "forged?keepLocal=true", "{\"value\":2}");
      node.assertRefused(422, "U+001F", "DELETE" + path + "real", "");
      assertEquals("{\"real\":1}", node.get("maps/m").toString());
    }
  }

  @Test
  void refusesWhatItCannotDo() {
    try (var node = new ServedNode(it -> it)) {
      node.assertRefused(422, "keepLocal", PUT + "&ack=all", "1");
      node.assertRefused(422, "keepLocal", "PUT maps/m/k?keepLocal=perhaps", "1");
      String lease = node.call(201, "POST locks/a?wait=1m&ttl=1h", "").get("lease").asString();
      node.assertRefused(422, "keepLocal", PUT + "&lease=" + lease, "1");
      node.assertRefused(422, "1 ms", PUT + "&ttlMs=0", "1");
      node.call(422, "PUT sets/s/" + "k".repeat(2_000) + "?keepLocal=true", "");
      node.call(422, "PUT overlay/entities/" + "k".repeat(2_000) + "?keepLocal=true", "{}");
      node.assertRefused(422, "\"id\"", "POST overlay/waypoints?keepLocal=true", "{}");
      assertEquals(0, node.get("maps").size() + node.get("overlay").get("waypoints").size());
    }
  }

  @Test
  @Tag("full")
  void anEntryThatHasExpiredDuringAStopIsMissing(@TempDir Path data) throws Exception {
    List<String> calls = List.of(PUT, "PUT sets/s/k?keepLocal=true");
    try (var node = new ServedNode(it -> it.dataDirectory(data))) {
      calls.forEach(call -> node.call(204, call + "&ttl=2s", "1"));
    }
    long end = System.currentTimeMillis() + 2_000;
    Await.until("their time is over", () -> System.currentTimeMillis() > end);
    try (var node = new ServedNode(it -> it.dataDirectory(data))) {
      var key = new SharedKey(SharedKind.MAP, "m", "k").toOverlayKey();
      assertNotNull(node.swarm.overlay().snapshot().store().get(key), "it is only hidden");
      calls.forEach(call -> node.call(204, call, "2"));
      calls.forEach(call -> node.call(412, call, "3"));
      assertEquals(2, node.get("maps/m/k").asInt());
    }
  }
}

package dev.starling.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.crdt.HybridClock;
import dev.starling.server.SwarmServer;
import dev.starling.server.backup.Restore.Counts;
import dev.starling.server.backup.Restore.Mode;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.RawStore;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Proxy;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A program changes a key after a restore has looked at it, and before the restore writes. */
@Tag("slow")
class WritesDuringRestoreTest {
  private final List<Swarm> nodes = new ArrayList<>();

  /** What the program does just before the next call of the store whose name begins like this. */
  private final Map<String, Runnable> before = new ConcurrentHashMap<>();

  @AfterEach
  void stop() {
    nodes.forEach(Swarm::close);
  }

  private Swarm node(String name, boolean isBase) {
    SwarmBuilder builder =
        Swarm.builder().name(name + "@127.0.0.1").cookie("x").epmd(EpmdMode.NONE);
    if (isBase) {
      builder.rights(Rights.parse("b@* all\ntruck@* restricted read:maps/m/*\nunlisted refuse"));
    }
    Swarm node = builder.start();
    nodes.add(node);
    return node;
  }

  private static SharedMap<String, String> map(Swarm node) {
    return node.map("m", String.class, String.class);
  }

  private static void done(CompletionStage<?> write) {
    write.toCompletableFuture().join();
  }

  private static String backup(Swarm node) throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BackupWriter.write(node, out, true);
    return out.toString(UTF_8);
  }

  /** Wraps a node, its overlay or its store. */
  private Object watched(Object target) {
    return Proxy.newProxyInstance(
        getClass().getClassLoader(),
        target.getClass().getInterfaces(),
        (proxy, method, arguments) -> {
          for (String name : List.copyOf(before.keySet())) {
            if (target instanceof RawStore && method.getName().startsWith(name)) {
              before.remove(name).run();
            }
          }
          Object result = method.invoke(target, arguments);
          return result instanceof Overlay || result instanceof RawStore ? watched(result) : result;
        });
  }

  private Counts restore(Swarm node, String backup, Mode mode) throws Exception {
    Counts counts =
        Restore.read((Swarm) watched(node), new ByteArrayInputStream(backup.getBytes(UTF_8)))
            .apply(mode, (done, total) -> {})
            .values();
    assertEquals(Map.of(), before, "the program has had its turn");
    return counts;
  }

  @ParameterizedTest
  @CsvSource({"FILL, newer, 1", "VALUES, newer, 1", "OVERWRITE, saved, 0"})
  void aMissingKeyThatIsWrittenMeanwhile(Mode mode, String wanted, int kept) throws Exception {
    Swarm a = node("a", false);
    List.of("k", "other").forEach(key -> done(map(a).put(key, "saved")));
    String backup = backup(a);
    for (int round = 0; round < 2; round++) {
      List.of("k", "other").forEach(key -> done(map(a).remove(key)));
      before.put("put", () -> done(map(a).put("k", "newer")));
      assertEquals(new Counts(2 - kept, kept, 0, 0), restore(a, backup, mode));
      assertEquals(Map.of("k", wanted, "other", "saved"), map(a).entries());
    }
  }

  @ParameterizedTest
  @CsvSource({"fill_only, newer, 1", "overwrite_only, saved, 0"})
  void aSelectedKeyThatIsWrittenMeanwhile(String mode, String wanted, int kept) throws Exception {
    Swarm a = node("a", false);
    done(map(a).put("k", "saved"));
    String backup = backup(a);
    try (SwarmServer server = SwarmServer.builder((Swarm) watched(a)).http("127.0.0.1:0").start()) {
      HttpRequest request =
          HttpRequest.newBuilder(server.url().resolve("/api/v1/restore?only=maps/m/*&mode=" + mode))
              .POST(HttpRequest.BodyPublishers.ofString(backup))
              .build();
      HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
      for (int round = 0; round < 2; round++) {
        done(map(a).remove("k"));
        before.put("put", () -> done(map(a).put("k", "newer")));
        String result = client.send(request, HttpResponse.BodyHandlers.ofString()).body();
        assertNull(before.get("put"), result);
        assertEquals(Map.of("k", wanted), map(a).entries());
        String counts = "\"values\":{\"restored\":%d,\"present\":%d,".formatted(1 - kept, kept);
        assertTrue(result.contains(counts), result);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"FILL, false", "MERGE, false", "FILL, true", "MERGE, true"})
  void anEntryWhoseLifeBeginsAgainYieldsToANewerWrite(Mode mode, boolean isBase) throws Exception {
    Swarm a = node("a", false);
    Swarm b = node("b", isBase);
    for (String key : List.of("first", "second")) {
      done(map(a).put(key, "saved", Duration.ofHours(1)));
      before.put("put", () -> done(map(b).put(key, "newer")));
      assertEquals(new Counts(0, map(a).size(), 0, 0), restore(b, backup(a), mode));
      assertEquals("newer", map(b).entries().get(key));
    }
  }

  @Test
  void keepRemovalsAlsoKeepsOneThatHappensMeanwhile() throws Exception {
    Swarm a = node("a", false);
    Swarm b = node("b", false);
    for (String key : List.of("first", "second")) {
      done(map(a).put(key, "saved", Duration.ofHours(1)));
      before.put("put", () -> done(map(b).remove(key)));
      assertEquals(0, restore(b, backup(a), Mode.MERGE).restored());
      assertEquals(Map.of(), map(b).entries());
    }
  }

  /** The saved value wins the merge by its later timestamp, so the own one is written again. */
  @ParameterizedTest
  @EnumSource(names = {"FILL", "MERGE"})
  void anOwnValueThatIsWrittenAgainYieldsToANewerWrite(Mode mode) throws Exception {
    Swarm a = node("a", false);
    Swarm b = node("b", false);
    for (String key : List.of("first", "second")) {
      done(map(b).put(key, "older"));
      String backup = laterBackup(a, key);
      before.put("put", () -> done(map(b).put(key, "newer")));
      assertEquals(0, restore(b, backup, mode).restored());
      assertEquals("newer", map(b).entries().get(key));
    }
  }

  /** Such a write has the lower timestamp if the clock of the saved node was ahead. */
  @ParameterizedTest
  @EnumSource(names = {"FILL", "MERGE"})
  void aWriteJustBeforeTheMergeStays(Mode mode) throws Exception {
    Swarm b = node("b", false);
    done(map(b).put("present", "older"));
    for (String key : List.of("present", "missing")) {
      long stamp = HybridClock.stamp(System.currentTimeMillis() + 3_600_000, 0);
      String lines =
          """
          {"backup":2,"node":"w@h"}
          {"writer":"%s@h","incarnation":1,"changes":1}
          {"kind":"map","name":"m","key":"%1$s","value":"saved","by":[0,1,%d]}
          """
              .formatted(key, stamp);
      CRC32C checksum = new CRC32C();
      checksum.update(lines.replace("\n", "").getBytes(UTF_8));
      String backup = lines + "{\"entries\":1,\"checksum\":" + checksum.getValue() + "}";
      before.put("merge", () -> done(map(b).put(key, "newer")));
      assertEquals(new Counts(0, 1, 0, 0), restore(b, backup, mode));
      assertEquals("newer", map(b).entries().get(key));
    }
  }

  private static String laterBackup(Swarm node, String key) throws Exception {
    long millis = System.currentTimeMillis();
    Await.until("the clock has moved on", () -> System.currentTimeMillis() > millis + 1);
    done(map(node).put(key, "saved"));
    return backup(node);
  }
}

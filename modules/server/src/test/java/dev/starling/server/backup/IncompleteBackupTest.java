package dev.starling.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Rights;
import dev.starling.server.internal.BackupReader;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which nodes refuse a backup, and which look similar but must not. */
@Tag("full")
class IncompleteBackupTest {
  private static final String A = "base@a";
  private static final String B = "base@b";
  private static final String C = "base@c";
  private static final String TRUCK = "truck1@fleet";
  private static final Path DATA = Path.of("data");
  private static final Rights FLEET =
      Rights.parse("base@* all\ntruck*@fleet restricted write:maps/jobs/*\nunlisted refuse");

  private final VirtualSwarm swarm = new VirtualSwarm(1, false, Quorum.ONE);

  private void start(String node, UnaryOperator<SwarmBuilder> settings) {
    swarm.add(node);
    swarm.configure(
        node,
        it -> {
          var unused =
              settings.apply(it.discovery("epmd", Map.of("hosts", String.join(",", A, B, C))));
        });
    swarm.start(node);
  }

  private void put(String node, String key) {
    swarm
        .node(node)
        .map("jobs", String.class, String.class)
        .put(key, "open")
        .toCompletableFuture()
        .join();
  }

  private String backup(String node) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BackupWriter.write(swarm.node(node), out);
    return out.toString(UTF_8);
  }

  private void assertRefuses(String node, String cause) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    String error =
        assertThrows(BackupException.class, () -> BackupWriter.write(swarm.node(node), out))
            .getMessage();
    assertTrue(error.contains(cause) && error.contains("--incomplete"), error);
    assertEquals(0, out.size());
    BackupWriter.write(swarm.node(node), out, true);
    assertEquals(node, new BackupReader(new ByteArrayInputStream(out.toByteArray())).node());
  }

  private static boolean reportsWait(Swarm node) {
    return node.problems().stream().anyMatch(each -> each.code().equals("history-awaited"));
  }

  @Test
  void aBaseRefusesWhileItAwaitsHistoryAndSavesRightAfterTheRestore() throws Exception {
    start(A, it -> it.rights(FLEET).dataDirectory(DATA));
    start(TRUCK, it -> it.rights(FLEET).dataDirectory(DATA).leaf(true));
    put(A, "order");
    swarm.advance(ofSeconds(40));
    String base = A;
    for (String next : new String[] {B, C}) {
      String saved = backup(base);
      swarm.kill(base);
      base = next;
      start(base, it -> it.rights(FLEET).dataDirectory(DATA));
      swarm.advance(ofMinutes(12));
      assertRefuses(base, "history");
      swarm.kill(TRUCK);
      for (int restart = 0; restart < 2; restart++) {
        swarm.kill(base);
        swarm.start(base);
        swarm.advance(ofSeconds(30));
        assertRefuses(base, "history");
      }
      swarm.start(TRUCK);
      swarm.advance(ofSeconds(40));
      Restore.read(swarm.node(base), new ByteArrayInputStream(saved.getBytes(UTF_8)))
          .apply(Restore.Mode.FILL, (done, total) -> {});
      assertTrue(reportsWait(swarm.node(base)), "the problem has not ended yet");
      assertTrue(backup(base).contains("order"));
      swarm.advance(ofSeconds(40));
    }
  }

  @Test
  void aPartnerWithTheHistoryEndsTheRefusalAlsoOnTheFirstDay() throws Exception {
    start(A, it -> it.rights(FLEET).dataDirectory(DATA));
    start(TRUCK, it -> it.rights(FLEET).dataDirectory(DATA).leaf(true));
    put(A, "order");
    swarm.advance(ofSeconds(40));
    for (String base : new String[] {B, C}) {
      swarm.nodes().stream().filter(node -> !node.equals(TRUCK)).forEach(swarm::kill);
      start(base, it -> it.rights(FLEET).dataDirectory(DATA));
      swarm.advance(ofMinutes(12));
      assertRefuses(base, "history");
      swarm.kill(TRUCK);
      swarm.kill(base);
      swarm.start(base, A);
      swarm.advance(ofSeconds(30));
      assertTrue(backup(base).contains("order"));
      swarm.start(TRUCK);
    }
  }

  @Test
  void anEmptyNodeRefusesUntilItHasMetItsSwarm() throws Exception {
    start(A, it -> it.dataDirectory(DATA));
    put(A, "order");
    swarm.advance(ofSeconds(20));
    start(B, it -> it.joinOnly(true));
    for (int round = 0; round < 2; round++) {
      swarm.kill(A);
      swarm.kill(B);
      swarm.start(B);
      put(B, "own");
      assertRefuses(B, "data of its swarm");
      swarm.start(A);
      swarm.advance(ofSeconds(30));
      assertTrue(backup(B).contains("order"));
    }
  }

  @Test
  void aNodeThatHasJustJoinedSavesTheDataOfItsSwarm() throws Exception {
    start(A, it -> it);
    put(A, "order");
    swarm.advance(ofSeconds(20));
    start(B, it -> it);
    assertTrue(backup(B).contains("order"));
    assertTrue(backup(A).contains("order"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"disk", "memory", "leaf", "fleet"})
  void aNewNodeThatFindsNobodySavesWhatItHas(String kind) throws Exception {
    start(
        A,
        it ->
            switch (kind) {
              case "disk" -> it.dataDirectory(DATA);
              case "leaf" -> it.leaf(true);
              case "fleet" -> it.rights(FLEET).dataDirectory(DATA);
              default -> it;
            });
    put(A, "order");
    assertEquals(!kind.equals("leaf"), swarm.node(A).readiness().isReady());
    assertTrue(backup(A).contains("order"));
  }

  @Test
  void aListenerOfANewNodeSavesEachChange() {
    start(A, it -> it);
    List<String> saved = new ArrayList<>();
    swarm
        .node(A)
        .map("jobs", String.class, String.class)
        .subscribe(change -> saved.add(assertDoesNotThrow(() -> backup(A))));
    Duration before = swarm.elapsed();
    put(A, "first");
    put(A, "second");

    assertEquals(before, swarm.elapsed());
    assertEquals(2, saved.size());
    assertTrue(saved.get(0).contains("first") && saved.get(1).contains("second"));
  }

  @Test
  void aTaskSavesAnotherNodeWithoutAdvancingTheTime() {
    start(A, it -> it.dataDirectory(DATA));
    swarm.advance(ofSeconds(20));
    start(B, it -> it.joinOnly(true));
    swarm.cut(A, B);
    List<Duration> took = new ArrayList<>();
    swarm
        .node(A)
        .singleton(
            "backups",
            term -> {
              for (int round = 0; round < 2; round++) {
                term.sleep(ofSeconds(1));
                Duration before = swarm.elapsed();
                backup(B);
                took.add(swarm.elapsed().minus(before));
              }
              term.sleep(ofMinutes(5));
            });
    swarm.advance(ofMinutes(1));

    assertEquals(List.of(Duration.ZERO, Duration.ZERO), took);
  }

  @Test
  void aListenerOfABaseSavesWhatARestoreBrings() throws Exception {
    start(A, it -> it.rights(FLEET).dataDirectory(DATA));
    start(TRUCK, it -> it.rights(FLEET).dataDirectory(DATA).leaf(true));
    put(A, "order");
    swarm.advance(ofSeconds(40));
    byte[] old = backup(A).getBytes(UTF_8);
    swarm.kill(A);
    start(B, it -> it.rights(FLEET).dataDirectory(DATA));
    swarm.advance(ofMinutes(12));
    List<String> saved = new ArrayList<>();
    swarm
        .node(B)
        .map("jobs", String.class, String.class)
        .subscribe(change -> saved.add(assertDoesNotThrow(() -> backup(B))));

    Restore.read(swarm.node(B), new ByteArrayInputStream(old))
        .apply(Restore.Mode.FILL, (done, total) -> {});

    assertEquals(1, saved.size());
    assertTrue(saved.get(0).contains("order"));
  }

  @Test
  void aNodeWithStoredDataSavesThemAtOnceAlsoWithoutItsPartners() throws Exception {
    start(A, it -> it);
    put(A, "order");
    start(B, it -> it.joinOnly(true).dataDirectory(DATA));
    swarm.advance(ofSeconds(30));
    swarm.kill(A);
    swarm.kill(B);
    swarm.start(B);
    Duration before = swarm.elapsed();
    assertTrue(backup(B).contains("order"));
    assertEquals(before, swarm.elapsed());
    assertFalse(swarm.node(B).readiness().isReady());
  }
}

package dev.starling.server.http.endpoint;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.server.backup.BackupWriter;
import dev.starling.server.internal.BackupGuard;
import dev.starling.server.internal.KeySelection;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restores one map on the base of a restricted leaf. */
@Tag("full")
class PartialRestoreTest {
  private static final String BASE = "base@a";
  private static final String SPARE = "base@b";
  private static final String TRUCK = "truck1@fleet";
  private static final Rights RIGHTS =
      Rights.parse("base@* all\ntruck*@fleet restricted write:maps/*/*\nunlisted refuse");

  private final VirtualSwarm swarm = new VirtualSwarm(1);
  private final ByteArrayOutputStream backup = new ByteArrayOutputStream();

  @BeforeEach
  void startAndSave() throws Exception {
    for (String node : List.of(BASE, SPARE, TRUCK)) {
      swarm.add(node);
      swarm.configure(
          node,
          it ->
              it.leaf(node.equals(TRUCK))
                  .rights(RIGHTS)
                  .dataDirectory(Path.of("data"))
                  .discovery("epmd", Map.of("hosts", BASE + "," + SPARE)));
    }
    swarm.start(BASE, TRUCK);
    swarm.advance(ofSeconds(40));
    put(BASE, "prices", "saved");
    put(BASE, "jobs", "open");
    swarm.advance(ofSeconds(40));
    BackupWriter.write(swarm.node(BASE), backup);
  }

  private SharedMap<String, String> map(String node, String name) {
    return swarm.node(node).map(name, String.class, String.class);
  }

  private void put(String node, String name, String value) {
    map(node, name).put("k", value).toCompletableFuture().join();
  }

  private PartialRestore readPrices(String node) throws Exception {
    return PartialRestore.read(
        swarm.node(node),
        new ByteArrayInputStream(backup.toByteArray()),
        new KeySelection(List.of("maps/prices/*")),
        /* overwrite= */ false);
  }

  @Test
  void aRestoredValueBeatsAnEarlierWriteOfAVehicleOutOfRange() throws Exception {
    map(TRUCK, "jobs").remove("k").toCompletableFuture().join();
    for (int round = 0; round < 2; round++) {
      swarm.advance(ofSeconds(40));
      swarm.cut(BASE, TRUCK);
      map(BASE, "prices").remove("k").toCompletableFuture().join();
      swarm.advance(ofSeconds(5));
      put(TRUCK, "prices", "of the truck");
      swarm.advance(ofSeconds(5));
      assertEquals(1, readPrices(BASE).apply((done, total) -> {}).values().restored());
      swarm.heal(BASE, TRUCK);
      swarm.advance(ofMinutes(2));
      for (String node : List.of(BASE, TRUCK)) {
        assertEquals(Map.of("k", "saved"), map(node, "prices").entries());
        assertEquals(Map.of(), map(node, "jobs").entries(), "a finished job stays finished");
      }
    }
  }

  @Test
  void aKeyThatIsWrittenDuringTheUploadStays() throws Exception {
    map(BASE, "prices").remove("k").toCompletableFuture().join();
    PartialRestore restore = readPrices(BASE);
    put(BASE, "prices", "newer");
    assertEquals(1, restore.apply((done, total) -> {}).values().present());
    assertEquals(Map.of("k", "newer"), map(BASE, "prices").entries());
  }

  @Test
  void anEmptyBaseGoesOnWaitingForItsHistory() throws Exception {
    swarm.kill(BASE);
    swarm.start(SPARE);
    swarm.advance(ofMinutes(12));
    assertFalse(BackupGuard.isLoading(swarm.node(SPARE), ofSeconds(1)));

    assertEquals(1, readPrices(SPARE).apply((done, total) -> {}).values().restored());
    swarm.advance(ofMinutes(2));

    assertTrue(
        swarm.node(SPARE).problems().stream().anyMatch(it -> it.code().equals("history-awaited")));
    assertEquals(Map.of("k", "open"), map(TRUCK, "jobs").entries());
  }
}

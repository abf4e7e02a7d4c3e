package dev.starling.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Rights;
import dev.starling.server.backup.Restore.Mode;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores the only base of a restricted leaf, which has gone on since the backup. */
@Tag("full")
class FleetRestoreTest {
  private static final List<String> BASES = List.of("base@a", "base@b", "base@c");
  private static final String TRUCK = "truck1@fleet";
  private static final Rights RIGHTS =
      Rights.parse("base@* all\ntruck*@fleet restricted write:maps/jobs/*\nunlisted refuse");

  private final VirtualSwarm swarm = new VirtualSwarm(1);

  private String base = BASES.get(0);

  @BeforeEach
  void start() {
    for (String node : Stream.concat(BASES.stream(), Stream.of(TRUCK)).toList()) {
      swarm.add(node);
      swarm.configure(
          node,
          it ->
              it.leaf(node.equals(TRUCK))
                  .rights(RIGHTS)
                  .dataDirectory(Path.of("data"))
                  .discovery("epmd", Map.of("hosts", String.join(",", BASES))));
    }
    swarm.start(base, TRUCK);
    settle();
  }

  private void settle() {
    swarm.advance(ofSeconds(40));
  }

  private SharedMap<String, String> jobs(String node) {
    return swarm.node(node).map("jobs", String.class, String.class);
  }

  private static void done(CompletionStage<?> write) {
    write.toCompletableFuture().join();
  }

  private void put(String node, String key, String value, boolean expires) {
    done(expires ? jobs(node).put(key, value, ofHours(1)) : jobs(node).put(key, value));
  }

  private String backup(int format, boolean expires) throws IOException {
    if (format == 2) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      BackupWriter.write(swarm.node(base), out);
      return out.toString(UTF_8);
    }
    long millis = swarm.node(TRUCK).incarnation() / 1_000 + swarm.elapsed().toMillis();
    StringBuilder text = new StringBuilder("{\"backup\":1,\"at\":" + millis + "}\n");
    jobs(base)
        .asMap()
        .forEach((key, value) ->
            text.append(
                "{\"kind\":\"map\",\"name\":\"jobs\",\"key\":\"%s\",\"value\":\"%s\"%s}\n"
                    .formatted(key, value, expires ? ",\"ttlMs\":3600000" : "")));
    return text + "{\"entries\":" + jobs(base).size() + "}\n";
  }

  private void restore(String backup, Mode mode) throws Exception {
    Restore.read(swarm.node(base), new ByteArrayInputStream(backup.getBytes(UTF_8)))
        .apply(mode, (done, total) -> {});
    settle();
  }

  /** Another machine replaces the base, and waits until the old one counts as gone. */
  private void startEmpty() {
    swarm.kill(base);
    base = BASES.get(BASES.indexOf(base) + 1);
    swarm.start(base);
    swarm.advance(ofMinutes(12));
  }

  private void assertJobs(Map<String, String> expected) {
    assertEquals(expected, Map.copyOf(jobs(base).asMap()));
    assertEquals(expected, Map.copyOf(jobs(TRUCK).asMap()));
  }

  @ParameterizedTest
  @CsvSource({
    "2, FILL, true",
    "2, MERGE, true",
    "2, OVERWRITE, true",
    "2, VALUES, false",
    "2, VALUES, true",
    "1, FILL, false",
    "1, FILL, true"
  })
  void whatALeafHasDoneSinceTheBackupStays(int format, Mode mode, boolean expires)
      throws Exception {
    for (int i = 0; i < 2; i++) {
      List.of("same", "changed", "removed").forEach(key -> put(base, key, "open", expires));
      settle();
      String backup = backup(format, expires);
      settle();
      put(TRUCK, "changed", "delivered", expires);
      done(jobs(TRUCK).remove("removed"));
      settle();
      startEmpty();
      restore(backup, mode);
      assertJobs(Map.of("same", "open", "changed", "delivered"));
      swarm.kill(base);
      swarm.start(base);
      settle();
      assertJobs(Map.of("same", "open", "changed", "delivered"));
    }
  }

  @Test
  void aSecondRestoreUndoesTheRemovalsOfALeaf() throws Exception {
    put(base, "job", "open", false);
    settle();
    String backup = backup(2, false);
    done(jobs(TRUCK).remove("job"));
    settle();
    startEmpty();
    restore(backup, Mode.FILL);
    assertJobs(Map.of());
    restore(backup, Mode.FILL);
    assertJobs(Map.of("job", "open"));
  }

  @Test
  void anEntryThatHasExpiredSinceTheBackupBeginsItsLifeAgain() throws Exception {
    done(jobs(base).put("job", "open", ofSeconds(200)));
    String backup = backup(2, true);
    startEmpty();
    restore(backup, Mode.FILL);
    assertJobs(Map.of("job", "open"));
    swarm.advance(ofSeconds(200));
    assertJobs(Map.of());
  }
}

package dev.starling.app.cli;

import static dev.starling.app.cli.ServedSwarm.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** "starling restore --only", after a deployment has deleted and changed prices. */
@Tag("slow")
class RestoreOnlyCommandTest {
  private static final String ODD_KEY = "a/b c&only=+%\n\u001bé";
  private static final Map<String, Integer> DAMAGED = Map.of("c", 0, "new", 7);

  private static final String ALL_PRICES = "matched 3 entries of the map prices\n";

  private ServedSwarm node;
  private String file;

  @BeforeEach
  void saveAndDamage(@TempDir Path folder) throws Exception {
    node = new ServedSwarm();
    file = folder.resolve("saved").toString();
    List.of("a", ODD_KEY, "c").forEach(key -> node.put("prices", key, 10));
    List.of("prices2", "jobs").forEach(name -> node.put(name, "a", 1));
    done(node.swarm.set("prices", String.class).add("a"));
    done(node.swarm.overlay().updateEntity("truck", Value.map(Map.of())));
    done(node.swarm.counter("prices").add(5));
    assertEquals(0, node.run("backup", file).exitCode());
    List.of("a", ODD_KEY).forEach(key -> done(node.map("prices").remove(key)));
    DAMAGED.forEach((key, value) -> node.put("prices", key, value));
    node.put("prices2", "a", 2);
    done(node.map("jobs").remove("a"));
    done(node.swarm.set("prices", String.class).remove("a"));
    done(node.swarm.overlay().removeEntity("truck"));
    done(node.swarm.counter("prices").add(2));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void bringsBackOneKeyAndThenTheMapAndLeavesTheRest() {
    assertEquals(
        new Run(
            0, "restored 1 values; 0 were there already\n", "matched 1 entry of the map prices\n"),
        node.run("restore", file, "--only", "maps/prices/" + ODD_KEY));
    assertEquals(
        new Run(0, "restored 1 values; 2 were there already\n", ALL_PRICES),
        node.run("restore", "--only", "maps/prices/*", file));
    assertEquals(Map.of("a", 10, ODD_KEY, 10, "c", 0, "new", 7), node.map("prices").entries());
    for (int round = 0; round < 2; round++) {
      node.put("prices", "c", round);
      assertEquals(
          new Run(0, "restored 1 values; 2 were there already\n", ALL_PRICES),
          node.run("restore", file, "--only", "maps/prices/*", "--overwrite"));
      assertEquals(Map.of("a", 10, ODD_KEY, 10, "c", 10, "new", 7), node.map("prices").entries());
    }
    assertEquals(Map.of("a", 2), node.map("prices2").entries());
    assertEquals(Map.of(), node.map("jobs").entries());
    assertEquals(Set.of(), node.swarm.set("prices", String.class).elements());
    assertEquals(Map.of(), node.swarm.overlay().snapshot().entities());
    assertEquals(7, node.swarm.counter("prices").value());
  }

  @Test
  void takesSeveralPatternsAndNamesOneThatMatchesNothing() {
    assertEquals(
        new Run(
            0,
            "restored 2 values; 0 were there already\n",
            """
            matched 1 entry of the set prices
            starling restore: no key in the file matches maps/\\u001b/*
            """),
        node.run(
            "restore",
            file,
            "--only=sets/*/*",
            "--only=sets/prices/a",
            "--only=maps/\u001b/*",
            "--only=entities/tr*"));
    assertEquals(Set.of("a"), node.swarm.set("prices", String.class).elements());
    assertEquals(Set.of("truck"), node.swarm.overlay().snapshot().entities().keySet());
    assertEquals(DAMAGED, node.map("prices").entries());
  }

  @Test
  void namesTheNeighborsOfANameWithASlash() {
    List.of("eu/fr", "eu-\u202efr", "us/fr").forEach(name -> node.put(name, "a", 1));
    IntStream.range(0, 103).forEach(i -> node.put("many" + i, "a", 1));
    node.run("backup", file);
    assertEquals(
        "matched 1 entry of the map eu-\\u202efr\nmatched 1 entry of the map eu/fr\n",
        node.run("restore", file, "--only=maps/eu*fr/*").err());
    List<String> lines = node.run("restore", file, "--only=maps/many*/*").err().lines().toList();
    assertEquals(
        List.of("matched 3 entries of further maps and sets"), lines.subList(100, lines.size()));
  }

  @Test
  void aWrongPatternOptionOrFileChangesNothing() throws Exception {
    for (String keys : List.of("", "prices", "maps/prices", "counters/prices", "maps/{name}/*")) {
      assertFails(2, "accepted: ", node.run("restore", file, "--only", keys));
    }
    for (String option : List.of("--none", "--values-only", "--keep-removals")) {
      assertFails(2, "--only excludes", node.run("restore", file, "--only=maps/*/*", option));
    }
    assertFails(2, "--only excludes", node.run("restore", "--only=maps/*/*", "--none"));
    assertFails(1, "matches maps/Prices/*", node.run("restore", file, "--only", "maps/Prices/*"));
    Path path = Path.of(file);
    Files.writeString(path, Files.readString(path).replace("prices2", "prices3"));
    assertFails(1, "checksum", node.run("restore", file, "--only=maps/prices/*", "--overwrite"));
  }

  @Test
  void refreshesAMapInAnotherSwarmRepeatedly() throws Exception {
    try (ServedSwarm staging = new ServedSwarm()) {
      for (int price = 20; price < 22; price++) {
        node.put("prices", "c", price);
        node.run("backup", file);
        assertEquals(
            0, staging.run("restore", file, "--only=maps/prices/*", "--overwrite").exitCode());
        assertEquals(Map.of("c", price, "new", 7), staging.map("prices").entries());
      }
      assertEquals(1, staging.swarm.overlay().snapshot().store().vector().size(), "no history");
    }
  }

  private void assertFails(int exitCode, String cause, Run run) {
    assertEquals(exitCode + " ", run.exitCode() + " " + run.out(), run.err());
    assertTrue(run.err().contains(cause), run.err());
    assertEquals(DAMAGED, node.map("prices").entries());
  }
}

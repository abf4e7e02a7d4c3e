package dev.starling.beam.upgrades;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.Elixir;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.StarlingProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three voters and a restricted leaf go from the last release to this one and back, one at a time.
 * After each step, the leader is killed. An Elixir program keeps the Mix package of that release.
 */
@Tag("upgrade")
@EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
class RollingUpgradeTest {
  private static final Duration BOUND = Duration.ofSeconds(90);
  private static final String COOKIE = "rolling-upgrade-test";
  private static final List<String> VOTERS = List.of("a@127.0.0.1", "b@127.0.0.1", "c@127.0.0.1");
  private static final String TRUCK = "truck@fleet";
  private static final String THIS = System.getProperty("java.class.path");
  private static final String PREVIOUS = System.getProperty("starling.previous", "");
  private static final String JOBS = "/api/v1/maps/jobs";

  private final Map<String, StarlingProcess> nodes = new TreeMap<>();
  private final Map<String, String> builds = new TreeMap<>();
  private final Set<String> written = new TreeSet<>();
  private int rounds;
  private int quickFailovers;
  @TempDir private Path directory;

  @AfterEach
  void killAll() {
    nodes.values().forEach(StarlingProcess::close);
  }

  @Test
  void dataLeaderAndClientsSurviveTheWayThereAndBack() throws Exception {
    Files.writeString(
        directory.resolve("rights"), "*@127.0.0.1 all\ntruck@fleet restricted write:maps/jobs/*\n");
    try (Epmd epmd = Epmd.start();
        Elixir app = Elixir.start("app@127.0.0.1", COOKIE, epmd.port())) {
      List<String> all = Stream.concat(VOTERS.stream(), Stream.of(TRUCK)).toList();
      for (String name : all) {
        start(name, PREVIOUS, epmd);
      }
      app.eval(
          """
          true = Code.prepend_path("%s")
          nodes = Enum.map(~w(%s), &String.to_atom/1)
          {:ok, _} = Starling.Client.start_link(name: Swarm, nodes: nodes)
          """
              .formatted(releasedPackage(), String.join(" ", VOTERS)));
      checkSwarm(app);

      for (String build : List.of(THIS, PREVIOUS)) {
        for (String name : all) {
          Process process = node(name).process();
          process.destroy();
          Await.until(name + " has left", BOUND, () -> !process.isAlive());
          start(name, build, epmd);
          checkSwarm(app);
          if (!name.equals(TRUCK)) {
            killLeader(app, epmd);
            checkSwarm(app);
          }
        }
      }
      assertTrue(quickFailovers > 0);
    }
  }

  /** A node leads before it commands if both survivors run this release. */
  private void killLeader(Elixir app, Epmd epmd) throws IOException {
    String leader = node(VOTERS.getFirst()).get("/api/v1/topology").path("commander").asString();
    List<String> others = VOTERS.stream().filter(name -> !name.equals(leader)).toList();
    StarlingProcess survivor = node(others.getFirst());
    long waitsBefore = loggedWaits(survivor);
    node(leader).close();
    Await.until(leader + " has ended", BOUND, () -> !node(leader).process().isAlive());
    survivor.awaitStatus(leader, "down", BOUND);
    countRound(app);
    if (others.stream().allMatch(name -> THIS.equals(builds.get(name)))) {
      Await.until("one has led early", BOUND, () -> loggedWaits(survivor) > waitsBefore);
      quickFailovers++;
    }
    start(leader, Objects.requireNonNull(builds.get(leader)), epmd);
  }

  private static long loggedWaits(StarlingProcess node) {
    return node.output().lines().filter(line -> line.contains("leads, and commands once")).count();
  }

  private void countRound(Elixir app) {
    assertEquals(
        "{:ok, " + ++rounds + "}",
        app.eval("Starling.Map.update(Swarm, \"jobs\", \"rounds\", 1, &(&1 + 1), ack: :majority)"));
    written.add("rounds");
    assertEquals(
        "{:ok, :held}",
        app.eval("Starling.Lock.run(Swarm, \"door\", [wait: 30_000], fn _ -> :held end)"));
  }

  /** Returns the folder of the compiled modules. */
  private Path releasedPackage() throws IOException {
    List<String> releases = Files.readAllLines(Path.of("../compat/releases.txt"));
    Path sources = Files.createDirectory(directory.resolve("package"));
    Command.run(
        "sh",
        "-c",
        "git -C ../.. archive \"$1:modules/elixir/lib\" | tar -x -C \"$2\" && cd \"$2\" && elixirc .",
        "sh",
        releases.get(releases.size() - 1),
        sources.toString());
    return sources;
  }

  /** Writes on each node and from Elixir, and checks that all agree and have refused nothing. */
  private void checkSwarm(Elixir app) throws Exception {
    Await.until("all voters are ready, under one commander", BOUND, this::hasCommander);
    for (StarlingProcess node : nodes.values()) {
      String key = rounds + "-" + node.name();
      Await.until(
          node.name() + " writes",
          BOUND,
          () -> node.put(JOBS + "/" + key + "?ttlMs=3600000", "1").statusCode() == 204);
      written.add(key);
    }
    countRound(app);
    for (StarlingProcess node : nodes.values()) {
      Await.until(
          node.name() + " has all data",
          BOUND,
          () -> written.equals(Set.copyOf(node.get(JOBS).propertyNames())));
      assertEquals(0, node.metric("starling_messages_unknown_total"), node::output);
      assertEquals(0, node.metric("starling_messages_malformed_total"), node::output);
      assertFalse(node.output().contains("refuses"), node::output);
    }
  }

  private boolean hasCommander() {
    Set<String> commanders = new TreeSet<>();
    for (String name : VOTERS) {
      commanders.add(node(name).get("/api/v1/topology").path("commander").asString(""));
      List<String> seats =
          node(name).get("/api/v1/voters").path("seats").findValuesAsString("state");
      if (!seats.equals(List.of("present", "present", "present"))
          || node(name).metric("starling_ready") == 0) {
        return false;
      }
    }
    return commanders.size() == 1 && !commanders.contains("");
  }

  private StarlingProcess node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  private void start(String name, String build, Epmd epmd) throws IOException {
    builds.put(name, build);
    List<String> options = new ArrayList<>();
    options.add("--data-dir=" + directory.resolve(name));
    options.add("--rights-file=" + directory.resolve("rights"));
    options.addAll(List.of("--strategy=epmd", "--hosts=" + String.join(",", VOTERS)));
    options.add(name.equals(TRUCK) ? "--leaf" : "--voters=3");
    nodes.put(
        name,
        StarlingProcess.startFrom(
            build, name, COOKIE, epmd.port(), options.toArray(String[]::new)));
  }
}

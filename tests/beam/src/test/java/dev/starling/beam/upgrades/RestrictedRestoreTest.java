package dev.starling.beam.upgrades;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The only base of restricted trucks loses its disk, also in a fleet of two releases. */
@Tag("full")
class RestrictedRestoreTest {
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final String BASE = "base@127.0.0.1";
  private static final String ONE = "truck1@fleet";
  private static final String TWO = "truck2@fleet";
  private static final String THIS = System.getProperty("java.class.path");
  private static final String PREVIOUS = System.getProperty("starling.previous", "");

  private final Map<String, StarlingProcess> nodes = new HashMap<>();
  private final int basePort = Ports.free();
  private int lostDisks;
  private List<String> ofBase = List.of();

  @TempDir private Path folder;

  @BeforeEach
  void writeRights() throws IOException {
    Files.writeString(
        folder.resolve("rights"),
        "base@* all\ntruck*@fleet restricted write:maps/jobs/* read:maps/routes/*\nunlisted refuse");
  }

  @AfterEach
  void stopAll() {
    nodes.values().forEach(StarlingProcess::close);
  }

  private StarlingProcess node(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  private void start(String name, String classPath) throws IOException {
    stop(name);
    List<String> options =
        new ArrayList<>(
            List.of(
                "--epmd=none",
                "--strategy=none",
                "--data-dir=" + folder.resolve(name),
                "--rights-file=" + folder.resolve("rights")));
    options.addAll(
        name.equals(BASE)
            ? List.of("--dist-port=" + basePort)
            : List.of("--leaf", "--bases=127.0.0.1:" + basePort));
    options.addAll(name.equals(BASE) ? ofBase : List.of());
    nodes.put(
        name,
        StarlingProcess.startFrom(
            classPath, name, "restore", Ports.free(), options.toArray(String[]::new)));
  }

  private void stop(String name) {
    StarlingProcess node = nodes.remove(name);
    if (node != null) {
      node.process().destroy();
      Await.until(name + " has stopped", BOUND, () -> !node.process().isAlive());
    }
  }

  private void startEmptyBase() throws IOException {
    stop(BASE);
    Files.move(folder.resolve(BASE), folder.resolve("lost" + lostDisks++));
    start(BASE, THIS);
  }

  private Command.Result starling(String... arguments) {
    List<String> command = JavaCommand.with("-Xmx128m");
    command.add("dev.starling.app.Main");
    command.addAll(List.of(arguments));
    command.add("--url=" + node(BASE).url());
    return Command.result(new ProcessBuilder(command), BOUND);
  }

  private void succeed(String... arguments) {
    Command.Result result = starling(arguments);
    assertEquals(0, result.exitCode(), result.output());
  }

  private void put(String name, String map, String key) {
    assertEquals(2, node(name).put("/api/v1/maps/" + map + "/" + key, "1").statusCode() / 100);
  }

  private void awaitKeys(String map, String... keys) {
    nodes.keySet().forEach(name -> awaitKeysOn(name, map, keys));
  }

  private void awaitKeysOn(String name, String map, String... keys) {
    Await.until(
        name + " has exactly " + List.of(keys),
        BOUND,
        () ->
            Set.of(keys).equals(Set.copyOf(node(name).get("/api/v1/maps/" + map).propertyNames())));
  }

  private boolean baseWaits() {
    return node(BASE).get("/api/v1/node").get("problems").toString().contains("history-awaited");
  }

  /** The office removes a job while the trucks are off, makes a backup, and loses its disk. */
  private void loseAndRestore(Map<String, String> trucks) throws IOException {
    put(BASE, "routes", "north");
    put(ONE, "jobs", "done");
    awaitKeys("routes", "north");
    awaitKeys("jobs", "done");
    trucks.keySet().forEach(this::stop);
    succeed("map", "rm", "jobs", "done");
    String backup = folder.resolve("backup").toString();
    succeed("backup", backup);
    startEmptyBase();
    for (var truck : trucks.entrySet()) {
      start(truck.getKey(), truck.getValue());
    }
    Await.until("the base says that it waits", BOUND, this::baseWaits);
    put(BASE, "routes", "south");
    put(ONE, "jobs", "new");
    awaitKeysOn(BASE, "jobs", "new");
    trucks.keySet().forEach(truck -> awaitKeysOn(truck, "routes", "north", "south"));

    succeed("restore", backup);
    awaitKeys("jobs", "new");
    awaitKeys("routes", "north", "south");
    Await.until("the base waits no more", BOUND, () -> !baseWaits());
    nodes
        .values()
        .forEach(node -> assertFalse(node.output().contains("history-lost"), node::output));
  }

  @Test
  void aTruckKeepsItsDataUntilARestoreOrTheWordThatThereIsNone() throws IOException {
    start(BASE, THIS);
    start(ONE, THIS);
    loseAndRestore(Map.of(ONE, THIS));

    startEmptyBase();
    Await.until("the base says that it waits", BOUND, this::baseWaits);
    succeed("restore", "--none");
    awaitKeys("jobs", "new");
    awaitKeys("routes");
    assertFalse(baseWaits());
  }

  @Test
  @Tag("upgrade")
  @EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
  void theLastReleaseWorksInBothRolesAndOpensTheDirectoriesOfThisOne() throws IOException {
    start(BASE, PREVIOUS);
    start(ONE, PREVIOUS);
    start(TWO, THIS);
    int round = 0;
    for (var step :
        List.of(
            Map.entry(ONE, THIS),
            Map.entry(BASE, THIS),
            Map.entry(TWO, PREVIOUS),
            Map.entry(BASE, PREVIOUS))) {
      String job = "job" + round++;
      put(step.getKey(), "jobs", job);
      awaitKeys("jobs", job);
      start(step.getKey(), step.getValue());
      awaitKeys("jobs", job);
      succeed("map", "rm", "jobs", job);
      awaitKeys("jobs");
    }
    start(BASE, THIS);
    loseAndRestore(Map.of(ONE, THIS, TWO, PREVIOUS));
  }

  @Test
  void theRegisterReturnsWithARestoreAndKeepsLaterContacts() throws IOException {
    loseAndRestoreRegister(THIS);
  }

  @Test
  @Tag("upgrade")
  @EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
  void theLastReleaseIsRegisteredAsAVehicle() throws IOException {
    loseAndRestoreRegister(PREVIOUS);
  }

  /** One truck stays parked, and the other connects to the empty base before the restore. */
  private void loseAndRestoreRegister(String ofTrucks) throws IOException {
    ofBase = List.of("--register=vehicles");
    start(BASE, THIS);
    start(ONE, ofTrucks);
    start(TWO, ofTrucks);
    awaitKeysOn(BASE, "vehicles", ONE, TWO);
    JsonNode build = node(TWO).get("/api/v1/node");
    put(ONE, "jobs", "done");
    awaitKeysOn(BASE, "jobs", "done");
    List.of(ONE, TWO).forEach(this::stop);
    start(BASE, THIS);
    JsonNode parked = entry(TWO);
    assertEquals(build.get("version"), parked.get("version"));
    assertEquals(build.path("commit").asString(""), parked.path("commit").asString(""));
    String backup = folder.resolve("backup").toString();
    succeed("backup", backup);

    startEmptyBase();
    start(ONE, ofTrucks);
    awaitKeysOn(BASE, "vehicles", ONE);
    long returnedMillis = entry(ONE).get("connectedAt").asLong();
    Await.until("an entry does not end the wait for history", BOUND, this::baseWaits);
    assertEquals(1, starling("backup", backup).exitCode());
    succeed("restore", backup);
    assertEquals(parked, entry(TWO));
    assertTrue(entry(ONE).get("lastContactAt").asLong() >= returnedMillis);
    String silent = starling("leaves", "--silent-for=1ms").output();
    assertTrue(silent.contains(TWO) && !silent.contains(ONE), silent);
  }

  private JsonNode entry(String truck) {
    return node(BASE).get("/api/v1/maps/vehicles").get(truck);
  }
}

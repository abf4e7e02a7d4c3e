package dev.starling.beam.manual;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.beam.support.WallClock;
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
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Follows {@code vehicles.md} with real processes, from day 0 past the end of the first
 * certificates. Each machine has a folder of its own. {@code truck2} is parked during each change.
 */
@Tag("long")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class VehiclesPageTest {
  private static final Path DOCS = Path.of("..", "..", "docs");
  private static final Duration BOUND = Duration.ofMinutes(3);
  private static final String FIRST = "truck1@fleet";
  private static final String SLEEPER = "truck2@fleet";
  private static final String STOLEN = "truck3@fleet";
  private static final String OLD_BASE = "base@127.0.0.2";
  private static final String BASE = "base@127.0.0.3";
  private static final String GRANTS = "truck*@fleet restricted to:base@* write:maps/jobs/*\n";

  private final Map<String, StarlingProcess> nodes = new HashMap<>();
  private final int depotPort = Ports.free();
  private String base = OLD_BASE;
  private int day;

  @TempDir private Path folder;

  @AfterEach
  void stopAll() {
    nodes.values().forEach(StarlingProcess::close);
  }

  @Test
  void aVehicleThatSleepsThroughEachChangeStillConnects() throws IOException {
    addVehicles();
    stop(SLEEPER);
    suspendAndReadmit();
    lockOut();
    moveTheBase();
    wakeTheSleeper();

    skipTo(1_770);
    awaitDue(FIRST, SLEEPER);
    assertEquals(Set.of(FIRST, SLEEPER, STOLEN), listed("starling leaves --expires-within 60d"));
    assertEquals(Set.of(FIRST, SLEEPER, STOLEN), listed("starling leaves --silent-for 3d"));
    renew(FIRST);
    awaitDue(SLEEPER);
    run("starling certs --keep-key 127.0.0.3 --days 1825");
    install(BASE, "certs", "127.0.0.3.pem");
    skipTo(1_820);
    wakeTheSleeper();
    renew(SLEEPER);
    awaitDue();

    skipTo(1_900);
    wakeTheSleeper();
    changeTheAuthority();
    wakeTheSleeper();
    retire();
  }

  private void addVehicles() throws IOException {
    pointNameAt(OLD_BASE);
    run(documented("starling certs 10.0.0.1 --also-host depot.example.com --days 1825"));
    run(documented("starling certs truck3@fleet --days 1825") + " " + FIRST + " " + SLEEPER);
    writeRights("");
    equip(OLD_BASE, "certs");
    start(OLD_BASE);
    for (String truck : List.of(FIRST, SLEEPER, STOLEN)) {
      equip(truck, "certs");
      String rights =
          documented("base@*        all") + "\n" + documented("truck*@fleet  restricted");
      Files.writeString(folder.resolve(truck).resolve("rights"), rights + "\n");
      connect(truck);
    }
  }

  private void suspendAndReadmit() throws IOException {
    writeRights(documented("truck3@fleet refuse") + "\n");
    Await.until("it is shut out", BOUND, () -> !isConnected(STOLEN));
    node(STOLEN).put("/api/v1/maps/jobs/unsent", "1");
    writeRights("");
    Await.until("its write arrives", BOUND, () -> ask("/maps/jobs").has("unsent"));
  }

  private void lockOut() throws IOException {
    run(documented("starling certs --revoke truck3@fleet"));
    install(OLD_BASE, "certs", "ca.pem");
    Await.until("it is locked out", BOUND, () -> !isConnected(STOLEN));
    stop(STOLEN);
  }

  private void moveTheBase() throws IOException {
    run(documented("starling certs 10.0.0.2 --also-host depot.example.com --days 1825"));
    equip(BASE, "certs");
    start(BASE);
    base = BASE;
    Await.until("it has the register", BOUND, () -> ask("/maps/vehicles").size() == 3);
    pointNameAt(BASE);
    stop(OLD_BASE);
    awaitWrite(FIRST);
  }

  private void renew(String truck) throws IOException {
    run(documented("starling certs --keep-key truck2@fleet --days 1825").replace(SLEEPER, truck));
    install(truck, "certs", truck + ".pem");
    connect(truck);
    Await.until(
        "the register has the new certificate",
        BOUND,
        () -> !listed("starling leaves --expires-within 60d").contains(truck));
  }

  private void changeTheAuthority() throws IOException {
    run("starling certs " + FIRST + " " + SLEEPER + " --days 1825 --dir next");
    run("starling certs 127.0.0.3 --also-host depot.test --days 1825 --dir next");
    String both = read("certs/ca.pem") + read("next/ca.pem");
    Files.writeString(folder.resolve("certs/ca.pem"), both);
    install(BASE, "certs", "ca.pem");
    start(BASE);
    for (String truck : List.of(FIRST, SLEEPER)) {
      connect(truck);
      equip(truck, "next");
      install(truck, "certs", "ca.pem");
      connect(truck);
      int expected = truck.equals(FIRST) ? 2 : 1;
      Await.until("the register shows who is left", BOUND, () -> issuers() == expected);
      stop(truck);
    }
    equip(BASE, "next");
    start(BASE);
  }

  private long issuers() {
    JsonNode entries = ask("/maps/vehicles");
    return List.of(FIRST, SLEEPER).stream()
        .map(truck -> entries.get(truck).at("/certificate/issuer"))
        .distinct()
        .count();
  }

  private void retire() throws IOException {
    run("starling outbox send " + FIRST + " 1");
    run(documented("starling certs --revoke truck1@fleet") + " --dir next");
    install(BASE, "next", "ca.pem");
    run(documented("starling outbox cancel --receiver truck1@fleet"));
    run(documented("starling map rm vehicles truck1@fleet"));
    assertEquals(Set.of(SLEEPER, STOLEN), listed("starling leaves"));
    assertEquals(0, ask("/node").at("/outbox/messages").asInt());
  }

  private void wakeTheSleeper() throws IOException {
    connect(SLEEPER);
    stop(SLEEPER);
  }

  private void skipTo(int later) throws IOException {
    List.of(FIRST, SLEEPER, BASE).forEach(this::stop);
    day = later;
    start(BASE);
  }

  private void awaitDue(String... trucks) {
    Await.until(
        "the base warns of exactly " + List.of(trucks),
        BOUND,
        () ->
            ask("/node")
                .get("problems")
                .valueStream()
                .filter(problem -> problem.get("code").asString().equals("leaf-certificate"))
                .map(problem -> problem.get("subject").asString().split(" ", -1)[0])
                .collect(Collectors.toSet())
                .equals(Set.of(trucks)));
  }

  private boolean isConnected(String truck) {
    return ask("/node?registered=9")
        .at("/register/rows")
        .valueStream()
        .anyMatch(
            row -> row.get("node").asString().equals(truck) && row.get("connected").asBoolean());
  }

  private void connect(String truck) throws IOException {
    start(truck);
    awaitWrite(truck);
    Await.until(truck + " is registered", BOUND, () -> isConnected(truck));
  }

  private void awaitWrite(String truck) {
    String key = "job" + ask("/maps/jobs").size();
    node(truck).put("/api/v1/maps/jobs/" + key, "1");
    Await.until("a write of " + truck + " arrives", BOUND, () -> ask("/maps/jobs").has(key));
  }

  /** Returns a line that the manual has, with the addresses of this test. */
  private static String documented(String line) throws IOException {
    String pages =
        Files.readString(DOCS.resolve("operations/vehicles.md"))
            + Files.readString(DOCS.resolve("guides/fleets.md"));
    assertTrue(pages.contains(line + "\n"), line);
    return line.replace("10.0.0.1", "127.0.0.2")
        .replace("10.0.0.2", "127.0.0.3")
        .replace("depot.example.com", "depot.test");
  }

  /** The processes look up names in this file, in place of DNS. */
  private void pointNameAt(String node) throws IOException {
    Files.writeString(folder.resolve("hosts"), certified(node) + " depot.test\n");
  }

  private String read(String file) throws IOException {
    return Files.readString(folder.resolve(file));
  }

  private void writeRights(String first) throws IOException {
    for (String each : List.of(OLD_BASE, BASE)) {
      Files.writeString(
          Files.createDirectories(folder.resolve(each)).resolve("rights"),
          first + "unlisted refuse\n" + OLD_BASE + " all\n" + BASE + " all\n" + GRANTS);
    }
  }

  private static String certified(String node) {
    return node.startsWith("base@") ? node.substring("base@".length()) : node;
  }

  private void equip(String node, String authority) throws IOException {
    for (String file : List.of("ca.pem", certified(node) + ".pem", certified(node) + "-key.pem")) {
      install(node, authority, file);
    }
  }

  private void install(String node, String authority, String file) throws IOException {
    Path machine = Files.createDirectories(folder.resolve(node));
    Files.copy(folder.resolve(authority).resolve(file), machine.resolve("new"), REPLACE_EXISTING);
    Files.move(machine.resolve("new"), machine.resolve(file), ATOMIC_MOVE);
  }

  /** Returns the command line on the present day. */
  private List<String> starling() throws IOException {
    List<String> command = new ArrayList<>(List.of("env"));
    WallClock.off("+" + day + "d")
        .environment()
        .forEach((name, value) -> command.add(name + "=" + value));
    command.add("NO_FAKE_STAT=1");
    command.addAll(
        JavaCommand.with(
            "-Xmx128m",
            "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
            "-Dsun.net.inetaddr.ttl=0"));
    command.add("dev.starling.app.Main");
    return command;
  }

  private String run(String line) throws IOException {
    List<String> command = starling();
    command.addAll(List.of(line.substring("starling ".length()).split(" ")));
    if (!line.startsWith("starling certs")) {
      command.add("--url=" + node(base).url());
    }
    return Command.run(new ProcessBuilder(command).directory(folder.toFile()), BOUND);
  }

  private Set<String> listed(String line) throws IOException {
    return run(line)
        .lines()
        .filter(row -> row.startsWith("truck"))
        .map(row -> row.split(" ", -1)[0])
        .collect(Collectors.toSet());
  }

  private void start(String name) throws IOException {
    stop(name);
    Path machine = folder.resolve(name);
    List<String> command = starling();
    command.addAll(
        List.of(
            "node",
            "--name=" + name,
            "--cookie=fleet",
            "--epmd=none",
            "--swarm=production",
            "--register=vehicles",
            "--data-dir=" + machine.resolve("data"),
            "--rights-file=" + machine.resolve("rights"),
            "--tls-ca=" + machine.resolve("ca.pem"),
            "--tls-cert=" + machine.resolve(certified(name) + ".pem"),
            "--tls-key=" + machine.resolve(certified(name) + "-key.pem")));
    if (name.startsWith("truck")) {
      command.addAll(List.of("--leaf", "--bases=depot.test:" + depotPort, "--strategy=none"));
    } else {
      command.addAll(List.of("--dist-port=" + depotPort, "--strategy=epmd", "--hosts=" + OLD_BASE));
    }
    nodes.put(name, StarlingProcess.startCommand(command, name, Ports.free(), BOUND));
  }

  private void stop(String name) {
    StarlingProcess node = nodes.remove(name);
    if (node != null) {
      node.process().destroy();
      Await.until(name + " has stopped", BOUND, () -> !node.process().isAlive());
    }
  }

  private StarlingProcess node(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  private JsonNode ask(String path) {
    return node(base).get("/api/v1" + path);
  }
}

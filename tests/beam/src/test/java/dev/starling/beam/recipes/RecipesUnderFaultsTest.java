package dev.starling.beam.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.recipes.Ledger.Line;
import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.Elixir;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.JavaCommand;
import dev.starling.erldist.support.Ports;
import dev.starling.testkit.recipes.RecipePage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the recipes for users of ZooKeeper and etcd on three voters with disks, beside callers over
 * HTTP and in Elixir, through kills, pauses and a rolling restart. A failed run keeps its ledgers
 * and logs.
 */
@Tag("long")
class RecipesUnderFaultsTest {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private enum Fault {
    KILL_LEADER,
    KILL_FOLLOWER,
    KILL_LEADER_AND_START_AT_ONCE,
    KILL_FOLLOWER_AND_START_AT_ONCE,
    PAUSE_LEADER,
    PAUSE_FOLLOWER,
    PAUSE_CLIENTS,
    ROLLING_RESTART
  }

  private record Voter(Process process, String caller) {}

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final Map<String, Voter> voters = new TreeMap<>();
  private final Map<String, Integer> ports = new TreeMap<>();
  private int starts;
  private Epmd epmd;

  @AfterEach
  void killAll() {
    voters.keySet().forEach(this::kill);
    epmd.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void theLedgersShowNoDamage(long seed) throws Exception {
    System.out.println("seed " + seed + ", ledgers and logs in " + folder);
    epmd = Epmd.start();
    new RecipePage(Files.createDirectory(folder.resolve("page"))).close();
    for (String node : NODES) {
      ports.put(node, Ports.free());
      start(node);
    }
    ProcessBuilder mix = new ProcessBuilder("mix", "compile");
    mix.directory(Path.of("..", "..", "modules", "elixir").toFile());
    mix.environment().put("MIX_BUILD_PATH", folder.resolve("mix").toString());
    Command.run(mix, Duration.ofMinutes(3));
    awaitPayments(javaCallers());

    try (Elixir elixir = Elixir.start("app@127.0.0.1", JavaCaller.COOKIE, epmd.port());
        HttpCaller http = new HttpCaller(new Ledger(folder, "http"), ports.values())) {
      elixir.eval("true = Code.prepend_path(\"%s/mix/lib/starling/ebin\")".formatted(folder));
      elixir.eval("Code.require_file(\"src/test/resources/recipes.exs\")");
      elixir.eval("Recipes.start(\"%s\")".formatted(folder));
      http.startWithReads();
      Random random = new Random(seed);
      List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
      Collections.shuffle(faults, random);
      for (Fault fault : faults) {
        awaitPayments(callers());
        // With only two voters, the swarm would not outlast the loss of one.
        javaCallers().forEach(caller -> awaitLast(caller, "voters", "3"));
        inflict(fault, random, elixir);
      }
      awaitPayments(callers());
      new Judge(folder, finalMaps(http)).check();
    }
  }

  private void inflict(Fault fault, Random random, Elixir elixir) throws Exception {
    String leader = Ledger.read(folder, "leader").getLast().word(0);
    List<String> order = new ArrayList<>(NODES);
    Collections.shuffle(order, random);
    String follower = order.stream().filter(it -> !it.equals(leader)).findFirst().orElseThrow();
    String node = fault.name().contains("LEADER") ? leader : follower;
    String caller = voters.get(node).caller();
    System.out.println(
        Ledger.now() + " " + fault + ": leader " + leader + ", follower " + follower);
    switch (fault) {
      case KILL_LEADER, KILL_FOLLOWER -> {
        Line claim = holdClaim(caller);
        kill(node);
        awaitReturn(claim);
        start(node);
      }
      case KILL_LEADER_AND_START_AT_ONCE, KILL_FOLLOWER_AND_START_AT_ONCE -> {
        kill(node);
        start(node);
      }
      case PAUSE_LEADER, PAUSE_FOLLOWER -> {
        Line claim = holdClaim(caller);
        signal("-STOP", node);
        awaitReturn(claim);
        signal("-CONT", node);
      }
      case PAUSE_CLIENTS -> {
        List<Line> claims = List.of(holdClaim("http"), holdClaim("elixir"));
        elixir.stop();
        for (Line claim : claims) {
          awaitReturn(claim);
        }
        elixir.resume();
      }
      case ROLLING_RESTART -> {
        for (String each : order) {
          signal("-TERM", each);
          assertTrue(voters.get(each).process().waitFor(1, TimeUnit.MINUTES), each + " ends");
          start(each);
          awaitPayments(javaCallers());
        }
      }
    }
  }

  /** Makes a caller stay in the middle of a job. */
  private Line holdClaim(String caller) throws IOException {
    long since = Ledger.now();
    Files.createFile(folder.resolve(caller + ".hold"));
    return await(
        caller + " has a claim", "holding", it -> it.caller().equals(caller) && it.time() > since);
  }

  /** Waits until the lease of a claim has ended and another caller has the job. */
  private void awaitReturn(Line claim) throws IOException {
    await(
        "another caller takes over " + claim,
        "claimed",
        it -> it.word(0).equals(claim.word(0)) && it.time() > claim.time());
    Files.delete(folder.resolve(claim.caller() + ".hold"));
  }

  private void awaitPayments(List<String> callers) {
    long since = Ledger.now();
    for (String caller : callers) {
      Predicate<Line> isNew = it -> it.caller().equals(caller) && it.time() > since;
      Await.until(
          caller + " has confirmed transfers",
          PATIENCE,
          () -> Ledger.read(folder, "paid").stream().filter(isNew).count() >= 3);
    }
  }

  private Line await(String description, String what, Predicate<Line> test) {
    Await.until(description, PATIENCE, () -> Ledger.read(folder, what).stream().anyMatch(test));
    return Ledger.read(folder, what).stream().filter(test).findFirst().orElseThrow();
  }

  /** Ends the work, and waits until only the living own entries, and each listener is current. */
  private Map<String, Map<String, String>> finalMaps(HttpCaller http) throws IOException {
    Files.createFile(folder.resolve("stop"));
    Await.until(
        "the callers stop",
        PATIENCE,
        () -> Ledger.read(folder, "stopped").size() == callers().size() * Caller.STOPPING_LOOPS);
    for (String map : List.of("jobs", "claims", "slots")) {
      Await.until(map + " is empty", PATIENCE, () -> list(http, "a", map).isEmpty());
    }
    String living = Caller.joined(javaCallers());
    Await.until(
        "the registry has " + living,
        PATIENCE,
        () -> Caller.joined(list(http, "a", "services").values()).equals(living));
    Map<String, Map<String, String>> maps = new TreeMap<>();
    for (String map : List.of("accounts", "transfers", "results", "settings")) {
      maps.put(map, list(http, "a", map));
      NODES.forEach(
          node -> assertEquals(maps.get(map), list(http, node, map), map + " on " + node));
    }
    for (String caller : javaCallers()) {
      awaitLast(caller, "instances", living);
      awaitLast(caller, "heard", Caller.joined(maps.get("settings").values()));
    }
    return maps;
  }

  private Map<String, String> list(HttpCaller http, String node, String map) {
    Map<String, String> entries = new TreeMap<>();
    Await.until(
        node + " lists " + map,
        PATIENCE,
        () -> {
          try {
            entries.putAll(http.list(ports.get(node), map, ""));
            return true;
          } catch (Caller.Failure _) {
            return false;
          }
        });
    return entries;
  }

  private void awaitLast(String caller, String what, String expected) {
    Await.until(
        caller + " reports " + what + " " + expected,
        PATIENCE,
        () ->
            Ledger.read(folder, what).reversed().stream()
                .filter(it -> it.caller().equals(caller))
                .limit(1)
                .anyMatch(it -> it.word(0).equals(expected)));
  }

  private List<String> javaCallers() {
    return voters.values().stream().map(Voter::caller).toList();
  }

  private List<String> callers() {
    List<String> callers = new ArrayList<>(javaCallers());
    callers.addAll(List.of("http", "elixir"));
    return callers;
  }

  private void start(String node) throws IOException {
    starts++;
    String caller = "java" + starts;
    List<String> command = JavaCommand.with("-Xmx128m", "-Duser.home=" + folder);
    command.add(JavaCaller.class.getName());
    command.addAll(List.of("" + folder, node, caller, "" + epmd.port(), "" + ports.get(node)));
    Path log = folder.resolve(node + "-" + caller + ".log");
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    voters.put(node, new Voter(builder.redirectOutput(log.toFile()).start(), caller));
  }

  private void kill(String node) {
    voters.get(node).process().destroyForcibly().onExit().join();
  }

  private void signal(String signal, String node) {
    Command.run("kill", signal, "" + voters.get(node).process().pid());
  }
}

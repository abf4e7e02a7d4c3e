package dev.starling.testkit.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.StarlingException;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Lease;
import dev.starling.testkit.recipes.CrashPoint.Victim;
import dev.starling.testkit.recipes.RecipePage.Recipe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs each recipe for users of ZooKeeper and etcd with a crash at each of its moments. */
@Tag("slow")
class ZooKeeperPageTest {
  private static final Pattern PRINTED = Pattern.compile("System\\.out\\.println\\(.*\\); // (.*)");

  @TempDir static Path folder;
  private static RecipePage page;

  @BeforeAll
  static void compile() throws IOException {
    page = new RecipePage(folder);
  }

  @AfterAll
  static void closePage() throws IOException {
    page.close();
  }

  @Tag("full")
  @ParameterizedTest
  @ValueSource(strings = {"Registry", "Jobs", "Bank", "Slots", "Settings"})
  void eachProgramPrintsItsComments(String name) throws Exception {
    Path out = folder.resolve(name + ".out");
    Path log = folder.resolve(name + ".log");
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Duser.home=" + folder,
            "-cp",
            folder + ":" + RecipePage.CLASS_PATH,
            name);
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(Ports.free()));
    Process process = builder.redirectOutput(out.toFile()).redirectError(log.toFile()).start();
    try {
      assertTrue(process.waitFor(3, TimeUnit.MINUTES), name);
      assertEquals(0, process.exitValue(), Files.readString(log));
      assertEquals(
          PRINTED.matcher(page.sources.get(name)).results().map(line -> line.group(1)).toList(),
          Files.readAllLines(out));
    } finally {
      process.destroyForcibly();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aClientHasTheAddressesOfLivingInstances(Victim victim) {
    Set<Boolean> wasListed = CrashPoint.sweep(victim, ZooKeeperPageTest::register);
    assertTrue(victim == Victim.LEADER || wasListed.equals(Set.of(true, false)));
  }

  private static boolean register(CrashPoint point) {
    Set<String> addresses = new HashSet<>();
    page.create("Registry", point.survivor(), "billing").call("follow", addresses);
    Recipe other = page.create("Registry", point.survivor(), "billing-test");
    other.call("keepRegistered", "other");
    Recipe instance = page.create("Registry", point.caller(), "billing");
    point.crashDuring(() -> instance.call("keepRegistered", "mine"));
    point.survivor().sync();
    boolean wasListed = addresses.contains("mine");

    point.outlastLeases();
    if (point.caller().isAlive()) {
      instance.call("keepRegistered", "mine");
    } else {
      assertEquals(Set.of(), addresses);
      point.restart();
      page.create("Registry", point.caller(), "billing").call("keepRegistered", "mine");
    }
    point.survivor().sync();
    assertEquals(Set.of("mine"), addresses);
    assertEquals(2, point.map("c", "services").size(), "the survivor keeps its entry");
    return wasListed;
  }

  @Test
  void anInstanceRegistersAgainAfterALostLease() {
    CrashPoint point = CrashPoint.withoutCrash();
    Set<String> addresses = new HashSet<>();
    page.create("Registry", point.survivor(), "billing").call("follow", addresses);
    Recipe instance = page.create("Registry", point.caller(), "billing");
    instance.call("keepRegistered", "mine");
    point.isolate("b");
    point.outlastLeases();
    assertEquals(Set.of(), addresses);
    assertThrows(StarlingException.class, () -> instance.call("keepRegistered", "mine"));

    point.swarm.healAll();
    point.outlastLeases();
    instance.call("keepRegistered", "mine");
    point.survivor().sync();
    assertEquals(Set.of("mine"), addresses);
    instance.call("close");
    assertTrue(point.swarm.advanceUntil(addresses::isEmpty, ofSeconds(1)));
  }

  @Test
  void theOldLeaseOfARestartedInstanceLeavesItsNewEntry() {
    CrashPoint point = CrashPoint.withoutCrash();
    page.create("Registry", point.caller(), "billing").call("keepRegistered", "mine");
    point.swarm.kill("b");
    point.restart();
    page.create("Registry", point.caller(), "billing").call("keepRegistered", "mine");
    point.outlastLeases();
    assertEquals(Map.of("billing/mine", "mine"), point.map("c", "services").entries());
  }

  @ParameterizedTest
  @EnumSource
  void eachJobGetsTheResultOfItsLastRun(Victim victim) {
    Set<Integer> runs = CrashPoint.sweep(victim, ZooKeeperPageTest::runJob);
    assertEquals(victim == Victim.LEADER ? Set.of(1) : Set.of(1, 2), runs);
  }

  private static int runJob(CrashPoint point) {
    List<String> runs = new ArrayList<>();
    UnaryOperator<String> task =
        input -> {
          runs.add(input + runs.size());
          point.swarm.advance(ofMillis(2));
          return runs.getLast();
        };
    Recipe first = page.create("Jobs", point.caller());
    List<Object> answers = new ArrayList<>();
    point.crashDuring(() -> {
      answers.add(first.call("submit", "job", "tea"));
      answers.add(first.call("work", task));
    });
    Recipe second = page.create("Jobs", point.survivor());
    if (answers.isEmpty()) {
      second.call("submit", "job", "tea");
    }
    point.outlastLeases();
    Object finished = second.call("work", task);
    assertFalse(answers.contains(1) && finished.equals(1), "two workers have finished the job");

    point.restart();
    assertEquals(false, second.call("submit", "job", "tea"));
    for (String node : point.swarm.nodes()) {
      point.swarm.node(node).sync();
      assertEquals(Map.of("job", runs.getLast()), point.map(node, "results").entries());
      assertEquals(0, point.map(node, "jobs").size() + point.map(node, "claims").size());
    }
    return runs.size();
  }

  @Test
  void aWorkerThatHasLostItsClaimWritesNoResult() {
    CrashPoint point = CrashPoint.withoutCrash();
    Recipe second = page.create("Jobs", point.survivor());
    second.call("submit", "job", "tea");
    point.caller().sync();
    List<Object> finished = new ArrayList<>();
    UnaryOperator<String> frozen =
        _ -> {
          finished.add(second.call("work", UnaryOperator.identity()));
          point.swarm.stop("b");
          point.outlastLeases();
          finished.add(second.call("work", UnaryOperator.identity()));
          point.swarm.resume("b");
          return "late";
        };
    finished.add(page.create("Jobs", point.caller()).call("work", frozen));
    assertEquals(List.of(0, 1, 0), finished);
    assertEquals(Optional.of("tea"), second.call("result", "job"));
  }

  @Test
  void aTaskThatThrowsFreesItsJobAtOnce() {
    Recipe jobs = page.create("Jobs", CrashPoint.withoutCrash().caller());
    jobs.call("submit", "job", "tea");
    UnaryOperator<String> failing = input -> "" + Integer.parseInt(input);
    assertThrows(NumberFormatException.class, () -> jobs.call("work", failing));
    assertEquals(1, jobs.call("work", UnaryOperator.identity()));
  }

  @ParameterizedTest
  @EnumSource
  void aRepeatedTransferCountsOnce(Victim victim) {
    Set<Boolean> countedUnseen = CrashPoint.sweep(victim, ZooKeeperPageTest::transfer);
    assertEquals(victim != Victim.LEADER, countedUnseen.contains(true));
  }

  /** Returns whether the transfer has counted although its call has failed. */
  private static boolean transfer(CrashPoint point) {
    Recipe first = page.create("Bank", point.caller());
    first.call("open", "ada", 100L);
    first.call("open", "bob", 0L);
    point.survivor().sync();
    Set<Map<String, Long>> seen = new HashSet<>();
    var accounts = point.survivor().map("accounts", String.class, Long.class);
    var _ = accounts.watch(_ -> seen.add(accounts.entries()));
    boolean confirmed = point.crashDuring(() -> first.call("transfer", "t", "ada", "bob", 30L));

    Map<String, Long> after = Map.of("ada", 70L, "bob", 30L);
    Recipe second = page.create("Bank", point.survivor());
    boolean counted = second.call("balances").equals(after);
    assertTrue(counted || !confirmed, "a confirmed transfer is lost");
    assertEquals(true, second.call("transfer", "t", "ada", "bob", 30L));
    point.restart();
    assertEquals(after, page.create("Bank", point.caller()).call("balances"));
    assertEquals(Set.of(Map.of("ada", 100L, "bob", 0L), after), seen);
    return counted && !confirmed;
  }

  @ParameterizedTest
  @EnumSource
  void aTenantNeitherExceedsNorLosesItsSlots(Victim victim) {
    Set<Boolean> wasFull = CrashPoint.sweep(victim, ZooKeeperPageTest::takeSlots);
    assertTrue(wasFull.contains(false));
    assertTrue(victim == Victim.LEADER || wasFull.contains(true));
  }

  /** Returns whether the dead job has kept its slot for a while. */
  private static boolean takeSlots(CrashPoint point) {
    Recipe first = page.create("Slots", point.caller(), 2);
    Recipe second = page.create("Slots", point.survivor(), 2);
    List<Lease> running = new ArrayList<>(List.of(tryTake(second).orElseThrow()));
    point.crashDuring(() -> tryTake(first).orElseThrow().close());
    point.survivor().sync();
    tryTake(second).ifPresent(running::add);
    boolean wasFull = running.size() == 1;

    point.outlastLeases();
    tryTake(second).ifPresent(running::add);
    point.restart();
    tryTake(page.create("Slots", point.caller(), 2)).ifPresent(running::add);
    assertEquals(List.of(true, true), running.stream().map(Lease::isCurrent).toList());
    return wasFull;
  }

  private static Optional<Lease> tryTake(Recipe slots) {
    return ((Optional<?>) slots.call("tryTake", "acme")).map(Lease.class::cast);
  }

  @ParameterizedTest
  @EnumSource
  void aListenerGetsOnlyWholeSettings(Victim victim) {
    Set<Boolean> counted = CrashPoint.sweep(victim, ZooKeeperPageTest::changeSettings);
    // The request of any other caller has left its node before the first crash point.
    assertEquals(victim == Victim.CALLER_THAT_LEADS ? Set.of(true, false) : Set.of(true), counted);
  }

  private static boolean changeSettings(CrashPoint point) {
    Map<String, String> old = Map.of("db/host", "db1", "db/port", "1");
    Map<String, String> next = Map.of("db/host", "db2", "db/port", "2");
    Recipe settings = page.create("Settings", point.caller());
    settings.call("change", old);
    settings.call("change", Map.of("mail/host", "mx"));
    Set<Map<String, String>> seen = new HashSet<>();
    Map<String, Map<String, String>> latest = new HashMap<>();
    Consumer<String> follow =
        node -> {
          Consumer<Map<String, String>> listener =
              values -> {
                seen.add(values);
                latest.put(node, values);
              };
          page.create("Settings", point.swarm.node(node)).call("follow", "db/", listener);
        };
    point.swarm.nodes().forEach(follow);
    boolean confirmed = point.crashDuring(() -> settings.call("change", next));

    point.restart();
    point.swarm.nodes().forEach(follow);
    point.swarm.advance(ofSeconds(1));
    boolean counted = seen.contains(next);
    assertTrue(counted || !confirmed, "a confirmed change is lost");
    assertEquals(counted ? Set.of(old, next) : Set.of(old), seen);
    assertEquals(Set.of(counted ? next : old), Set.copyOf(latest.values()));
    return counted;
  }
}

package dev.starling.testkit.data;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What calls cost that follow each other without a pause, on a LAN. Node a leads. */
class SteadyCallsTest {
  private static final List<String> VOTERS = List.of("a", "b", "c");

  private final VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
  private final List<Long> millisOfCalls = new ArrayList<>();
  private int made;
  private boolean stops;

  @BeforeEach
  void elect() {
    swarm.add("a", "b", "c", "caller", "reader");
    for (String node : swarm.nodes()) {
      swarm.configure(
          node,
          it -> {
            if (VOTERS.contains(node)) {
              it.dataDirectory(Path.of("data"));
            } else {
              it.role(Role.OBSERVER);
            }
          });
      for (String other : swarm.nodes()) {
        if (node.compareTo(other) < 0) {
          worldOf(swarm).setLatency(node, other, ofNanos(100_000));
        }
      }
    }
    for (String node : swarm.nodes()) {
      swarm.start(node);
      swarm.advance(ofSeconds(1));
    }
    swarm.advance(ofSeconds(15));
    VOTERS.forEach(voter -> worldOf(swarm).disks().slowDown(voter, ofMillis(1)));
    assertEquals(Role.COMMANDER, swarm.node("a").topology().role());
  }

  @AfterEach
  void endTasks() {
    swarm.nodes().forEach(swarm::kill);
  }

  private SharedMap<Integer, Integer> map(String node) {
    return swarm.node(node).map("m", Integer.class, Integer.class);
  }

  private void repeat(Supplier<CompletionStage<?>> call) {
    long began = swarm.elapsed().toMillis();
    var _ =
        call.get()
            .thenRun(() -> {
              made++;
              millisOfCalls.add(swarm.elapsed().toMillis() - began);
              if (!stops) {
                repeat(call);
              }
            });
  }

  private void claimSteadily(SharedMap<Integer, Integer> map) {
    repeat(() -> map.async().putIfAbsent(made, 1));
    awaitCalls(100);
  }

  private void awaitCalls(int more) {
    int last = made + more;
    assertTrue(swarm.advanceUntil(() -> made >= last, ofSeconds(30)));
  }

  private <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    for (int step = 0; step < 10_000 && !future.isDone(); step++) {
      swarm.advance(ofNanos(200_000));
    }
    assertTrue(future.isDone());
    return future.join();
  }

  private long syncs() {
    return VOTERS.stream().mapToLong(it -> worldOf(swarm).disks().journalFolder(it).syncs()).sum();
  }

  private double syncsOfACall() {
    long before = syncs();
    int first = made;
    awaitCalls(500);
    return (double) (syncs() - before) / (made - first);
  }

  @Test
  @Tag("slow")
  void aCallSyncsTheDisksOfAMajorityOnce() {
    claimSteadily(map("caller"));

    double syncs = syncsOfACall();
    assertTrue(syncs < 3, "syncs: " + syncs);
  }

  @ParameterizedTest
  @CsvSource({"a", "b", "c"})
  void anyVoterHasAllButTheLastBatchOnItsDiskSoon(String voter) {
    claimSteadily(map("caller"));
    stops = true;
    swarm.advance(ofMillis(60));

    swarm.nodes().forEach(swarm::cutPower);
    swarm.start(voter);

    assertTrue(map(voter).size() >= made - 1, map(voter).size() + " of " + made);
  }

  @Test
  @Tag("slow")
  void entriesThatExpireAllTheTimeShareTheSyncsOfTheirRemovals() {
    claimSteadily(map("caller").expireAfterWrite(ofMillis(200)));
    awaitCalls(200);

    double syncs = syncsOfACall();
    assertTrue(syncs < 3.3, "syncs: " + syncs);
    stops = true;
    swarm.advance(ofMillis(300));
    swarm.nodes().forEach(node -> assertEquals(0, map(node).size(), node));
  }

  @Test
  void aNodeThatNeitherVotesNorCallsGetsEachResultAtOnce() {
    claimSteadily(map("caller"));

    for (int round = 0; round < 20; round++) {
      int last = made - 1;
      swarm.advance(ofMillis(1));
      assertTrue(map("reader").get(last).isPresent());
    }
  }

  @Test
  void aFewCallsOfANodeReachAllAtOnceBesideTheSteadyOnesOfAnother() {
    claimSteadily(map("caller"));

    for (int key = -10; key < 0; key++) {
      await(map("b").async().putIfAbsent(key, 1));
      swarm.advance(ofMillis(1));
      assertTrue(map("reader").get(key).isPresent());
    }
  }

  @ParameterizedTest
  @CsvSource({"b, frozen", "c, frozen", "b, far", "c, far", "b, stalled", "c, stalled"})
  @Tag("slow")
  void aVoterThatBecomesSlowCostsAFewMillisecondsOnce(String voter, String fault) {
    claimSteadily(map("caller"));
    millisOfCalls.clear();

    switch (fault) {
      case "frozen" -> swarm.stop(voter);
      case "far" -> swarm.link("a", voter).roundTrip(ofMillis(50));
      default -> worldOf(swarm).disks().stall(voter, ofSeconds(3));
    }
    awaitCalls(300);

    List<Long> late = millisOfCalls.stream().filter(millis -> millis > 5).toList();
    assertTrue(late.size() <= 2 && late.stream().allMatch(it -> it <= 15), "late: " + late);
  }

  @Test
  void theNextHolderOfALockDoesNotWaitForTheNextBatchOfResults() {
    claimSteadily(map("caller"));
    List<Long> waits = new ArrayList<>();

    for (int round = 0; round < 20; round++) {
      String node = round % 2 == 0 ? "caller" : "reader";
      long began = swarm.elapsed().toMillis();
      Lease lease = await(swarm.node(node).lock("n").acquireAsync(ofSeconds(5)));
      waits.add(swarm.elapsed().toMillis() - began);
      assertEquals(round, map(node).get(-1).orElse(0));
      await(map(node).async().update(-1, old -> old.orElse(0) + 1));
      await(lease.closeAsync());
    }

    assertTrue(waits.stream().skip(2).allMatch(millis -> millis <= 6), "ms: " + waits);
  }

  @Test
  void aReadDoesNotWaitForTheNextBatchOfTheLeadersPlainWrites() {
    for (int round = 0; round < 100; round++) {
      var _ = map("a").put(-1, round);
      var _ = map("a").put(-2, round);
      swarm.advance(ofMillis(2));
      long began = swarm.elapsed().toMillis();

      assertEquals(round, await(map("reader").async().getLatest(-1)).orElseThrow());

      assertTrue(round == 0 || swarm.elapsed().toMillis() - began <= 6, "round " + round);
    }
  }

  @ParameterizedTest
  @CsvSource({"0", "300", "600", "900", "1200", "1500"})
  @Tag("slow")
  void callsThatTheLeaderStillGathersCountOnceIfItLeaves(long micros) {
    for (int i = 0; i < 8; i++) {
      int key = i / 2;
      String node = i % 2 == 0 ? "caller" : "reader";
      repeat(() -> map(node).async().update(key, old -> old.orElse(0) + 1));
      swarm.advance(ofNanos(300_000));
    }
    awaitCalls(200);
    swarm.advance(ofNanos(micros * 1_000));

    swarm.leave("a");
    awaitCalls(200);
    stops = true;
    swarm.advance(ofSeconds(1));

    assertEquals(made, map("reader").asMap().values().stream().mapToInt(it -> it).sum());
    assertTrue(millisOfCalls.stream().allMatch(millis -> millis < 1_000));
  }
}

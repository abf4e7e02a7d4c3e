package dev.starling.testkit.data;

import static dev.starling.testkit.support.DurableFleet.A;
import static dev.starling.testkit.support.DurableFleet.B;
import static dev.starling.testkit.support.DurableFleet.C;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.TypeRef;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.data.MapUpdateScenario.Trouble;
import dev.starling.testkit.support.DurableFleet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link MapUpdateScenario} with many seeds. */
@Tag("full")
class MapUpdateFaultsTest {
  private static final long FIRST = Long.getLong("starling.firstSeed", 1);
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 100 : 6);
  private static final String LOST =
      "update 0 of x is CONFIRMED, has run 1 times, and is there 0 times";
  private static final Quorum THREE = Quorum.majorityOf(3);

  @Test
  void eachUpdateCountsAsItsCallerWasTold() {
    List<String> failures = new ArrayList<>();
    Map<String, Integer> counts = new TreeMap<>();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      String option = "-Dstarling.firstSeed=" + seed + ": ";
      boolean durableAcks = seed % 2 == 0;
      MapUpdateScenario scenario = new MapUpdateScenario(seed, THREE, durableAcks);
      List<Trouble> troubles =
          Arrays.stream(Trouble.values())
              .filter(it -> durableAcks || it != Trouble.POWER_CUT)
              .toList();
      try {
        scenario.run(troubles).stream().limit(3).forEach(what -> failures.add(option + what));
      } catch (AssertionError | RuntimeException e) {
        failures.add(option + e);
      }
      scenario.checker.counts.forEach((kind, count) -> counts.merge(kind, count, Integer::sum));
      scenario.expiry.counts.forEach((kind, count) -> counts.merge(kind, count, Integer::sum));
    }
    System.out.printf("updates of a map: %,d seeds, %s%n", SEEDS, counts);
    assertEquals("", String.join("\n", failures));
    assertTrue(counts.getOrDefault("CONFIRMED present", 0) > 100 * SEEDS);
    for (String kind :
        List.of(
            "hung disks",
            "claim won",
            "claim lost",
            "REFUSED unrun",
            "REFUSED absent",
            "UNKNOWN absent",
            "UNKNOWN present",
            "told of an unknown outcome")) {
      assertTrue(SEEDS < 10 || counts.containsKey(kind), kind + " in " + counts);
    }
  }

  @Test
  void theCheckersFindWhatAPartitionLosesWithoutVoters() {
    VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.ONE);
    swarm.add("a", "b");
    swarm.nodes().forEach(node -> swarm.configure(node, it -> it.quorum(Quorum.ONE)));
    swarm.start("a", "b");
    swarm.advance(ofSeconds(15));
    swarm.cut("a", "b");
    swarm.advance(ofSeconds(60));
    AppendChecker appends = new AppendChecker();
    ExpiryChecker claims = new ExpiryChecker(swarm::elapsed);

    for (String node : swarm.nodes()) {
      AppendChecker.Call append = appends.begin("x");
      append.confirm(lists(swarm, node).update("x", append::append));
      ExpiryChecker.Call claim = claims.begin("x");
      claims.noteWrite(claim.number);
      var map = swarm.node(node).map("claims", String.class, Integer.class);
      claim.succeed(map.putIfAbsent("x", claim.number).orElse(claim.number));
    }
    swarm.healAll();
    swarm.advance(ofSeconds(60));

    assertEquals(List.of(LOST), appends.judge(lists(swarm, "a").entries()));
    assertTrue(claims.judge().get(0).startsWith("x belongs to 0"));
  }

  private static SharedMap<String, List<Integer>> lists(VirtualSwarm swarm, String node) {
    return swarm.node(node).map("lists", String.class, new TypeRef<List<Integer>>() {});
  }

  /** The leader returns last, and the disks of the others were too slow for its update. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCheckerFindsWhatAPowerCutLosesWithoutDurableAcks(boolean durableAcks) {
    DurableFleet fleet = new DurableFleet(1, durableAcks);
    AppendChecker checker = new AppendChecker();
    Consumer<String> append =
        node -> {
          AppendChecker.Call call = checker.begin("x");
          call.confirm(
              lists(fleet.swarm, node)
                  .update(
                      "x",
                      old -> {
                        List.of(B, C).forEach(other -> fleet.disks.stall(other, ofSeconds(1)));
                        return call.append(old);
                      }));
        };

    append.accept(B);
    DurableFleet.VOTERS.forEach(fleet.swarm::cutPower);
    fleet.start(B, C);
    append.accept(C);
    fleet.start(A);

    assertEquals(
        durableAcks ? List.of() : List.of(LOST), checker.judge(lists(fleet.swarm, C).entries()));
  }
}

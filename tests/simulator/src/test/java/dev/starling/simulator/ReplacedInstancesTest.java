package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ordinary events of a deployment. The checker of the service fails if two nodes command. */
@Tag("full")
class ReplacedInstancesTest {
  private static final int SEEDS = 3;

  private static Service threeVoters(long seed) {
    return new Service(seed, Quorum.majorityOf(3), false).start("a", "b", "c");
  }

  @Test
  void theJobRunsThroughARolloutUnderNewNames() {
    for (long seed = 0; seed < SEEDS; seed++) {
      Service service = threeVoters(seed);
      service.checker.takeLongestGap();
      for (String old : List.of("a", "b", "c")) {
        service.start(old + "2");
        assertEquals(List.of(), service.stop(old));
      }
      assertNotEquals("nobody", service.commander());
      assertTrue(service.checker.takeLongestGap().toMillis() < 50);
    }
  }

  @Test
  void theJobRunsThroughBlueAndGreen() {
    for (long seed = 0; seed < SEEDS; seed++) {
      Service service = threeVoters(seed).start("d", "e", "f");
      assertEquals(List.of(), service.stop("a", "b", "c"));
      assertEquals("d", service.commander());
    }
  }

  @Test
  void replacementsBesideTheThirdVoterDoNotElectASecondCommander() {
    for (long seed = 0; seed < SEEDS; seed++) {
      Service service = threeVoters(seed);
      String first = service.commander();
      String second = first.equals("a") ? "b" : "a";
      String third = first.equals("c") ? "b" : "c";
      service.cut(List.of(first, second), List.of(third, "d", "e"));
      service.start("d", "e").await(30);
      assertEquals(first, service.commander());
    }
  }

  @Test
  void anotherProcessWithTheNameOfTheCommanderDoesNotEndItsLease() {
    for (Quorum quorum : List.of(Quorum.majorityOf(3), Quorum.ofSize(2))) {
      Service service = new Service(1, quorum, false).start("a", "b", "c");
      String first = service.commander();
      List<String> others = new ArrayList<>(List.of("a", "b", "c", "twin"));
      others.remove(first);
      service.world.addTwin("twin", first);
      service.cut(List.of(first), others);
      service.start("twin");
      assertTrue(others.contains(service.commander()));
    }
  }

  @Test
  void theLongestRunningNodeWinsAndCanBeDemoted() {
    for (long seed = 0; seed < 2 * SEEDS; seed++) {
      Service service =
          new Service(seed, seed % 2 == 0 ? Quorum.ofSize(2) : Quorum.majorityOf(3), false);
      service.world.add("old", "young");
      service.world.start("old");
      service.await(3).start("young");
      assertEquals("old", service.commander());
      service.promote("young", "old", Role.WINGMATE);
      assertEquals("young", service.commander());
    }
  }

  @Test
  void anInstanceThatHasLeftIsNoProblemWhileDiscoveryStillListsIt() {
    Service service = threeVoters(1).start("d");
    assertEquals(List.of(), service.stop("a"));
    for (int poll = 0; poll < 7; poll++) {
      for (String host : List.of("b", "c", "d")) {
        service.on(
            host,
            (core, now) ->
                core.connector().handleDiscovered(now, "dns", 9, "a", Duration.ofSeconds(30)));
        assertEquals(List.of(), service.world.requireProcess(host).core().problems().all());
      }
    }
  }
}

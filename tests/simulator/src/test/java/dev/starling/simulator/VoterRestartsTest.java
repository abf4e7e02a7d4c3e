package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.testkit.world.Shutdown;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Voters that stop and return with their data directories. */
@Tag("full")
class VoterRestartsTest {
  private static final List<Quorum> QUORUMS = List.of(Quorum.majorityOf(3), Quorum.ofSize(2));

  @Test
  void theRestartOfAFollowerThatHasStoredLocksCostsNoTerm() {
    for (Quorum quorum : List.of(Quorum.majorityOf(3), Quorum.ONE)) {
      Service service = new Service(3, quorum, true).start("a", "b", "c");
      service.on("a", (core, now) -> core.locks().shards(now).join(now, "g", 1, owned -> {}));
      long terms = service.checker.terms();

      service.stop("c");
      service.start("c").world.kill("b");
      service.start("b");

      assertEquals(terms, service.checker.terms(), quorum::toString);
      assertEquals("a", service.commander());
    }
  }

  @Test
  void nodesThatMayOnlyJoinAreReadyAfterARestartOfAll() {
    for (Quorum quorum : QUORUMS) {
      for (int gapMillis : List.of(0, 2_000, 10_000)) {
        Service service = new Service(gapMillis, quorum, true).start("a", "b", "c");
        List.of("a", "b", "c").forEach(service.world::kill);
        service.world.setJoinOnly(true);
        List<String> hosts = List.of("new", "c", "b", "a");
        service.world.add("new");
        for (String host : hosts) {
          service.world.start(host);
          service.world.advance(Duration.ofMillis(gapMillis));
        }

        assertNotEquals("nobody", service.await(20).commander());
        for (String host : hosts) {
          assertTrue(service.isReady(host), host + ", " + quorum + ", " + gapMillis + " ms");
        }
      }
    }
  }

  @Test
  void anyMajorityElectsAfterAllWereStoppedAtAboutTheSameTime() {
    for (String order : List.of("abc", "cba", "bac")) {
      for (int gapMillis : List.of(0, 3, 20, 200, 900)) {
        Service service = new Service(gapMillis, Quorum.majorityOf(3), true).start("a", "b", "c");
        List<String> hosts = List.of(order.split(""));
        List<Shutdown> stops = new ArrayList<>();
        for (String host : hosts) {
          stops.add(service.terminate(host));
          service.world.advance(Duration.ofMillis(gapMillis));
        }
        service.await(1);
        assertTrue(stops.stream().allMatch(stop -> stop.isOver() && stop.missed().isEmpty()));

        service.start(hosts.get(0), hosts.get(1));

        assertNotEquals("nobody", service.commander(), order + ", " + gapMillis + " ms");
      }
    }
  }

  @Test
  void aNewCommanderDoesNotCountOnAVoterWhoseLeavingItHasMissed() {
    Service service = new Service(1, Quorum.majorityOf(3), true).start("a", "b", "c");
    service.world.stall("c", "b", Duration.ofSeconds(2));

    Shutdown first = service.terminate("c");
    service.world.advance(Duration.ofMillis(100));
    assertTrue(first.isOver());
    assertEquals(List.of(), service.stop("a"));

    assertEquals("b", service.await(20).commander());
  }

  @Test
  void aVoterThatStaysStillCommandsAlone() {
    Service service = new Service(1, Quorum.majorityOf(3), true).start("a", "b", "c");

    assertEquals(List.of(), service.stop("a", "b"));

    assertEquals("c", service.await(20).commander());
    assertEquals(List.of("c"), service.seats("c"));
  }
}

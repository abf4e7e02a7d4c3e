package dev.starling.testkit.locks;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A lease and its entries end together. */
@Tag("slow")
class EntriesOfLeasesTest {
  private static final Duration WAIT = ofSeconds(30);

  private VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));

  private void start(List<String> nodes) {
    for (String node : nodes) {
      swarm.add(node);
      swarm.configure(node, it -> it.dataDirectory(Path.of("data")));
      swarm.start(node);
      swarm.advance(ofSeconds(1));
    }
    swarm.advance(ofSeconds(15));
    assertEquals("a", swarm.node("b").topology().commander().orElseThrow().node());
  }

  private SharedMap<String, Integer> slots(String node) {
    return swarm.node(node).map("slots", String.class, Integer.class);
  }

  private NamedLock lock(String node, String name) {
    return swarm.node(node).lock(name).withoutSharedData();
  }

  private Lease own(String node, NamedLock lock) {
    Lease lease = lock.tryAcquire().orElseThrow();
    slots(node).ownedBy(lease).update(lock.name(), _ -> 1);
    return lease;
  }

  private List<Lease> ownMany(int count) {
    start(List.of("a", "b", "c"));
    List<Lease> leases = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      leases.add(own("c", lock("c", "job-" + i)));
    }
    swarm.advance(ofSeconds(5));
    return leases;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 500})
  void noLeaseOfAPausedMachineOutlastsItsEntryUnderTheNextLeader(int crashMillis) {
    List<Lease> leases = ownMany(120);
    Runnable meanwhile =
        () -> {
          assertTrue(swarm.advanceUntil(() -> slots("b").size() < 120, ofSeconds(22)));
          swarm.advance(ofMillis(crashMillis));
          swarm.kill("a");
          swarm.start("a");
          swarm.advance(ofSeconds(9));
        };
    worldOf(swarm).requireProcess("c").pauseMachine(meanwhile);
    swarm.advance(ofSeconds(40));
    for (Lease lease : leases) {
      assertEquals(lease.isCurrent(), slots("b").get(lease.name()).isPresent(), lease.name());
    }
  }

  @Test
  void theEntriesDoNotWaitForASilentVoter() {
    ownMany(200);
    swarm.stop("c");
    assertTrue(swarm.advanceUntil(() -> slots("b").size() < 200, ofSeconds(17)));
    assertTrue(swarm.advanceUntil(() -> slots("b").size() == 0, ofMillis(500)));
  }

  @ParameterizedTest
  @CsvSource({"2, a, 60", "2, a, 24", "3, a, 60", "3, c, 60", "3, a, 8", "3, c, 30"})
  void afterASplitWithoutVotersEachLeaseHasItsEntryOrHasEnded(int size, String cut, int seconds) {
    swarm = new VirtualSwarm(size, true, Quorum.ONE);
    List<String> nodes = List.of("a", "b", "c").subList(0, size);
    start(nodes);
    Map<String, Lease> leases = new TreeMap<>();
    List<String> told = new ArrayList<>();
    for (String node : nodes) {
      leases.put(node, own(node, lock(node, node)));
      leases.get(node).onLost(_ -> told.add(node));
    }
    nodes.stream().filter(it -> !it.equals(cut)).forEach(other -> swarm.cut(cut, other));
    swarm.advance(ofSeconds(seconds));
    swarm.healAll();
    swarm.advance(ofSeconds(90));
    leases.forEach((node, lease) -> {
      assertEquals(lease.isCurrent(), slots(node).get(node).isPresent(), node);
      assertEquals(!lease.isCurrent(), told.contains(node), node);
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "take", "take under the next leader"})
  void aRemovalByTheProgramEndsNoLease(String how) {
    swarm = new VirtualSwarm(1, true, Quorum.ONE);
    start(List.of("a", "b", "c"));
    Lease lease = own("c", lock("c", "job"));
    swarm.advance(ofSeconds(1));
    if (how.endsWith("leader")) {
      swarm.leave("a");
    }
    var _ = how.equals("plain") ? slots("b").remove("job") : slots("b").take("job");
    swarm.advance(ofSeconds(30));
    assertEquals(0, slots("c").size());
    assertTrue(lease.isCurrent());
  }

  /** The other side has a leader after 30 s, in whose table the lease runs out 15 s later. */
  @ParameterizedTest
  @CsvSource({"take, 36", "take, 60", "plain, 36", "plain, 60"})
  void aRemovalByTheProgramOnTheOtherSideOfASplitEndsNoLease(String how, int seconds) {
    Lease lease = ownAndCutOffTheLeader();
    swarm.advance(ofSeconds(34));
    var _ = how.equals("plain") ? slots("b").remove("job") : slots("b").take("job");
    swarm.advance(ofSeconds(seconds - 34));
    swarm.healAll();
    swarm.advance(ofSeconds(60));
    assertEquals(0, slots("a").size());
    assertTrue(lease.isCurrent());
  }

  @Test
  void aLeaseEndsWhoseEntryTheNextHolderOnTheOtherSideHasReplaced() throws InterruptedException {
    Lease lease = ownAndCutOffTheLeader();
    Lease next = lock("b", "job").acquire(ofSeconds(90));
    slots("b").ownedBy(next).update("job", _ -> 2);
    next.close();
    swarm.healAll();
    swarm.advance(ofSeconds(60));
    assertFalse(lease.isCurrent());
  }

  @Test
  void releasedLeasesLeaveNoNotes() {
    swarm = new VirtualSwarm(1, true, Quorum.ONE);
    start(List.of("a", "b"));
    for (String node : List.of("a", "b", "a", "b")) {
      own(node, lock(node, "job")).close();
    }
    swarm.advance(ofSeconds(30));
    var overlay = worldOf(swarm).requireProcess("a").core().overlay();
    assertEquals(0, slots("a").size());
    assertEquals(Set.of(), overlay.stamped().atomicEntries().receipts());
  }

  private Lease ownAndCutOffTheLeader() {
    swarm = new VirtualSwarm(1, true, Quorum.ONE);
    start(List.of("a", "b"));
    Lease lease = own("a", lock("a", "job"));
    swarm.advance(ofSeconds(1));
    swarm.cut("a", "b");
    return lease;
  }

  @Test
  void aStopRemovesTheEntriesOfLeasesThatWereAskedToFinishAndKeepsTheirLocks() {
    start(List.of("a", "b", "c"));
    for (NamedLock lock : List.of(lock("c", "open"), lock("c", "limited").atMost(ofSeconds(99)))) {
      var granted = lock.acquireAsync(WAIT);
      assertTrue(swarm.advanceUntil(granted::isDone, WAIT));
      slots("c").ownedBy(granted.join()).update(lock.name(), _ -> 1);
    }
    swarm.leave("c");
    swarm.advance(ofMillis(100));
    assertEquals(Set.of("limited"), slots("b").asMap().keySet());
    assertFalse(lock("b", "open").tryAcquire().isPresent());
  }
}

package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.value.SharedKey;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.support.Await;
import dev.starling.testkit.support.RestrictedFleet;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class RestrictedCostsTest extends RestrictedFleet {
  RestrictedCostsTest() {
    rights = restricted("write:maps/own/{name} tag:state");
  }

  @Test
  void leafPaysNothingForTheWritesTagsAndStartsOfOthers() {
    start(A, TRUCK);
    VirtualLink modem = swarm.link(TRUCK).rate(1_000_000);
    keepOthersBusy(1);
    long before = modem.bytes();
    keepOthersBusy(1);
    long amongFew = modem.bytes() - before;
    List<Integer> kept = keptByLeaf();

    keepOthersBusy(20);

    long amongMany = modem.bytes() - before - amongFew;
    assertTrue(amongMany <= 1.1 * amongFew, amongMany + " bytes against " + amongFew);
    assertEquals(kept, keptByLeaf());
  }

  @Test
  void startsAddNoWritersAndNoKeys() {
    start(A);
    keepOthersBusy(3);
    int keys = core(A).overlay().staged().size();
    keepOthersBusy(3);
    assertEquals(keys, core(A).overlay().staged().size());
    assertEquals(Set.of(A), core(A).overlay().staged().vector().byNode().keySet());
  }

  @Test
  void writeTakesOneSyncOfTheLeaf() {
    start(A, TRUCK);
    var disk = worldOf(swarm).disks().journalFolder(TRUCK);
    long before = disk.syncs();
    for (int i = 1; i <= 5; i++) {
      put(TRUCK, "own", "truck1", "km " + i);
      swarm.advance(ofSeconds(5));
      assertEquals("km " + i, map(A, "own").asMap().get("truck1"));
      assertEquals(i, disk.syncs() - before);
    }
  }

  /** The bounds are 3 % above the figures of the first release with restricted leaves. */
  @ParameterizedTest
  @CsvSource({TRUCK + ", 435", A + ", 328"})
  void aKeyThatChangesOftenAddsLittleToTheJournalOfTheLeaf(String writer, long maxBytes) {
    rights = restricted(GRANTS);
    start(A, TRUCK);
    List<Long> growths = new ArrayList<>();
    for (int i = 100; i < 121; i++) {
      long before = journalBytes();
      put(writer, "own", "position", "km " + i);
      swarm.advance(ofSeconds(5));
      growths.add(journalBytes() - before);
    }
    growths.sort(null);
    assertTrue(growths.get(10) > 0 && growths.get(10) <= maxBytes, growths.toString());
  }

  /** Leaves out the zeros with which a file is prepared. */
  private long journalBytes() {
    long sum = 0;
    for (byte[] file : worldOf(swarm).disks().journalFolder(TRUCK).files().values()) {
      int length = file.length;
      while (length > 0 && file[length - 1] == 0) {
        length--;
      }
      sum += length;
    }
    return sum;
  }

  @Test
  void leafKeepsNoReplacedValues() throws Exception {
    start(A, TRUCK);
    OverlayKey key = new SharedKey(SharedKind.MAP, "own", "truck1").toOverlayKey();
    put(TRUCK, "own", "truck1", "old");
    var old = new WeakReference<>(requireNonNull(core(TRUCK).overlay().staged().get(key)));
    put(TRUCK, "own", "truck1", "new");
    settle();
    // The JVM skips a collection while another test compresses data or loads a class.
    Await.until(
        "the old value is collected",
        () -> {
          System.gc();
          return old.refersTo(null);
        });
  }

  /** Takes the same time for any number of leaves. */
  private void keepOthersBusy(int count) {
    for (int round = 0; round < 2; round++) {
      String state = swarm.elapsed().toString();
      for (int i = 2; i < 2 + count; i++) {
        String other = "truck" + i + "@fleet";
        if (swarm.nodes().contains(other)) {
          swarm.kill(other);
        }
        start(other, A, it -> {});
        var unused = map(other, "own").put("truck" + i, state);
        swarm.node(other).setTag("state", state);
      }
      swarm.advance(ofSeconds(10));
      assertEquals(count, map(A, "own").asMap().values().stream().filter(state::equals).count());
      assertEquals(count, swarm.node(A).monitor().withTag("state", state).size());
    }
  }

  private List<Integer> keptByLeaf() {
    SwarmCore leaf = core(TRUCK);
    return List.of(
        swarm.node(TRUCK).monitor().healthy().size(),
        leaf.rosters().leaves().size(),
        leaf.labels().includingDown().size(),
        leaf.overlay().staged().size(),
        leaf.overlay().staged().vector().toMap().size());
  }

  private SwarmCore core(String node) {
    return worldOf(swarm).requireProcess(node).core();
  }
}

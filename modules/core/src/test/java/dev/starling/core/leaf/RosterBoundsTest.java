package dev.starling.core.leaf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.RosterEntry;
import dev.starling.core.port.Now;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RosterBoundsTest {
  private static final Now NOW = new Now(0, 0);

  private static RosterEntry leaf(int number) {
    return new RosterEntry("t" + number, 1, 1, true, "base", null, RosterEntry.State.HEALTHY, null);
  }

  @Test
  void aFullRosterTakesRemovalsButNoFurtherEntries() {
    ReceivedRosters rosters = new ReceivedRosters("self", node -> true, node -> null);
    int most = ReceivedRosters.MAX_ENTRIES;
    rosters.handleChanges(
        NOW, "base", IntStream.rangeClosed(0, most).mapToObj(RosterBoundsTest::leaf).toList());
    rosters.handleChanges(NOW, "base", List.of(leaf(0).gone(null)));

    rosters.updatePaths();
    assertEquals(most, rosters.takeReports(List.copyOf(rosters.nodes())).size());
    assertEquals(most - 1, rosters.takeReports(List.copyOf(rosters.nodes())).size());
  }

  /** By this time, the monitor tells a revived process from a new one. */
  @Test
  void aRepeatedEntryKeepsTheTimeAtWhichItsProcessWasFirstListed() {
    ReceivedRosters rosters = new ReceivedRosters("self", node -> true, node -> null);
    rosters.handleChanges(NOW, "base", List.of(leaf(0)));
    rosters.handleChanges(new Now(7, 0), "base", List.of(leaf(0)));

    rosters.updatePaths();
    assertEquals(List.of(new Report(leaf(0), "base", 2, 7, 0)), rosters.takeReports(List.of("t0")));
  }

  @Test
  void theLeafThatWasHeardOfLongestAgoIsForgotten() {
    KnownLeaves leaves = new KnownLeaves("self");
    IntStream.range(0, KnownLeaves.MAX).forEach(i -> leaves.set("t" + i, 1, true));
    leaves.set("t0", 1, true);
    leaves.set("new", 1, true);

    assertTrue(leaves.contains("t0"));
    assertFalse(leaves.contains("t1"));
    assertTrue(leaves.contains("self"));
    assertEquals(KnownLeaves.MAX + 1, leaves.names().size());
  }
}

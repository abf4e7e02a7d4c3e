package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.Rights;
import dev.starling.core.port.Now;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class CoreSnapshotsTest {
  private static final int COMMANDING_MILLIS = 30_000;

  @Test
  void commanderOfRestrictedLeavesCopiesItsMembersTwiceEachSecond() {
    CoreSnapshots snapshots = ofCommander(Rights.parse("a@h all\ntruck*@fleet restricted"));
    assertTrue(snapshots.areRecentEnough(at(COMMANDING_MILLIS + 499)));
    assertFalse(snapshots.areRecentEnough(at(COMMANDING_MILLIS + 500)));
  }

  @Test
  void otherCommandersSkipNoUpdate() {
    assertFalse(ofCommander(Rights.ALL).areRecentEnough(at(COMMANDING_MILLIS + 1)));
  }

  private static CoreSnapshots ofCommander(Rights rights) {
    SwarmCore core = LoneCore.core();
    core.handle(at(0), (same, now) -> core.sessions().handleRights(rights));
    core.handle(at(0), (same, now) -> core.topology().handleDiscoveryStarted(now));
    for (int millis = 0; millis <= COMMANDING_MILLIS; millis += 100) {
      core.handle(at(millis), SwarmCore::advance);
    }
    assertTrue(core.topology().commands());
    CoreSnapshots snapshots = new CoreSnapshots("a@h", core, at(COMMANDING_MILLIS));
    snapshots.updateUrgent(at(COMMANDING_MILLIS));
    snapshots.update(at(COMMANDING_MILLIS));
    snapshots.nodes = Arrays.asList(new NodeHealth[200]); // Only their number counts.
    return snapshots;
  }

  private static Now at(long millis) {
    return new Now(millis * 1_000_000, millis);
  }
}

package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.core.api.Voters;
import dev.starling.core.port.Now;
import dev.starling.core.topology.TopologySnapshot;
import java.util.List;
import org.junit.jupiter.api.Test;

class StandbyClockTest {
  private static final class Machine extends StandbyClock {
    long runMillis = 5_000;
    long sleptMillis = 700_000;
    long setMillis = 1_800_000_000_000L;
    long pauseMillis;
    int readings;
    String garbage = "";

    @Override
    long nanos() {
      return runMillis * 1_000_000;
    }

    @Override
    long epochMillis() {
      return runMillis + sleptMillis + setMillis;
    }

    @Override
    String uptime() {
      readings++;
      runMillis += pauseMillis;
      pauseMillis = 0;
      return garbage + (runMillis + sleptMillis) / 1_000 + ".00 12.34\n";
    }

    long countedMillis() {
      Now now = now();
      assertEquals(nanos(), now.nanos());
      return (now.elapsedNanos() - now.nanos()) / 1_000_000;
    }
  }

  private final Machine machine = new Machine();

  StandbyClockTest() {
    assertEquals(0, machine.countedMillis());
  }

  @Test
  void eachStandbyCountsAndTakesOneReading() {
    for (long round = 1; round <= 2; round++) {
      machine.sleptMillis += 65_000;
      assertEquals(round * 65_000, machine.countedMillis());
      machine.runMillis += 9_000;
      assertEquals(round * 65_000, machine.countedMillis());
      assertEquals(1 + round, machine.readings);
    }
  }

  @Test
  void aClockThatIsSetDoesNotCountEvenDuringAPause() {
    for (long step : List.of(3_600_000L, -7_200_000L, 60_000L)) {
      machine.setMillis += step;
      machine.pauseMillis = 4_000;
      assertEquals(0, machine.countedMillis());
    }
    machine.setMillis += 3_600_000;
    machine.sleptMillis += 8_000;
    assertEquals(8_000, machine.countedMillis());
  }

  @Test
  void nothingCountsWithoutAnUptime() {
    machine.garbage = "?";
    machine.sleptMillis += 65_000;
    assertEquals(0, machine.countedMillis());
  }

  @Test
  void aCommandEndsInStandbyWithoutTheEventLoop() {
    Now taken = machine.now();
    TopologySnapshot snapshot =
        new TopologySnapshot(
            "a",
            Quorum.ONE,
            new Commander(1, new Token(1, 1, "a")),
            taken.nanos() + 5_000_000_000L,
            new long[0],
            List.of(),
            1,
            true,
            Voters.NONE);
    PublishedTopology published = new PublishedTopology("a", true, snapshot, taken);
    machine.sleptMillis += 3_000;
    assertSame(snapshot, published.at(machine.now()));
    machine.sleptMillis += 3_000;
    assertNull(published.at(machine.now()).commander(machine.nanos()));
  }
}

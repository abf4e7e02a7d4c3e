package dev.starling.benchmarks.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class EffortTest {
  private final Effort effort = Effort.full(3);

  @Test
  void peersGetAsManySamplesAsStarling() {
    assertEquals(3, effort.pairs(Row.CLUSTER, Contender.STARLING));
    assertEquals(3, effort.pairs(Row.CLUSTER, Contender.PEKKO));
    assertEquals(3, effort.pairs(Row.REPLICATION, Contender.PEKKO));
  }

  @Test
  void theShortRunRepeatsNothing() {
    assertEquals(1, Effort.brief().pairs(Row.PING_PONG, Contender.STARLING));
  }

  @Test
  void slowMeasurementsThatAreNotPublishedRunOnce() {
    assertEquals(1, effort.pairs(Row.REPLICATION, Contender.STARLING_C1));
    assertEquals(1, effort.pairs(Row.SIMULATION, Contender.STARLING));
  }
}

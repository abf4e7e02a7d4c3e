package dev.starling.benchmarks.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class CpuTimesTest {
  private static final CpuTimes START = CpuTimes.parse("cpu  1000 10 500 9000 400 5 20 70 0 0");

  @Test
  void idleTimeDoesNotHideStolenTime() {
    CpuTimes later = CpuTimes.parse("cpu  1200 20 570 99000 900 10 35 170 0 0");

    assertEquals(25, later.since(START).percentStolen());
  }

  @Test
  void nothingIsStolenIfNoTimeHasPassed() {
    assertEquals(0, START.since(START).percentStolen());
  }

  @Test
  void periodsAreWeightedByTheirProcessorTime() {
    assertEquals(5, new CpuTimes(50, 50).plus(new CpuTimes(900, 0)).percentStolen());
  }
}

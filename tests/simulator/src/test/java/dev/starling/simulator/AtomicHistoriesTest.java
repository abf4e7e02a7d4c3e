package dev.starling.simulator;

import dev.starling.simulator.scenario.AtomicHistories;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@link AtomicBug} shows that each of these histories needs its rule. */
class AtomicHistoriesTest {
  @ParameterizedTest
  @EnumSource
  void nobodyGetsAWrongResult(AtomicHistories history) {
    history.run();
  }
}

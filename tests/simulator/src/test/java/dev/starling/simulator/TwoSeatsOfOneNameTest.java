package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.testkit.world.SimulatedProcess;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A voter returns with an empty disk while a seat is free. It gets that seat, and its former one
 * stays missing. For shared data, it is exactly one voter.
 */
class TwoSeatsOfOneNameTest {
  private final Service service = new Service(1, Quorum.majorityOf(5), true);

  @BeforeEach
  void replaceAVoter() {
    service.start("a", "b", "c", "d").stop("d");
    service.world.addTwin("d/new", "d");
    service.world.start("d/new");
    service.await(15);
    assertEquals(List.of("a", "b", "c", "d", "d"), service.seats("a"));
    assertEquals("a", service.commander());
  }

  /** Otherwise the next owner of a shard would wait until a silent voter is suspect. */
  @Test
  void itCountsForAHolder() {
    assertTrue(isMajority("a", "b", "d"));
  }

  @Test
  void itsCopyCountsOnce() {
    assertFalse(isMajority("b", "d"));
    assertFalse(isMajority("d/new", "b"));
    assertTrue(isMajority("d/new", "b", "c"));
  }

  private boolean isMajority(String host, String... others) {
    SimulatedProcess process = service.world.requireProcess(host);
    return process
        .core()
        .overlay()
        .copies()
        .isMajority(process.now(), true, List.of(others)::contains);
  }
}

package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RehearsalTest {
  @Test
  void theFirstLeaderAndItsSuccessorEachConfirmACall() {
    assertTrue(new Rehearsal().play());
  }
}

package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class LeaderClassesTest {
  @Test
  void eachNameIsThatOfAClass() {
    assertTrue(LeaderClasses.load());
  }
}

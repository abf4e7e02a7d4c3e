package dev.starling.core.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a link that holds messages back blames the program. */
class UsageTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFullWindowIsAnOverloadOnlyIfItFillsThePath(boolean metOwnQueue) {
    Usage usage = new Usage(0);
    usage.setFull(0, true);
    for (long second = 1; second <= 60; second++) {
      usage.confirmed(1_000, metOwnQueue);
      usage.next(second * 1_000_000_000, true);
    }
    assertEquals(metOwnQueue, usage.isOverloaded());
  }
}

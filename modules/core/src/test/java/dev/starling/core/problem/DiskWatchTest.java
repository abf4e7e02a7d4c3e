package dev.starling.core.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.port.Now;
import org.junit.jupiter.api.Test;

class DiskWatchTest {
  private static final long SECOND_NANOS = 1_000_000_000;

  private final DiskWatch watch = new DiskWatch();
  private long seconds = -100;
  private long answers;

  private Now now() {
    return new Now(seconds * SECOND_NANOS, 0);
  }

  /** The disk answers after that time, and has more to do. */
  private void sync(int duration) {
    watch.update(now(), true, answers);
    for (int i = 0; i < duration; i++) {
      seconds++;
      watch.update(now(), true, answers);
    }
    watch.update(now(), true, ++answers);
  }

  @Test
  void onlyAPromptAnswerOrTheEndOfTheWorkEndsASilence() {
    for (int round = 0; round < 2; round++) {
      sync(9);
      sync(9);
      assertFalse(watch.isSilent());
      sync(30);
      sync(12);
      assertTrue(watch.isSilent());
      sync(1);
      assertFalse(watch.isSilent());
      sync(30);
      watch.update(now(), false, answers);
      assertFalse(watch.isSilent());
    }
  }

  @Test
  void aPromptAnswerDoesNotEndTheDoubtAfterAStall() {
    assertEquals(0, watch.doubtNanos(now()));
    sync(60);
    sync(1);
    assertEquals(9 * SECOND_NANOS, watch.doubtNanos(now()));
    seconds += 20;
    assertEquals(0, watch.doubtNanos(now()));
  }
}

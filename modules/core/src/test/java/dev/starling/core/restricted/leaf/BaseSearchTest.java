package dev.starling.core.restricted.leaf;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BaseSearchTest {
  private BaseSearch search = new BaseSearch(0);
  private long seconds;

  /** Returns the seconds of the dials, from the beginning of that time. */
  private List<Integer> dialsDuring(int duration, boolean isRefused) {
    List<Integer> dials = new ArrayList<>();
    for (int i = 0; i < duration; i++) {
      if (search.takeTurn(new Now(seconds++ * 1_000_000_000, 0), isRefused)) {
        dials.add(i);
      }
    }
    return dials;
  }

  @Test
  void thePausesGrowToFiveMinutesAndBeginAnewAfterARecovery() {
    for (int i = 0; i < 2; i++) {
      assertEquals(List.of(5, 15, 35, 75, 155, 315, 615, 915), dialsDuring(1_000, true));
      assertEquals(List.of(), dialsDuring(1_000, false));
      search.handleFed();
    }
  }

  @Test
  void leavesBeginAtDifferentTimesAndALostConnectionKeepsThePause() {
    search = new BaseSearch(7_000_000_000L);
    assertEquals(List.of(12, 22, 42), dialsDuring(50, true));
    assertEquals(List.of(), dialsDuring(5, false));
    assertEquals(List.of(40), dialsDuring(50, true));
  }
}

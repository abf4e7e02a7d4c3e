package dev.starling.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Growth is found, and a warm-up or a peak is not mistaken for it. */
class UsageRulesTest {
  /** Judges one sample for each of 30 minutes. */
  private static List<String> violations(IntFunction<String> usageAtMinute) {
    List<Event> events = new ArrayList<>(List.of(Event.parse("0 - spare i1")));
    for (int minute = 0; minute < 30; minute++) {
      events.add(Event.parse(minute * 60 + " - usage " + usageAtMinute.apply(minute)));
    }
    Verdict verdict = new Verdict();
    UsageRules.check(events, verdict);
    return verdict.violations();
  }

  private static void assertGrows(String what, IntFunction<String> usageAtMinute) {
    List<String> violations = violations(usageAtMinute);
    assertEquals(1, violations.size(), violations.toString());
    assertTrue(violations.get(0).contains("keeps growing: " + what), violations.get(0));
  }

  @Test
  void aLeakOfEachKindIsFound() {
    assertGrows("bytes of heap", minute -> 30_000_000 + minute * 300_000 + " 40 90 500000");
    assertGrows("threads", minute -> "30000000 " + (40 + minute / 2) + " 90 500000");
    assertGrows("descriptors", minute -> "30000000 40 " + (90 + minute / 2) + " 500000");
    assertGrows("bytes of the store", minute -> "30000000 40 90 " + (500_000 + minute * 20_000));
  }

  @Test
  void aWarmUpAndAPeakPass() {
    assertEquals(
        List.of(), violations(minute -> Math.min(minute, 9) * 3_000_000 + " 40 90 500000"));
    assertEquals(
        List.of(), violations(minute -> "30000000 " + (minute > 26 ? 90 : 40) + " 90 500000"));
  }
}

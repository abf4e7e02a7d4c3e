package dev.starling.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each rule finds the fault that it is for. */
class ShardRulesTest {
  private static final String GOOD =
      """
      0 - begin 2 90
      1 i1 owns 0 1.1.a 1
      1 i1 owns 1 1.1.a 1
      3 i1 owned 1 1.1.a 3
      4 i2 owns 1 1.2.b 4
      5 - fault CRASH
      6 - signal KILL i1
      9 i3 owns 0 2.1.c 9
      20 - expect-balance 2 i2 i3
      """;

  @ParameterizedTest
  @CsvSource({
    "CRASH, CRASH, ''",
    "1.2.b 4, 1.2.b 2, two owners",
    "KILL, STOP, two owners",
    "2.1.c, 1.0.c, a lower token",
    "2.1.c 9, 2.1.c 11, no owner for 5.000000 s",
    "i3 owns, i2 owns, no balance",
    "i3 owns, i3 other, no owner in the end"
  })
  void finds(String good, String bad, String violation) {
    Verdict verdict = new Verdict();
    ShardRules.check(GOOD.replace(good, bad).lines().map(Event::parse).toList(), verdict);
    assertEquals(
        violation.isEmpty() ? List.of() : List.of(violation),
        verdict.violations().stream().map(line -> line.split(": ", -1)[1]).toList());
  }
}

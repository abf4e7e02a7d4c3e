package dev.starling.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each rule finds the fault that it is for. */
class JobRulesTest {
  private static final String GOOD =
      """
      1 - rollout SURGE
      5.0 i1 job invoices begins
      5.1 i2 job report begins
      6.0 i1 job invoices ends
      6.1 i2 job report ends
      9 - settled
      15 i1 job report begins
      15.5 - signal KILL i1
      35 i2 job report begins
      40 - cron 10 5
      """;

  private static List<String> violations(String history) {
    Verdict verdict = new Verdict();
    JobRules.check(
        history.lines().map(Event::parse).sorted(Comparator.comparingLong(Event::micros)).toList(),
        verdict);
    return verdict.violations().stream().map(line -> line.split(": ", -1)[1]).toList();
  }

  @Test
  void aRunMayBeMissingAfterAKill() {
    assertEquals(List.of(), violations(GOOD));
  }

  @Test
  void aRunThatBeginsBeforeTheLastHasEndedIsFound() {
    assertEquals(List.of("overlap"), violations(GOOD.replace("KILL", "TERM")));
  }

  @Test
  void aSecondRunForOneTimeIsFound() {
    assertEquals(List.of("run twice"), violations(GOOD + "14 i3 job invoices begins"));
  }

  @Test
  void aJobThatHasStoppedRunningIsFound() {
    assertEquals(List.of("invoices does not run any more"), violations(GOOD + "39 - end"));
  }

  @Test
  void aTimeInARolloutWithoutARunIsFound() {
    assertEquals(
        List.of("invoices is skipped in SURGE"),
        violations(GOOD.replace("9 - settled", "16 - settled")));
  }
}

package dev.starling.deployment;

import static dev.starling.deployment.CheckerTest.assertFinds;
import static dev.starling.deployment.CheckerTest.judge;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Each test appends events to the same writes. Sessions live for 3 s. */
class DataRulesTest {
  private static final String WRITES =
      """
      0 - begin 1 1
      1 - write 1 put 0 i1
      1 - write 2 put 1 i1
      1 - write 3 put 2 i1
      1 - write 4 add 0 i1
      1 - write 5 add 0 i1
      1 - write 6 session 0 i1
      1 - start i2
      2 - acked 1
      2 - acked 2
      2 - unknown 3
      2 - acked 4
      2 - unknown 5
      2 - acked 6
      2 - write 7 remove 1 i1
      2 - acked 7
      2 - start i3
      """;

  @Test
  void acceptsEitherOutcomeOfUnacknowledgedWrites() {
    assertAccepts("3 - agreed 3 1 0 0");
    assertAccepts("3 - agreed 3 2 0,2 0");
  }

  @Test
  void findsWrongCounts() {
    assertFinds("the count is 0, not 1 to 2", with("3 - agreed 3 0 0 0"));
    assertFinds("the count is 3, not 1 to 2", with("3 - agreed 3 3 0 0"));
  }

  @Test
  void findsWrongEntries() {
    assertFinds("lost entries: 0", with("3 - agreed 3 1 2 0"));
    assertFinds("removed entries: 1", with("3 - agreed 3 1 0-2 0"));
    assertFinds("nobody wrote: 5-6", with("3 - agreed 3 1 0,5-6 0"));
  }

  @Test
  void findsLossOfWhatAllHadAgreedOn() {
    assertFinds("lost entries: 2", with("3 - agreed 3 1 0,2 0", "4 - agreed 4 1 0 0"));
    assertFinds("the count is 1", with("3 - agreed 3 2 0 0", "4 - agreed 4 1 0 0"));
  }

  @Test
  void demandsOfReadyInstanceWhatWasSafeAtItsStart() {
    assertAccepts("3 i2 first-read 3 0 none none");
    assertFinds("ready instance i3, lost entries: 0", with("3 i3 first-read 3 1 none 0"));
  }

  @Test
  void findsSessionsThatEndAtTheWrongTime() {
    assertAccepts("4 - agreed 4 1 0 none");
    assertFinds("gone early: 0", with("3 - agreed 3 1 0 none"));
    assertFinds("not expired: 0", with("60 - agreed 60 1 0 0"));
  }

  @Test
  void excusesOnlyRecentWritesWhenMajorityIsLost() {
    String lost = "3 - agreed 3 1 0 0\n4 - write 8 put 3 i1\n4 - acked 8\n5 - majority-lost";
    assertAccepts(lost, "6 - agreed 6 1 0 none");
    assertFinds("lost entries: 0", with(lost, "6 - agreed 6 1 none none"));
  }

  @Test
  void demandsTheBackupAfterItsRestore() {
    String lost = "3 - agreed 3 1 0 0\n4 - all-lost\n5 - start i4\n6 i4 first-read 6 0 none none";
    assertAccepts(lost, "7 - restored", "8 - agreed 8 1 0 none");
    assertFinds("lost entries: 0", with(lost, "7 - restored", "8 - agreed 8 1 none none"));
  }

  @Test
  void letsRestoredSessionsLiveAgain() {
    String restored = "3 - agreed 3 1 0 0\n4 - all-lost\n50 - restored";
    assertAccepts(restored, "51 - agreed 51 1 0 0");
    assertFinds("not expired: 0", with(restored, "98 - agreed 98 1 0 0"));
  }

  @Test
  void refusesRunWithoutAnyAcknowledgement() {
    assertFinds("no write was acknowledged", with().replace("acked", "unknown"));
  }

  private static String with(String... events) {
    return WRITES + (String.join("\n", events) + "\n99 - end").strip();
  }

  private static void assertAccepts(String... events) {
    assertEquals(List.of(), judge(with(events)).violations());
  }
}

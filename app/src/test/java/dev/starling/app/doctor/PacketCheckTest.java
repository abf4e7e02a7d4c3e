package dev.starling.app.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.doctor.PacketCheck.End;
import dev.starling.app.doctor.PacketCheck.Trial;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the doctor concludes from two connections. */
class PacketCheckTest {
  @ParameterizedTest
  @CsvSource({
    "STALLED, 900, PASSED, 10000, true, passes in both directions",
    "STALLED, 900, STALLED, 900, false, interface to 940",
    "STALLED, 900, STALLED, 1100, false, two connections",
    "STALLED, 900, DIAL_TIMED_OUT, 0, false, two connections",
    "STALLED, 900, UNCLEAR, 0, false, two connections",
    "UNCLEAR, 0, STALLED, 900, false, two connections",
    "UNCLEAR, 0, UNCLEAR, 0, true, not checked"
  })
  void aStallIsAFindingUnlessTheNextConnectionPasses(
      End first, int firstBytes, End last, int lastBytes, boolean good, String text) {
    CheckResult result =
        PacketCheck.judge("b@h", new Trial(first, firstBytes, ""), new Trial(last, lastBytes, ""));

    assertEquals(good, result.good(), result.text());
    assertTrue(result.text().contains(text), result.text());
  }
}

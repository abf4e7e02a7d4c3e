package dev.starling.core.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the waits of probes, and of the marks between them, say about the delay of others. */
class ForeignDelayTest {
  private static final long TARGET = 60;
  private static final long DOUBT = 24;

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "an empty path,                 p0 60 p1 55 p0 70,     0,   false",
    "the rest of a shared queue,    p0 p0 p70 80,          0,   true",
    "a download begins,             p0 p900 950,           900, true",
    "a probe met a lost packet,     p0 p600 0,             0,   true",
    "jitter with one lucky probe,   p700 p500 p100,        700, true",
    "a longer route,                p260 300 p261 p260,    260, false",
    "a download ends,               p900 p800 p850 400 p0, 0,   true"
  })
  void followsFromProbes(String story, String waits, long expected, boolean varies) {
    ForeignDelay delay = new ForeignDelay();
    for (String wait : waits.split(" ", -1)) {
      if (wait.startsWith("p")) {
        delay.handleProbe(Long.parseLong(wait.substring(1)), true);
      } else {
        delay.handleMark(Long.parseLong(wait), 1_000);
      }
    }
    assertEquals(expected, delay.nanos(TARGET, DOUBT), story);
    assertEquals(varies, delay.varies(TARGET), story);
  }
}

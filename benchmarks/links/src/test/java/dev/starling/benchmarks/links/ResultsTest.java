package dev.starling.benchmarks.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ResultsTest {
  private final Results results = new Results(Profile.BUILT_IN);
  private int number;

  private boolean add(Contender contender, double value, int shaperMillis, int nodesMillis) {
    return results.add(
        contender,
        Profile.RADIO,
        ++number,
        Map.of(Figure.CRITICAL_LOADED, value),
        new Results.Delays(shaperMillis, nodesMillis));
  }

  @Test
  void aFigureNeedsEnoughUndisturbedSamples() {
    add(Contender.STARLING, 700, 20, 1);
    add(Contender.STARLING, Double.POSITIVE_INFINITY, 1, 50);
    add(Contender.STARLING, 500, 1, 1);
    add(Contender.TCP, 9_000, 1, 1);
    assertFalse(add(Contender.TCP, 1, 21, 1));
    assertFalse(add(Contender.TCP, 1, 1, 51));

    assertEquals(
        """
        | work | link | limit | Starling | bare TCP | Erlang | NATS | Mosquitto | ratio |
        | --- | --- | --- | --- | --- | --- | --- | --- | --- |
        | critical message beside twice the link's rate, p90, ms | radio | 400 | 700 (500–timeout) \
        | only 1 of 3 samples | – | – | – | 1.75 (1.25–timeout) × limit |

        The shaper was at most 20 ms late (p99), and the nodes 50 ms (p90). Disturbed samples: 2.
        """,
        results.table(3));
  }

  @Test
  void aRatioPairsTheSamplesWithTheSameNumber() {
    Results.Delays none = new Results.Delays(0, 0);
    results.add(Contender.STARLING, Profile.RADIO, 1, Map.of(Figure.STREAM, 10.0), none);
    results.add(Contender.STARLING, Profile.RADIO, 2, Map.of(Figure.STREAM, 45.0), none);
    results.add(Contender.TCP, Profile.RADIO, 2, Map.of(Figure.STREAM, 50.0), none);
    results.add(Contender.TCP, Profile.RADIO, 1, Map.of(Figure.STREAM, 20.0), none);

    assertTrue(results.table(2).contains("| 0.70 (0.50–0.90) × bare TCP |"), results.table(2));
  }

  @Test
  void latenessIsRoundedUpAndHasABound() {
    Lateness lateness = new Lateness();
    assertEquals(0, lateness.millis(0.99));
    for (int i = 0; i < 9; i++) {
      lateness.add(1_200_000);
    }
    lateness.add(Long.MAX_VALUE / 2);

    assertEquals(2, lateness.millis(0.9));
    assertEquals(10_000, lateness.millis(0.99));
  }
}

package dev.starling.core.dial;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** The ranks and pauses of dials, also of those that resume or go to an address. */
class ReasonsTest {
  private static final String ADDRESS = "depot:443";

  private final ConnectorBench bench = new ConnectorBench(1);
  private final Connector connector = bench.connector;

  @Test
  void theManualHasTheTable() throws IOException {
    List<String> rows =
        Files.readAllLines(Path.of("../../docs/internals/protocols/health.md")).stream()
            .dropWhile(line -> !line.startsWith("| reason |"))
            .skip(2)
            .takeWhile(line -> !line.isEmpty())
            .toList();
    Reason[] reasons = Reason.values();
    assertEquals(reasons.length, rows.size());
    for (int i = 0; i < reasons.length; i++) {
      String row = rows.get(i);
      String longest = String.valueOf(reasons[i].longestPauseNanos / 1e9).replace(".0", "");
      assertTrue(row.startsWith("| " + reasons[i].name().toLowerCase(Locale.ROOT) + " |"), row);
      assertTrue(row.contains(longest.equals("0") ? "| none |" : " " + longest + " s"), row);
      assertTrue(row.endsWith("| " + reasons[i].maxDials + " |"), row);
    }
  }

  @Test
  void theRankDecidesAmongThoseThatAreDue() {
    bench.sighted("stranger", ofMinutes(5));
    bench.steadyMember("member");
    bench.steadyMember("lost");
    connector.handleClosed(bench.now(), "member");
    connector.handleBroken(bench.now(), "lost");
    bench.sleep(ofSeconds(1));
    connector.handleRequested(bench.now(), "requested");
    bench.advance();
    assertEquals(List.of("requested", "lost", "member", "stranger"), bench.dials);
  }

  @Test
  void eachFailedResumptionGetsOneMoreDialUntilTheConnectionEnds() {
    Redials redials = connector.redials();
    redials.handleNotResumed(bench.now(), "b");
    bench.advance(ofMillis(499));
    assertEquals(List.of(), bench.redials);
    bench.advance(ofMillis(1));
    redials.handleNotResumed(bench.now(), "b");
    bench.advance(ofSeconds(5));
    assertEquals(List.of("b"), bench.redials);

    redials.handleRedialed(bench.now(), "b", false);
    bench.advance(ofSeconds(1));
    redials.handleRedialed(bench.now(), "b", true);
    bench.advance(ofSeconds(5));
    redials.handleNotResumed(bench.now(), "b");
    redials.handleDisconnected(bench.now(), "b");
    bench.advance(ofSeconds(5));
    assertEquals(List.of("b", "b"), bench.redials);
  }

  @Test
  void anAddressIsDialedAgainWhenItsNodeIsGone() {
    connector.addAddress(bench.now(), ADDRESS);
    bench.advance();
    bench.connected("base");
    connector.handleFoundAt(bench.now(), ADDRESS, "base");
    bench.advance(ofMinutes(5));
    assertEquals(List.of(ADDRESS), bench.dials);

    connector.handleDisconnected(bench.now(), "base");
    connector.handleLeft(bench.now(), "base");
    bench.advance();
    assertEquals(List.of(ADDRESS, ADDRESS), bench.dials);
  }

  @Test
  void anAddressPausesIfItsNodeHasHungUp() {
    connector.addAddress(bench.now(), ADDRESS);
    bench.advance();
    connector.handleFoundAt(bench.now(), ADDRESS, "base");
    bench.advance(ofMillis(200));
    assertEquals(1, bench.dials.size());
    bench.advance(ofMillis(300));
    assertEquals(2, bench.dials.size());
  }

  @Test
  void anAddressIsDialedUntilABaseAnswers() {
    bench.leaves.add("self");
    connector.addAddress(bench.now(), ADDRESS);
    bench.advance();
    for (String node : List.of("impostor", "impostor", "base")) {
      bench.dials.clear();
      bench.connected(node);
      connector.handleFoundAt(bench.now(), ADDRESS, node);
      bench.advance(ofSeconds(10));
      List<String> expected = node.equals("base") ? List.of() : List.of(ADDRESS);
      assertEquals(expected, bench.dials);
      assertEquals(expected, List.copyOf(bench.failing()));
    }
  }
}

package dev.starling.benchmarks.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class PageTest {
  private static final String PAGE =
      """
      | work | Starling | commit |
      | --- | --- | --- |
      | a (1) | 1 | older |
      | a (1) b | 1 | old |
      | c | 1 | old |

      Setup for old: one machine

      Setup for older: another

      | c | of another table |
      """;

  @Test
  void replacesOnlyTheMeasuredLinesAndTheirSetup() {
    List<String> lines = List.of("| a (1) | $2 |", "| unpublished | 3 |");
    String updated = Page.update(PAGE, lines, "new", "$1");

    assertEquals(
        PAGE.replace("1 | older", "$2 | new").replace("older: another", "new: $1"), updated);
    assertEquals(updated, Page.update(updated, lines, "new", "$1"));
  }

  @Test
  void aCompleteRunIsNamedOnce() {
    List<String> lines = List.of("| a (1) | 1 |", "| a (1) b | 1 |", "| c | 1 |");

    assertEquals(
        PAGE.replaceAll("(?s)old:.*: another", "new: here").replaceAll("old(er)?", "new"),
        Page.update(PAGE, lines, "new", "here"));
  }

  @Test
  void commitsShareTheirSetup() {
    assertEquals(
        PAGE.replace("1 | older", "2 | new")
            .replaceAll("(?s)old:.*: another", "old, new: one machine"),
        Page.update(PAGE, List.of("| a (1) | 2 |"), "new", "one machine"));
  }

  @Test
  void thePublishedPageCanBeUpdated() throws IOException {
    String page = Files.readString(Path.of("..", "..", Page.FILE));

    assertEquals(page, Page.update(page, List.of(), "new", "here"));
  }

  @Test
  void aRunWithoutPublishedLinesChangesNothing() {
    assertEquals(PAGE, Page.update(PAGE, List.of("| unpublished | 3 | new, 1 |"), "new", "here"));
  }

  @Test
  void eachPublishedLineBelongsToAMetric() throws IOException {
    List<String> lines =
        Files.readAllLines(Path.of("..", "..", Page.FILE)).stream()
            .dropWhile(line -> !line.startsWith("| ---"))
            .skip(1)
            .takeWhile(line -> line.startsWith("|"))
            .toList();

    assertFalse(lines.isEmpty());
    for (String line : lines) {
      assertEquals(
          1,
          Arrays.stream(Metric.values()).map(Report::firstCell).filter(line::startsWith).count(),
          line);
    }
  }
}

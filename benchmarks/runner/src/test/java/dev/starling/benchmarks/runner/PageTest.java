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
      | a (1) | 1 | old, 2 |
      | a (1) b | 1 | older, 2 |

      - Commit old: one machine
      - Commit older: another
      """;

  @Test
  void replacesOnlyTheMeasuredLinesAndTheirSetup() {
    List<String> lines = List.of("| a (1) | $2 | new, 1 |", "| unpublished | 3 | new, 1 |");
    String updated = Page.update(PAGE, lines, "new", "$1");

    assertEquals(
        """
        | a (1) | $2 | new, 1 |
        | a (1) b | 1 | older, 2 |

        - Commit new: $1
        - Commit older: another
        """,
        updated);
    assertEquals(updated, Page.update(updated, lines, "new", "$1"));
  }

  @Test
  void aRunWithoutPublishedLinesChangesNothing() {
    assertEquals(PAGE, Page.update(PAGE, List.of("| unpublished | 3 | new, 1 |"), "new", "here"));
  }

  @Test
  void theReadmeKeepsALineInWhichAPeerIsAhead() {
    String head = "| work | Starling | others |\n| --- | --- | --- |\n";
    String readme = head + "| a | 1 | P 2, ahead |\n\nText, ahead\n";
    String behind = "| b | 1 | Q 2, ahead |";

    assertEquals(readme, Page.updateReadme(readme, List.of(behind)));
    assertEquals(
        head + "| a | 3 | P 2 |\n" + behind + "\n\nText, ahead\n",
        Page.updateReadme(readme, List.of("| a | 3 | P 2 |", behind)));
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

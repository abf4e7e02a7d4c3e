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
      | work | Starling |
      | --- | --- |
      | a (1) | 1 |
      | a (1) b | 1 |
      """;

  @Test
  void replacesOnlyTheMeasuredLines() {
    List<String> lines = List.of("| a (1) | $2 |", "| unpublished | 3 |");

    assertEquals(PAGE.replace("(1) | 1", "(1) | $2"), Page.update(PAGE, lines));
  }

  @Test
  void eachPublishedLineBelongsToAMetric() throws IOException {
    List<String> lines =
        Files.readAllLines(Path.of("..", "..", Page.FILE)).stream()
            .dropWhile(line -> !line.equals("## On a LAN"))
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

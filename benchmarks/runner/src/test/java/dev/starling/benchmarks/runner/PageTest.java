package dev.starling.benchmarks.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class PageTest {
  private static final String BEGIN = "<!-- written by benchmarks/run: begin -->";
  private static final String END = "<!-- written by benchmarks/run: end -->";

  @Test
  void replacesOnlyTheTextBetweenTheMarkers() {
    String page = "before\n" + BEGIN + "\nold\n" + END + "\nafter\n";
    assertEquals("before\n" + BEGIN + "\nnew\n" + END + "\nafter\n", Page.replace(page, "new\n"));
  }

  @Test
  void refusesPagesWithoutMarkers() {
    assertThrows(IllegalArgumentException.class, () -> Page.replace(END + BEGIN, "new"));
    assertThrows(IllegalArgumentException.class, () -> Page.replace(BEGIN, "new"));
  }

  @Test
  void theGeneratedPageHasMarkers() throws IOException {
    String page = Files.readString(Path.of("..", "..", "docs", "reference", "performance.md"));
    assertEquals(page, Page.replace(Page.replace(page, "other\n"), between(page)));
  }

  private static String between(String page) {
    return page.substring(page.indexOf(BEGIN) + BEGIN.length() + 1, page.indexOf(END));
  }
}

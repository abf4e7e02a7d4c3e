package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code docs/internals/test-index.md} names a test for each row of {@code limits.md},
 * and that all its tests exist, also those for the statements on security.
 */
class LimitsPageTest {
  private static final Path ROOT = Path.of("..");
  private static final String INDEX = "internals/test-index.md";
  private static final Pattern TEST = Pattern.compile("`(\\w+Test)#(\\w+)`");
  private static final Pattern LINK = Pattern.compile("\\[([^]]*)]\\([^)]*\\)");
  private static final int COLUMNS = 4;

  @Test
  void everyLimitIsInTheIndexOfTests() throws IOException {
    List<String> indexed = rows(INDEX).stream().map(LimitsPageTest::subject).toList();
    List<String> limits = rows("reference/limits.md");
    assertTrue(limits.size() > 10, "the page has a table");
    for (String row : limits) {
      assertEquals(COLUMNS + 1, row.split("\\|").length, row);
      assertTrue(indexed.contains(subject(row)), () -> "not in test-index.md: " + row);
    }
  }

  @Test
  void everyRowOfTheIndexNamesExistingTests() throws IOException {
    for (String row : rows(INDEX)) {
      List<MatchResult> tests = TEST.matcher(row).results().toList();
      assertFalse(tests.isEmpty(), () -> "no test in: " + row);
      for (MatchResult test : tests) {
        assertTrue(source(test.group(1)).contains("void " + test.group(2) + "("), test.group());
      }
    }
  }

  private static List<String> rows(String page) throws IOException {
    return Files.readAllLines(ROOT.resolve("docs").resolve(page)).stream()
        .filter(line -> line.startsWith("| ") && !line.matches("\\| (what|statement|---) \\|.*"))
        .toList();
  }

  /** Returns the first cell of a row, without the targets of its links. */
  private static String subject(String row) {
    return LINK.matcher(row.substring(0, row.indexOf(" | "))).replaceAll("$1");
  }

  private static String source(String className) throws IOException {
    try (Stream<Path> modules = Files.walk(ROOT, 2)) {
      for (Path module : modules.map(path -> path.resolve("src/test/java")).toList()) {
        if (Files.isDirectory(module)) {
          try (Stream<Path> files = Files.walk(module)) {
            Path file = files.filter(f -> f.endsWith(className + ".java")).findFirst().orElse(null);
            if (file != null) {
              return Files.readString(file);
            }
          }
        }
      }
    }
    return "";
  }
}

package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that {@code docs/reference/limits.md} names a test for each limit. */
class LimitsPageTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern TEST = Pattern.compile("`(\\w+Test)#(\\w+)`");
  private static final int COLUMNS = 5;

  @Test
  void everyRowNamesAnExistingTest() throws IOException {
    List<String> lines = Files.readAllLines(ROOT.resolve("docs/reference/limits.md"));
    int rows = 0;
    for (String line : lines) {
      Matcher test = TEST.matcher(line);
      boolean isRow = line.startsWith("| ") && !line.startsWith("| what") && !line.contains("---");
      assertTrue(!isRow || line.split("\\|").length == COLUMNS + 1, line);
      assertTrue(!isRow || test.find(), () -> "no test in: " + line);
      test.reset();
      while (test.find()) {
        assertTrue(source(test.group(1)).contains("void " + test.group(2) + "("), test.group());
        rows++;
      }
    }
    assertTrue(rows > 10, "the page has a table");
  }

  static String source(String className) throws IOException {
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

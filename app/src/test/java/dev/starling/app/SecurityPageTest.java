package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the tests named in {@code docs/operations/security.md} exist. */
class SecurityPageTest {
  private static final Pattern TEST = Pattern.compile("`(\\w+Test)#(\\w+)`");

  @Test
  void namesExistingTests() throws IOException {
    String page = Files.readString(Path.of("..", "docs", "operations", "security.md"));
    List<MatchResult> tests = TEST.matcher(page).results().toList();
    assertTrue(tests.size() > 10, "the page has tables");
    for (MatchResult test : tests) {
      assertTrue(
          LimitsPageTest.source(test.group(1)).contains("void " + test.group(2) + "("),
          test.group());
    }
  }
}

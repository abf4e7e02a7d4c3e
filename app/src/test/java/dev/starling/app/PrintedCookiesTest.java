package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each reader knows a cookie that the manual prints, so its node must listen only on loopback. */
final class PrintedCookiesTest {
  private static final Pattern BLOCK = Pattern.compile("(?s)```.*?```|`[^`\n]+`");
  private static final Pattern COOKIE =
      Pattern.compile("\\.cookie\\(\"|-(set)?cookie[ =][a-z]|_COOKIE=\\w");

  /** These listen on all addresses, whatever their names. */
  private static final Pattern BEAM = Pattern.compile("\\b(iex|erl|elixir) -|RELEASE_");

  @Test
  void noPagePrintsOneForANodeBeyondLoopback() throws IOException {
    List<Path> pages = new ArrayList<>(List.of(Path.of("..", "README.md")));
    for (String folder : List.of("docs", "examples", "deploy")) {
      try (Stream<Path> files = Files.walk(Path.of("..", folder))) {
        files
            .filter(file ->
                file.toString().endsWith(".md")
                    && !file.toString().matches(".*/(node_modules|deps)/.*"))
            .forEach(pages::add);
      }
    }
    assertTrue(pages.size() > 20);
    List<String> exposed = new ArrayList<>();
    for (Path page : pages) {
      BLOCK
          .matcher(Files.readString(page))
          .results()
          .map(block -> block.group())
          .filter(code -> COOKIE.matcher(code).find())
          .filter(code -> !code.contains("@127.0.0.1") || BEAM.matcher(code).find())
          .forEach(code -> exposed.add(page + ": " + code));
    }
    assertEquals(List.of(), exposed);
  }
}

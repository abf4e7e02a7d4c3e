package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that {@code docs/reference/problems.md} has a heading for each code of a problem. */
class ProblemsPageTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern CAUSE =
      Pattern.compile("\\b[cC]ause\\((?:\\s*[\\w.]+,)?\\s*\"([a-z-]+)\"\\)");

  @Test
  void eachCodeHasAHeading() throws IOException {
    Set<String> codes = new TreeSet<>();
    for (Problem.Kind kind : Problem.Kind.values()) {
      codes.add(kind.name().toLowerCase(Locale.ROOT));
    }
    for (Path source : sources()) {
      CAUSE.matcher(Files.readString(source)).results().forEach(it -> codes.add(it.group(1)));
    }
    assertTrue(codes.size() > 60, "the sources declare their codes in the expected way");

    String page = Files.readString(ROOT.resolve("docs/reference/problems.md"));
    codes.removeIf(code -> page.contains("### `" + code + "`"));
    assertEquals(Set.of(), codes);
  }

  private static List<Path> sources() throws IOException {
    List<Path> sources = new ArrayList<>();
    try (Stream<Path> modules = Files.list(ROOT.resolve("modules"))) {
      for (Path folder : modules.map(module -> module.resolve("src/main/java")).toList()) {
        if (Files.isDirectory(folder)) {
          try (Stream<Path> files = Files.walk(folder)) {
            files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
          }
        }
      }
    }
    return sources;
  }
}

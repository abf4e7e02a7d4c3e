package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Keeps the language of the machine out of the sources. Error Prone adds the checks for default
 * character sets and for conversions of case.
 */
@Tag("full")
class LanguageRulesTest {
  private static final Pattern COMMENT = Pattern.compile("(?m)^\\s*(/\\*|\\*|//).*");
  private static final String COMPARISON =
      "\\.(contains|startsWith|endsWith|equals|equalsIgnoreCase|indexOf|matches|matcher|compile)\\(";
  private static final Pattern SEARCHES_A_MESSAGE =
      Pattern.compile(
          "(getMessage\\(\\)|getLocalizedMessage\\(\\)|Causes\\.describe\\(\\w+\\))\\)?\\s*"
              + "(\\.toLowerCase\\([\\w.]*\\)\\s*)?"
              + COMPARISON
              + "|"
              + COMPARISON
              + "\\s*(String\\.valueOf\\()?\\w+\\.getMessage\\(\\)|"
              + COMPARISON
              + "\\s*\"[^\"]*(?i:refused|connection reset|in use|broken pipe|no space|unreachable"
              + "|no route|denied|no such|timed out|too many open|not permitted|read-only file)");
  private static final Pattern FORMATS_NUMBERS =
      Pattern.compile("\"[^\"\n]*(?<!%)%[-+0-9$,.(]*[defg]|NumberFormat\\.|new DecimalFormat");

  /** The first knows the system's messages; the second reads only messages of the JDK itself. */
  private static final Set<String> READ_MESSAGES = Set.of("SystemErrors.java", "FailureText.java");

  @Test
  void noDecisionDependsOnTheWordsOfAnError() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : sources("modules", "app")) {
      if (!READ_MESSAGES.contains(file.getFileName().toString())) {
        searchesOfMessages(Files.readString(file)).forEach(code -> found.add(file + ": " + code));
      }
    }
    assertEquals(List.of(), found, "the C library translates its messages; use SystemErrors");
  }

  /** The command line sets the locale of its JVM, which a library must not do. */
  @Test
  void librariesWriteNumbersAlikeInAllLocales() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : sources("modules")) {
      localNumbers(Files.readString(file)).forEach(code -> found.add(file + ": " + code));
    }
    assertEquals(List.of(), found, "use %s, or String.format with Locale.ROOT");
  }

  @Test
  void theRulesDetectViolations() {
    for (String code :
        List.of(
            "String.valueOf(e.getMessage()).contains(WORDS);",
            "WORDS.equals(e.getMessage());",
            "Causes.describe(e).toLowerCase(Locale.ROOT).startsWith(WORDS);",
            "text.contains(\"Address already in use\");")) {
      assertEquals(1, searchesOfMessages(code).size(), code);
    }
    assertEquals(2, localNumbers("\"%d s\".formatted(1); String.format(\"%.1f\", 1.0);").size());
    assertEquals(List.of(), localNumbers("String.format(Locale.ROOT, \"%d s\", 1);"));
  }

  private static List<String> searchesOfMessages(String source) {
    return statements(source)
        .filter(code -> code.contains("\"") || code.contains("Message") || code.contains("Causes"))
        .filter(code -> SEARCHES_A_MESSAGE.matcher(code).find())
        .toList();
  }

  private static List<String> localNumbers(String source) {
    return statements(source)
        .filter(
            code -> (code.contains("%") || code.contains("Format")) && !code.contains("Locale."))
        .filter(code -> FORMATS_NUMBERS.matcher(code).find())
        .toList();
  }

  private static Stream<String> statements(String source) {
    return Stream.of(COMMENT.matcher(source).replaceAll("").split("(?<=\\));", -1))
        .map(String::strip);
  }

  private static List<Path> sources(String... folders) throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String folder : folders) {
      // Walks no build output, which changes while other modules are tested.
      try (Stream<Path> modules = Files.walk(Path.of("..", folder), 1)) {
        for (Path module : modules.toList()) {
          addSources(module.resolve("src/main/java"), sources);
        }
      }
    }
    assertTrue(sources.size() > 100, sources.toString());
    return sources;
  }

  private static void addSources(Path root, List<Path> sources) throws IOException {
    if (Files.isDirectory(root)) {
      try (Stream<Path> files = Files.walk(root)) {
        files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
      }
    }
  }
}

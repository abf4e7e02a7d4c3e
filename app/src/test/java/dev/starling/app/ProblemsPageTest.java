package dev.starling.app;

import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.problem.ProblemCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares {@code docs/reference/problems.md} with {@link ProblemCause}. */
class ProblemsPageTest {
  private static final Path PAGE = Path.of("..", "docs", "reference", "problems.md");
  private static final Pattern SECTION =
      Pattern.compile("^### ([^\n]*)\n(.*?)(?=^##|\\z)", Pattern.MULTILINE | Pattern.DOTALL);
  private static final Map<String, List<ProblemCause>> CAUSES_BY_CODE =
      new TreeMap<>(Arrays.stream(ProblemCause.values()).collect(groupingBy(ProblemCause::code)));

  @Test
  void eachCodeHasASectionAndEachSectionACode() throws IOException {
    assertEquals(CAUSES_BY_CODE.keySet(), sectionsByCode().keySet());
  }

  @Test
  void eachCauseHasACompleteEntryThatQuotesTheAdviceOfTheNode() throws IOException {
    Map<String, String> sections = sectionsByCode();
    for (ProblemCause cause : ProblemCause.values()) {
      String section = sections.getOrDefault(cause.code(), "");
      int causes = CAUSES_BY_CODE.get(cause.code()).size();

      assertTrue(section.contains("Kind: `" + cause.kind().code() + "`."), "the kind of " + cause);
      for (String part : List.of("**Subject: ", "**Data at risk?**", "**What to do:**")) {
        int found = section.split(Pattern.quote(part), -1).length - 1;
        assertTrue(found >= causes, "each cause of " + cause.code() + " needs " + part);
      }
      assertTrue(plain(section).contains(plain(cause.advice())), "the advice of " + cause);
    }
  }

  @Test
  void onlyTheCodeOfAKindHasSeveralCauses() {
    for (ProblemCause cause : ProblemCause.values()) {
      if (CAUSES_BY_CODE.get(cause.code()).size() > 1) {
        assertEquals(cause.kind().code(), cause.code());
      }
    }
    for (Problem.Kind kind : Problem.Kind.values()) {
      assertTrue(CAUSES_BY_CODE.containsKey(kind.code()), kind.code());
    }
  }

  private static Map<String, String> sectionsByCode() throws IOException {
    Map<String, String> sections = new TreeMap<>();
    Matcher section = SECTION.matcher(Files.readString(PAGE));
    while (section.find()) {
      String code = section.group(1).replace("`", "");
      assertNull(sections.put(code, section.group(2)), code + " has two sections");
    }
    return sections;
  }

  private static String plain(String text) {
    return text.replaceAll("[`\"]", "").replaceAll("\\s+", " ").toLowerCase(Locale.ROOT);
  }
}

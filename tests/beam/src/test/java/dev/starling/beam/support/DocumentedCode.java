package dev.starling.beam.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A code block of a page in {@code docs}.
 *
 * @param language the language of the block, such as {@code elixir}
 */
public record DocumentedCode(String language, String code) {
  private static final Pattern BLOCK =
      Pattern.compile("^```(\\w+)\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE);
  private static final Pattern RESULT = Pattern.compile("^[#%] => ");

  public static List<DocumentedCode> of(String page) throws IOException {
    return in(read(page));
  }

  /** Returns the blocks above a heading, which the page must have. */
  public static List<DocumentedCode> before(String page, String heading) throws IOException {
    String text = read(page);
    return in(text.substring(0, text.indexOf(heading)));
  }

  /** Returns the blocks from a heading, which the page must have, to its end. */
  public static List<DocumentedCode> after(String page, String heading) throws IOException {
    String text = read(page);
    return in(text.substring(text.indexOf(heading)));
  }

  private static String read(String page) throws IOException {
    return Files.readString(Path.of("..", "..", "docs", page));
  }

  private static List<DocumentedCode> in(String text) {
    Matcher blocks = BLOCK.matcher(text);
    return blocks.results().map(each -> new DocumentedCode(each.group(1), each.group(2))).toList();
  }

  /**
   * Evaluates the code. Compares results with the comments that start with {@code =>}, in which
   * {@code …} stands for anything.
   */
  public void run(UnaryOperator<String> evaluate) {
    StringBuilder code = new StringBuilder();
    for (String line : code().lines().toList()) {
      Matcher result = RESULT.matcher(line);
      if (result.find()) {
        check(line.substring(result.end()), evaluate.apply(code.toString()), code.toString());
        code.setLength(0);
      } else {
        code.append(line).append('\n');
      }
    }
    if (!code.isEmpty()) {
      evaluate.apply(code.toString());
    }
  }

  private static void check(String expected, String actual, String code) {
    if (!expected.contains("…")) {
      assertEquals(expected, actual, code);
    } else {
      String pattern = Pattern.quote(expected).replace("…", "\\E.*\\Q");
      assertTrue(actual.matches(pattern), () -> code + "returns " + actual + ", not " + expected);
    }
  }
}

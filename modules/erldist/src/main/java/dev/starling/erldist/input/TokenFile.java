package dev.starling.erldist.input;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A file with one token per line, as servers and clients read it.
 *
 * @param tokens not empty
 * @param warnings about lines that hardly mean what they say; none contains a token
 */
public record TokenFile(List<String> tokens, List<String> warnings) {
  private static final Pattern TOKEN = Pattern.compile("[!-~]+");

  /**
   * Reads a file or a pipe. Blocks.
   *
   * @throws IOException if it contains no token; the message names the file and the reason
   */
  public static TokenFile read(Path file) throws IOException {
    TextFile text = TextFile.read(file, TextFile.MAX_SECRET_BYTES);
    List<TextFile.Line> lines =
        text.lines().stream().filter(line -> !line.text().isBlank()).toList();
    List<String> tokens = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    for (TextFile.Line line : text.entries()) {
      if (!TOKEN.matcher(line.text()).matches()) {
        throw line.problem(
            "is no token; accepted: one token per line, in visible ASCII characters");
      }
      tokens.add(line.text());
      Doubts.about(line.text())
          .ifPresent(doubt -> warnings.add(Doubts.warning(line.origin() + ": the token", doubt)));
    }
    // A generated token may start with #.
    for (TextFile.Line line : lines) {
      String word = line.text().strip();
      if (word.startsWith("#") && word.length() > 1 && TOKEN.matcher(word).matches()) {
        if (lines.size() == 1) {
          tokens.add(word);
          warnings.add(Doubts.warning(line.origin() + ": the only token", "starts with #"));
        } else {
          warnings.add(line.origin() + " starts with #, so it is a comment and no valid token");
        }
      }
    }
    if (tokens.isEmpty()) {
      throw new IOException(file + " contains no token; accepted: one token per line");
    }
    return new TokenFile(List.copyOf(tokens), List.copyOf(warnings));
  }

  @Override
  public String toString() {
    return tokens.size() + " tokens";
  }
}

package dev.starling.server.http.transport;

import dev.starling.erldist.callback.InputFiles;
import dev.starling.erldist.callback.RetryLog;
import dev.starling.erldist.input.Doubts;
import dev.starling.erldist.input.TextFile;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Secrets of which each grants the same access: one that is fixed, or the lines of a file that may
 * change. To replace a token without interruption, add the new one to the file, then change the
 * clients, then remove the old one.
 */
public final class Tokens {
  private static final System.Logger LOG = System.getLogger(Tokens.class.getName());
  private static final Pattern TOKEN = Pattern.compile("[!-~]+");
  private static final int MAX_WARNINGS = 10;

  private final @Nullable Path file;
  private volatile List<String> valid;
  private final RetryLog problems = new RetryLog(LOG, "the tokens stay the same");

  private Tokens(@Nullable Path file, List<String> valid) {
    this.file = file;
    this.valid = valid;
  }

  /** Returns a single token that never changes. */
  public static Tokens of(String token) {
    return new Tokens(null, List.of(token));
  }

  /**
   * Reads a file with one token per line.
   *
   * @throws IOException if it contains none; the message names the file and the reason
   */
  public static Tokens inFile(Path file) throws IOException {
    Content content = read(file);
    content.warn();
    return new Tokens(file, content.tokens());
  }

  /**
   * Returns the token of a file that a client uses.
   *
   * @throws IOException as for {@link #inFile}
   */
  public static String first(Path file) throws IOException {
    return read(file).tokens().get(0);
  }

  private record Content(List<String> tokens, List<String> warnings) {
    void warn() {
      warnings.stream().limit(MAX_WARNINGS).forEach(warning -> LOG.log(Level.WARNING, warning));
    }
  }

  private static Content read(Path file) throws IOException {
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
    return new Content(List.copyOf(tokens), warnings);
  }

  /** Compares in constant time. */
  public boolean contain(String given) {
    byte[] bytes = given.getBytes(StandardCharsets.UTF_8);
    boolean found = false;
    for (String token : valid) {
      found |= MessageDigest.isEqual(token.getBytes(StandardCharsets.UTF_8), bytes);
    }
    return found;
  }

  /** Reads the file again. If it is not usable, the tokens stay the same. */
  public synchronized void refresh() {
    if (file == null || InputFiles.isPipe(file)) {
      return;
    }
    try {
      Content read = read(file);
      problems.succeeded();
      if (!read.tokens().equals(valid)) {
        valid = read.tokens();
        read.warn();
        LOG.log(Level.INFO, "the tokens in {0} have changed and are in use", file);
      }
    } catch (IOException e) {
      problems.failed(String.valueOf(e.getMessage()));
    }
  }
}

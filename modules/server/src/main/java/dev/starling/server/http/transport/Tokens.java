package dev.starling.server.http.transport;

import dev.starling.erldist.callback.InputFiles;
import dev.starling.erldist.callback.RetryLog;
import dev.starling.erldist.input.Doubts;
import dev.starling.erldist.input.TokenFile;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Secrets of which each grants the same access: one that is fixed, or the lines of a file that may
 * change. To replace a token without interruption, add the new one to the file, then change the
 * clients, then remove the old one.
 */
public final class Tokens {
  private static final System.Logger LOG = System.getLogger(Tokens.class.getName());
  private static final int MAX_WARNINGS = 10;

  private final @Nullable Path file;
  private volatile List<String> valid;
  private final RetryLog problems = new RetryLog(LOG, "the tokens stay the same");

  private Tokens(@Nullable Path file, List<String> valid) {
    this.file = file;
    this.valid = valid;
  }

  /**
   * Returns a single token that never changes.
   *
   * @throws IllegalArgumentException if it is no secret
   */
  public static Tokens of(String token) {
    Optional<String> why = Doubts.whyNoSecret(token);
    if (why.isPresent()) {
      throw new IllegalArgumentException("the HTTP token " + why.get());
    }
    return new Tokens(null, List.of(token));
  }

  /**
   * Reads a file with one token per line.
   *
   * @throws IOException if it contains none, or one that is no secret; the message names the file
   *     and the reason
   */
  public static Tokens inFile(Path file) throws IOException {
    TokenFile content = read(file);
    warn(content);
    return new Tokens(file, content.tokens());
  }

  private static TokenFile read(Path file) throws IOException {
    TokenFile content = TokenFile.read(file);
    Optional<String> why =
        content.tokens().stream().flatMap(token -> Doubts.whyNoSecret(token).stream()).findFirst();
    if (why.isPresent()) {
      throw new IOException("a token in " + file + " " + why.get());
    }
    return content;
  }

  private static void warn(TokenFile file) {
    file.warnings().stream().limit(MAX_WARNINGS).forEach(each -> LOG.log(Level.WARNING, each));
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

  /** Returns why the file was not used when it was last read; otherwise null. */
  public @Nullable String failure() {
    return problems.failure();
  }

  /** Reads the file again. If it is not usable, the tokens stay the same. */
  public synchronized void refresh() {
    if (file == null || InputFiles.isPipe(file)) {
      return;
    }
    try {
      TokenFile read = read(file);
      problems.succeeded();
      if (!read.tokens().equals(valid)) {
        valid = read.tokens();
        warn(read);
        LOG.log(Level.INFO, "the tokens in {0} have changed and are in use", file);
      }
    } catch (IOException e) {
      problems.failed(String.valueOf(e.getMessage()));
    }
  }
}

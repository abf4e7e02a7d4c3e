package dev.starling.swarm.internal.security;

import dev.starling.core.api.Rights;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.callback.InputFiles;
import dev.starling.erldist.callback.RetryLog;
import dev.starling.erldist.input.TextFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The rights in a file that may change. */
public final class RightsInFile {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");

  /** Networks, character classes, regular expressions and negations, in the first word. */
  private static final Pattern FOREIGN_SYNTAX =
      Pattern.compile("\\h*(!|[^\\h#@]*@[^\\h,=]*[/\\[?\\\\^$(|{]).*");

  private static final int MAX_WARNINGS = 10;

  private final Path file;
  private String text;
  private final RetryLog problems = new RetryLog(LOG, "the rights of nodes stay the same");

  /**
   * Reads the file. Blocks.
   *
   * @throws IllegalArgumentException if it cannot be read, or has a wrong line
   */
  public RightsInFile(Path file) {
    this.file = file;
    this.text = read(file);
    warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
  }

  private static String read(Path file) {
    try {
      String text =
          TextFile.read(file, TextFile.MAX_BYTES).lines().stream()
              .map(TextFile.Line::text)
              .collect(Collectors.joining("\n"));
      Rights.parse(text);
      return text;
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(file + ", " + e.getMessage(), e);
    }
  }

  /** Names the rules whose pattern has a syntax that does not exist, so that it matches no node. */
  synchronized List<String> warnings() {
    List<String> lines = text.lines().toList();
    return IntStream.range(0, lines.size())
        .filter(index -> FOREIGN_SYNTAX.matcher(lines.get(index)).matches())
        .limit(MAX_WARNINGS)
        .mapToObj(
            index ->
                "%s, line %s: the pattern hardly matches a node; * is its only special character"
                    .formatted(file, index + 1))
        .toList();
  }

  /** Returns the rights in the file. */
  public synchronized Rights rights() {
    return Rights.parse(text);
  }

  /** Reads the file again, and passes on changed rights. Blocks. */
  public synchronized void refresh(Consumer<Rights> changed) {
    if (InputFiles.isPipe(file)) {
      return;
    }
    try {
      String now = read(file);
      if (!now.equals(text)) {
        text = now;
        warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
        LOG.log(Level.INFO, "the rights in {0} have changed and are in use", file);
        changed.accept(rights());
      }
      problems.succeeded();
    } catch (IllegalArgumentException e) {
      problems.failed(String.valueOf(e.getMessage()));
    }
  }
}

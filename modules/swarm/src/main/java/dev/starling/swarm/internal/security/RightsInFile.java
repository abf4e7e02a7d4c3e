package dev.starling.swarm.internal.security;

import dev.starling.core.api.Rights;
import dev.starling.core.grant.RightsAccess;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.callback.InputFiles;
import dev.starling.erldist.callback.RetryLog;
import dev.starling.erldist.input.TextFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The rights in a file that may change. */
public final class RightsInFile {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");

  /** A large fleet has a line for each vehicle, but a wrong file must not exhaust a small heap. */
  static final int MAX_BYTES =
      (int)
          Math.max(TextFile.MAX_BYTES, Math.min(16, Runtime.getRuntime().maxMemory() >> 26) << 20);

  private static final int NAMES_IN_A_LINE = 50;

  private final Path file;

  /** The content that is in use. Decoding thousands of lines takes too long for each check. */
  private byte[] bytes;

  private Rights rights;
  private static final Pattern BARE_NAME = Pattern.compile("[^\\s#]+");

  private final RetryLog problems = new RetryLog(LOG, "the rights of nodes stay the same");

  /**
   * Reads the file. Blocks.
   *
   * @throws IllegalArgumentException if it cannot be read, has a wrong line, or has no rule
   */
  public RightsInFile(Path file) {
    this.file = file;
    this.bytes = read(file);
    this.rights = parse(file, text(bytes));
    warnings().forEach(ForeignSyntax::warn);
  }

  private static byte[] read(Path file) {
    try {
      return TextFile.bytes(file, MAX_BYTES);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private String text(byte[] content) {
    try {
      return TextFile.of(file.toString(), content).lines().stream()
          .map(TextFile.Line::text)
          .collect(Collectors.joining("\n"));
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Returns the text behind the last line break. Only there can a failed job have cut a line. */
  private String unendedLine(byte[] content) {
    try {
      String text = TextFile.of(file.toString(), content).lenientText();
      return text.substring(Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r')) + 1).strip();
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static Rights parse(Path file, String text) {
    Rights rights;
    try {
      rights = requireUsable(Rights.parse(text));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(file + ", " + e.getMessage(), e);
    }
    if (!RightsAccess.of(rights).hasRules()) {
      throw new IllegalArgumentException(
          file
              + " has no rule for any node, so it seems to be incomplete; write it again, or write"
              + " \"*@* all\" to give all nodes all rights");
    }
    return rights;
  }

  /** Names the lines whose patterns have a syntax that does not exist. */
  synchronized List<String> warnings() {
    return ForeignSyntax.warnings(file.toString(), text(bytes));
  }

  /**
   * Rejects rights that only refuse names. They read like exceptions from the default, but replace
   * it.
   *
   * @throws IllegalArgumentException if they do
   */
  public static Rights requireUsable(Rights rights) {
    if (suspendsAny(RightsAccess.of(rights)) && !RightsAccess.of(rights).hasRules()) {
      throw new IllegalArgumentException(
          "the rights only refuse names, so they are incomplete: no node would have any right. To"
              + " leave the others all rights, add the line \"*@* all\", or use Rights.ALL.refuse");
    }
    return rights;
  }

  private static boolean suspendsAny(RightsAccess<Rights> rights) {
    return !rights.suspensions().isEmpty();
  }

  /** Returns the rights in the file. */
  public synchronized Rights rights() {
    return rights;
  }

  /** Returns why the file was not used when it was last read; null if it was. */
  public @Nullable String failure() {
    return problems.failure();
  }

  /**
   * Reads the file again, and passes on changed rights. Blocks.
   *
   * @param changed may refuse them with an {@link IllegalArgumentException}
   */
  public synchronized void refresh(Consumer<Rights> changed) {
    if (InputFiles.isPipe(file)) {
      return;
    }
    try {
      byte[] content = read(file);
      String now = Arrays.equals(content, bytes) ? null : text(content);
      if (now != null && !now.equals(text(bytes))) {
        Rights next = parse(file, now);
        requireWhole(RightsAccess.of(rights), RightsAccess.of(next), unendedLine(content));
        changed.accept(next);
        logReadmissions(RightsAccess.of(rights), RightsAccess.of(next));
        bytes = content;
        rights = next;
        warnings().forEach(ForeignSyntax::warn);
        LOG.log(Level.INFO, "the rights in {0} have changed and are in use", file);
      }
      bytes = content;
      problems.succeeded();
    } catch (IllegalArgumentException e) {
      problems.failed(String.valueOf(e.getMessage()));
    }
  }

  /** A line may get lost by mistake, as when an older copy of the file is deployed. */
  private void logReadmissions(RightsAccess<Rights> used, RightsAccess<Rights> next) {
    // As a name, a pattern matches itself and those that cover it.
    List<String> lifted =
        used.suspensions().stream().distinct().filter(nodes -> !next.suspends(nodes)).toList();
    for (int from = 0; from < lifted.size(); from += NAMES_IN_A_LINE) {
      List<String> some = lifted.subList(from, Math.min(from + NAMES_IN_A_LINE, lifted.size()));
      LOG.log(
          Level.INFO,
          "readmitted, because {0} has lost the line \"refuse\": {1}",
          file,
          String.join(", ", some));
    }
  }

  /**
   * A job that fails while it writes the file leaves it empty or without its end. That is still
   * valid, but would let each vehicle, or any other name, read all shared data.
   */
  private void requireWhole(RightsAccess<Rights> used, RightsAccess<Rights> next, String unended) {
    if ((used.hasRestricted() || suspendsAny(used)) && BARE_NAME.matcher(unended).matches()) {
      throw new IllegalArgumentException(
          file
              + " ends after a name, so it seems to be incomplete; write it again, or end the line");
    }
    if (used.refusesUnlisted() && !next.refusesUnlisted() && !next.saysUnlistedAllow()) {
      throw new IllegalArgumentException(
          file
              + " has lost \"unlisted refuse\" or its last restricted line, so it seems to be"
              + " incomplete; write it again, or add \"unlisted allow\" if any node may read all shared data");
    }
  }
}

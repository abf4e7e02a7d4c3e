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
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The rights in a file that may change. */
public final class RightsInFile {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");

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
    try {
      this.text =
          TextFile.read(file, TextFile.MAX_BYTES).lines().stream()
              .map(TextFile.Line::text)
              .collect(Collectors.joining("\n"));
      Rights.parse(text);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(file + ", " + e.getMessage(), e);
    }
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
      RightsInFile now = new RightsInFile(file);
      if (!now.text.equals(text)) {
        text = now.text;
        LOG.log(Level.INFO, "the rights in {0} have changed and are in use", file);
        changed.accept(rights());
      }
      problems.succeeded();
    } catch (IllegalArgumentException e) {
      problems.failed(String.valueOf(e.getMessage()));
    }
  }
}

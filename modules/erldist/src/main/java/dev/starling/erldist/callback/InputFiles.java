package dev.starling.erldist.callback;

import java.nio.file.Files;
import java.nio.file.Path;

/** Distinguishes files that may change from those that can be read only once. */
public final class InputFiles {
  private InputFiles() {}

  /**
   * Returns whether a file is a pipe, such as {@code <(command)} in a shell. To read it again would
   * find nothing, or wait for ever.
   */
  public static boolean isPipe(Path file) {
    return Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
  }
}

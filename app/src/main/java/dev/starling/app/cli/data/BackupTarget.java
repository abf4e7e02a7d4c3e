package dev.starling.app.cli.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What the path of a backup stands for. Renaming a file over a pipe or device would replace it. */
enum BackupTarget {
  /** Is replaced atomically, also if it is a link. */
  FILE,
  /** A pipe or a character device. */
  STREAM,
  STANDARD_OUTPUT;

  // The type of a file in its mode, as in stat(2).
  private static final int TYPE_MASK = 0xf000;
  private static final int PIPE = 0x1000;
  private static final int CHARACTER_DEVICE = 0x2000;
  private static final int BLOCK_DEVICE = 0x6000;

  /**
   * Examines a path, and follows its links.
   *
   * @throws IOException if a backup must not be written there
   */
  static BackupTarget of(Path path) throws IOException {
    if (path.toString().equals("-")) {
      return STANDARD_OUTPUT;
    }
    int type = typeOf(path);
    if (type == BLOCK_DEVICE) {
      throw new IOException(path + " is a block device; name a file, or - for standard output");
    }
    if (isSame(path, Path.of("/dev/stdout"))) {
      return STANDARD_OUTPUT;
    }
    if (type == PIPE || type == CHARACTER_DEVICE) {
      return STREAM;
    }
    // Such as /dev/stderr, which belongs to the whole system.
    if (Files.isSymbolicLink(path)
        && isSame(
            path.resolveSibling(Files.readSymbolicLink(path)).resolveSibling("."),
            Path.of("/dev/fd"))) {
      throw new IOException(path + " is a link to a file descriptor; name the file itself");
    }
    return FILE;
  }

  /** Returns 0 if the file does not exist, or the system has no such types. */
  private static int typeOf(Path path) {
    try {
      return (Integer) Files.getAttribute(path, "unix:mode") & TYPE_MASK;
    } catch (IOException | UnsupportedOperationException e) {
      return 0;
    }
  }

  private static boolean isSame(Path one, Path other) {
    try {
      return Files.isSameFile(one, other);
    } catch (IOException e) {
      return false; // One of them does not exist.
    }
  }
}

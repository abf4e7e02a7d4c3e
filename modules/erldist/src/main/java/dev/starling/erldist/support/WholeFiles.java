package dev.starling.erldist.support;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.regex.Pattern;

/** Writes files so that neither a reader nor a crash finds half of one. */
public final class WholeFiles {
  private static final Pattern TEMPORARY = Pattern.compile("next\\d{10,20}\\.new");
  private static final int MAX_ATTEMPTS = 20;

  private WholeFiles() {}

  /** Replaces a file at once, because running nodes may read it. */
  public static void write(Path file, String text, String permissions) throws IOException {
    for (int attempt = 1; ; attempt++) {
      // Only the owner can read a temporary file.
      Path next = Files.createTempFile(file.toAbsolutePath().resolveSibling("."), "next", ".new");
      try {
        // Without CREATE: if the file was removed, a new one would let others read a key.
        Files.writeString(next, text, StandardOpenOption.WRITE);
        if (next.getFileSystem().supportedFileAttributeViews().contains("posix")) {
          Files.setPosixFilePermissions(next, PosixFilePermissions.fromString(permissions));
        }
        replace(file, next);
        return;
      } catch (NoSuchFileException e) {
        // Another run in this directory has taken the temporary file for a leftover.
        if (attempt == MAX_ATTEMPTS) {
          throw e;
        }
      } finally {
        Files.deleteIfExists(next);
      }
    }
  }

  /** Gives a finished file the name of another in its directory, durably. */
  public static void replace(Path file, Path next) throws IOException {
    sync(next);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    syncName(file);
  }

  /** Removes the temporary files of runs that were killed, which may hold a key. */
  public static void removeLeftovers(Path directory) {
    try (DirectoryStream<Path> leftovers =
        Files.newDirectoryStream(
            directory, file -> TEMPORARY.matcher(String.valueOf(file.getFileName())).matches())) {
      for (Path file : leftovers) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | DirectoryIteratorException e) {
      // A leftover, such as one of another user, must not prevent a write.
    }
  }

  /** Makes the content of a file outlast a power cut. */
  public static void sync(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
  }

  /** Makes the name of a file outlast a power cut. */
  public static void syncName(Path file) {
    try (FileChannel parent = FileChannel.open(file.toAbsolutePath().resolveSibling("."))) {
      parent.force(true);
    } catch (IOException e) {
      // Some systems and volumes cannot sync a directory.
    }
  }
}

package dev.starling.swarm.internal.disk;

import dev.starling.swarm.SwarmException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** Backs up the files of a journal before their content is repaired. */
final class DirectoryCopy {
  private static final String NAME = "before-repair-";

  private DirectoryCopy() {}

  /** The names of the copies in a directory; none if it cannot be read. */
  static List<String> in(Path directory) {
    String[] copies = directory.toFile().list((parent, name) -> name.startsWith(NAME));
    return copies == null ? List.of() : Stream.of(copies).sorted().toList();
  }

  /**
   * Copies all files of a directory to a new subdirectory, which an earlier release can use as its
   * data directory.
   *
   * @throws SwarmException if copying fails
   */
  static Path of(Path directory) {
    try (Stream<Path> all = Files.list(directory)) {
      List<Path> files = all.filter(Files::isRegularFile).toList();
      int number = 1;
      while (Files.exists(directory.resolve(NAME + number))) {
        number++;
      }
      Path copy = Files.createDirectory(directory.resolve(NAME + number));
      copy(files, copy);
      return copy;
    } catch (IOException e) {
      throw new SwarmException("cannot back up " + directory + " before its repair: " + e, e);
    }
  }

  /** Copies all files or none: otherwise each start on a full disk would leave another part. */
  private static void copy(List<Path> files, Path target) throws IOException {
    boolean done = false;
    try {
      for (Path file : files) {
        // With the permissions, since only the owner may read the data.
        Files.copy(file, target.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
      }
      done = true;
    } finally {
      if (!done) {
        for (Path file : files) {
          Files.deleteIfExists(target.resolve(file.getFileName()));
        }
        Files.deleteIfExists(target);
      }
    }
  }
}

package dev.starling.compat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** The folders that the releases in {@code releases.txt} have written. */
final class StoredBuilds {
  static final Path STORED = Path.of("src", "test", "resources", "stored");

  private StoredBuilds() {}

  /**
   * Returns the folders of the release that has introduced a format, counted from 1, and of the
   * last one. The long form also takes those between.
   */
  static Stream<String> since(int release) throws IOException {
    var builds = allSince(release).toList();
    return Boolean.getBoolean("starling.long")
        ? builds.stream()
        : Stream.of(builds.getFirst(), builds.getLast()).distinct();
  }

  /**
   * Returns the folders of a release, counted from 1, and of the later ones. A later release that
   * has changed no format needs no folder.
   */
  static Stream<String> allSince(int release) throws IOException {
    var builds =
        Files.readAllLines(Path.of("releases.txt")).stream()
            .filter(line -> !line.isBlank())
            .map(commit -> commit.substring(0, 8))
            .toList();
    return Stream.concat(
        Stream.of(builds.get(release - 1)),
        builds.stream().skip(release).filter(build -> Files.exists(STORED.resolve(build))));
  }

  /** Pairs each build with each name. */
  static Stream<Arguments> with(Stream<String> builds, String... names) {
    return builds.flatMap(build -> Stream.of(names).map(name -> Arguments.of(build, name)));
  }

  /** Copies a file or directory of a build into a folder, and returns the copy. */
  static Path copy(String build, String name, Path folder) throws IOException {
    Path from = STORED.resolve(build).resolve(name);
    Path to = Files.createDirectories(folder).resolve(from.getFileName().toString());
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
    return to;
  }
}

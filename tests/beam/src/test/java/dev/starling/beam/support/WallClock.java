package dev.starling.beam.support;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A wrong wall clock for one process, by libfaketime. Its monotonic clock is correct. */
public final class WallClock {
  private static final Path LIBRARIES = Path.of("/usr/lib");
  private static final String LIBRARY = "faketime/libfaketimeMT.so.1";

  private final Path library;
  private final String offset;

  private WallClock(Path library, String offset) {
    this.library = library;
    this.offset = offset;
  }

  /**
   * Returns a clock with an offset. Skips the test if libfaketime is not installed.
   *
   * @param offset in the format of libfaketime, such as {@code -1d}
   */
  public static WallClock off(String offset) throws IOException {
    List<Path> found = find();
    assumeTrue(!found.isEmpty(), "the Debian package libfaketime is not installed");
    return new WallClock(found.get(0), offset);
  }

  private static List<Path> find() throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> architectures = Files.newDirectoryStream(LIBRARIES)) {
      for (Path architecture : architectures) {
        Path library = architecture.resolve(LIBRARY);
        if (Files.exists(library)) {
          found.add(library);
        }
      }
    }
    return found;
  }

  /** Returns the environment variables for a process with this clock. */
  public Map<String, String> environment() {
    return Map.of(
        "LD_PRELOAD",
        library.toString(),
        "FAKETIME",
        offset,
        "FAKETIME_DONT_FAKE_MONOTONIC",
        "1",
        "DONT_FAKE_MONOTONIC",
        "1",
        // libfaketime's correction of timed waits would end them at once, since the monotonic clock
        // is not changed.
        "FAKETIME_FORCE_MONOTONIC_FIX",
        "0");
  }
}

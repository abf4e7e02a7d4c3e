package dev.starling.swarm.internal.security;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the file limit of this process from Linux, which needs no optional module of the JDK. */
final class OpenFiles {
  private static final Pattern LIMIT = Pattern.compile("Max open files +(\\d{1,18}) ");

  private OpenFiles() {}

  /** Returns how many sockets the process may have; the highest number if that is unknown. */
  static long leftForSockets() {
    try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
      Matcher limit = LIMIT.matcher(Files.readString(Path.of("/proc/self/limits")));
      return limit.find()
          ? Long.parseLong(limit.group(1)) - open.filter(OpenFiles::isLasting).count()
          : Long.MAX_VALUE;
    } catch (IOException | UncheckedIOException | SecurityException e) {
      return Long.MAX_VALUE;
    }
  }

  /** Most sockets belong to the leaves that are calling, which must not count twice. */
  private static boolean isLasting(Path descriptor) {
    try {
      return !Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
    } catch (IOException e) {
      return false;
    }
  }
}

package dev.starling.erldist.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** The name of the host on which this process runs. */
public final class ThisHost {
  private static final Path LINUX_HOST_NAME = Path.of("/proc/sys/kernel/hostname");

  private ThisHost() {}

  /** Returns the name, which may not be resolvable. Except on Linux, it may ask a name server. */
  public static String name() throws IOException {
    return Files.isReadable(LINUX_HOST_NAME)
        ? Files.readString(LINUX_HOST_NAME).strip()
        : InetAddress.getLocalHost().getHostName();
  }

  /** Returns a host name without its domain, as {@code erl -sname} uses it. */
  public static String shorten(String name) {
    int dot = name.indexOf('.');
    return dot < 0 ? name : name.substring(0, dot);
  }
}

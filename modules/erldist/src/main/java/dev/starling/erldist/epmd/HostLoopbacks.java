package dev.starling.erldist.epmd;

import dev.starling.erldist.internal.ThisHost;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/**
 * Finds the loopback addresses to which the name of this host resolves, such as 127.0.1.1 on
 * Debian. A BEAM node whose name has that host asks the EPMD there.
 */
final class HostLoopbacks {
  /** The name of this host, or a replacement in tests. */
  @FunctionalInterface
  interface HostName {
    String read() throws IOException;
  }

  private static final ThreadFactory THREADS = new DefaultThreadFactory("erl-host-name", true);

  private final HostName name;
  private final HostResolver.Lookup lookup;

  HostLoopbacks(HostName name, HostResolver.Lookup lookup) {
    this.name = name;
    this.lookup = lookup;
  }

  /**
   * Returns at once. Another thread reports the addresses of the short and of the full name,
   * however long the name server takes.
   */
  void find(Consumer<List<InetAddress>> found) {
    THREADS.newThread(() -> report(found)).start();
  }

  private void report(Consumer<List<InetAddress>> found) {
    String host;
    try {
      host = name.read();
    } catch (IOException e) {
      return; // Then no node is named after it.
    }
    String shortened = ThisHost.shorten(host);
    if (!shortened.equals(host)) {
      // One of the two is often missing in the hosts file, and must not delay the other.
      THREADS.newThread(() -> found.accept(loopbacksOf(shortened))).start();
    }
    found.accept(loopbacksOf(host));
  }

  private List<InetAddress> loopbacksOf(String host) {
    try {
      return Arrays.stream(lookup.addressesOf(host))
          .filter(InetAddress::isLoopbackAddress)
          .toList();
    } catch (IOException e) {
      return List.of();
    }
  }
}

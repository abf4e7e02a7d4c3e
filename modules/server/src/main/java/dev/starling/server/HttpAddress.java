package dev.starling.server;

import dev.starling.erldist.internal.HostPort;

/**
 * Address at which a {@link SwarmServer} listens.
 *
 * @param host name or IP address of a local interface
 * @param port 0 for any free port
 */
public record HttpAddress(String host, int port) {
  /** First of the ports that are tried if no address is given. */
  public static final int FIRST_DEFAULT_PORT = 4040;

  /** Last of the ports that are tried if no address is given. */
  public static final int LAST_DEFAULT_PORT = 4059;

  /**
   * Parses {@code HOST:PORT}. An IPv6 address is in brackets.
   *
   * @throws IllegalArgumentException if {@code text} has another form; the message gives examples
   */
  public static HttpAddress parse(String text) {
    HostPort parts = HostPort.split(text, HostPort.NO_PORT);
    if (parts == null) {
      throw new IllegalArgumentException(
          "HOST:PORT such as 127.0.0.1:4040 or [::1]:4040, port 0 for any that is free");
    }
    return new HttpAddress(parts.host(), parts.port());
  }

  /** Returns {@code HOST:PORT}, with an IPv6 address in brackets. */
  @Override
  public String toString() {
    return new HostPort(host, port).toString();
  }
}

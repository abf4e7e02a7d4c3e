package dev.starling.server;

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

  private static final int MAX_PORT = 65_535;

  /**
   * Parses {@code HOST:PORT}. An IPv6 address is in brackets.
   *
   * @throws IllegalArgumentException if {@code text} has another form; the message gives examples
   */
  public static HttpAddress parse(String text) {
    int colon = text.lastIndexOf(':');
    String host = colon < 0 ? "" : text.substring(0, colon);
    String port = text.substring(colon + 1);
    boolean bracketed = host.startsWith("[") && host.endsWith("]");
    if (bracketed) {
      host = host.substring(1, host.length() - 1);
    }
    boolean plain = !host.isEmpty() && (bracketed || !host.contains(":"));
    if (!plain || !port.matches("\\d{1,5}") || Integer.parseInt(port) > MAX_PORT) {
      throw new IllegalArgumentException(
          "HOST:PORT such as 127.0.0.1:4040 or [::1]:4040, port 0 for any that is free");
    }
    return new HttpAddress(host, Integer.parseInt(port));
  }

  /** Returns {@code HOST:PORT}, with an IPv6 address in brackets. */
  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}

package dev.starling.erldist.internal;

import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An address at which a node of any name may answer, such as that of a load balancer.
 *
 * @param host a host name, or an IP address without brackets
 */
public record HostPort(String host, int port) {
  /** A default for {@link #split} that makes the port required. */
  public static final int NO_PORT = -1;

  private static final Pattern FORM =
      Pattern.compile(
          "(?:\\[(\\p{XDigit}*:[\\p{XDigit}:.]*(?:%[\\w.-]+)?)]|([^\\[\\]:@/?#\\s]+))(?::(\\d{1,5}))?");

  /**
   * Splits {@code host}, {@code host:port} or {@code [IPv6]:port}. Accepts the port 0, and any
   * spelling of a host that has no delimiter of URLs.
   *
   * @return null if the text has another form
   */
  public static @Nullable HostPort split(String text, int defaultPort) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    int port = parts.group(3) == null ? defaultPort : Integer.parseInt(parts.group(3));
    String host = parts.group(1) == null ? parts.group(2) : parts.group(1);
    return port >= 0 && port <= 0xffff ? new HostPort(host, port) : null;
  }

  /**
   * Parses {@code host:port} as an address that can be dialed.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static HostPort parse(String text) {
    HostPort parts = split(text, NO_PORT);
    if (parts != null && parts.port > 0 && isHost(parts.host)) {
      return parts.host.contains(":")
          ? parts
          : new HostPort(parts.host.toLowerCase(Locale.ROOT), parts.port);
    }
    throw new IllegalArgumentException(
        "\""
            + text
            + "\" is not usable; accepted: HOST:PORT without a node name, such as"
            + " depot.example.com:443, 10.0.0.2:9100 or [fd00::2]:9100");
  }

  private static boolean isHost(String host) {
    if (host.contains(":")) {
      return NetUtil.isValidIpV6Address(host);
    }
    return host.matches("[0-9.]+")
        ? NetUtil.isValidIpV4Address(host)
        : host.matches("\\w[\\w.-]{0,253}") && !host.contains("..");
  }

  /** Returns a host or an address without port, brackets and final dot. Does not check the rest. */
  public static String certifiedHost(String text) {
    return text.replaceFirst("^\\[(.+)](:\\d+)?$", "$1")
        .replaceFirst("^([^:]+?)\\.?(:\\d+)?$", "$1");
  }

  /** Tells an address from a node name, where a text is known to be one of them. */
  public static boolean isAddress(String nodeOrAddress) {
    return nodeOrAddress.indexOf('@') < 0;
  }

  /** Returns the host as certificates have it, without the final dot of an absolute name. */
  public String serverName() {
    return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
  }

  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}

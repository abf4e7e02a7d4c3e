package dev.starling.erldist.internal;

import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An address at which a node of any name may answer, such as that of a load balancer.
 *
 * @param host a host name, or an IP address without brackets
 */
public record HostPort(String host, int port) {
  private static final Pattern FORM =
      Pattern.compile("(?:\\[([^\\[\\]]+)]|(\\w[\\w.-]{0,253})):(\\d{1,5})");

  /**
   * Parses {@code host:port}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static HostPort parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (parts.matches()) {
      String ipv6 = parts.group(1);
      String host = ipv6 != null ? ipv6 : parts.group(2).toLowerCase(Locale.ROOT);
      int port = Integer.parseInt(parts.group(3));
      if (port >= 1
          && port <= 0xffff
          && (ipv6 != null ? NetUtil.isValidIpV6Address(host) : isNameOrIpv4(host))) {
        return new HostPort(host, port);
      }
    }
    throw new IllegalArgumentException(
        "\""
            + text
            + "\" is not usable; accepted: HOST:PORT without a node name, such as"
            + " depot.example.com:443, 10.0.0.2:9100 or [fd00::2]:9100");
  }

  private static boolean isNameOrIpv4(String host) {
    return host.matches("[0-9.]+") ? NetUtil.isValidIpV4Address(host) : !host.contains("..");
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

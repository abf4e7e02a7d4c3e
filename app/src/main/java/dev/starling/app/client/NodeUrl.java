package dev.starling.app.client;

import dev.starling.erldist.internal.HostPort;
import java.net.IDN;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The URL of a node's HTTP interface. Has its own parser, because {@link java.net.URI} rejects host
 * names with underscores, which container tools generate.
 *
 * @param prefix path prefix added by a reverse proxy; may be empty
 * @param userInfo {@code user:password} for a reverse proxy, null for none
 */
public record NodeUrl(
    boolean secure, String host, int port, String prefix, @Nullable String userInfo) {
  private static final Pattern FORM =
      Pattern.compile(
          "(?:(https?)://)?(?:([^@/?#\\s]*)@)?([^/]+)(/[^?#\\s]*)?", Pattern.CASE_INSENSITIVE);

  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;
  private static final int NODE_PORT = 4040;

  /**
   * Parses {@code https://host:port/prefix}. The scheme defaults to HTTP; without scheme and port,
   * the port is 4040.
   *
   * @throws IllegalArgumentException if {@code text} is not such a URL
   */
  public static NodeUrl parse(String text) {
    Matcher form = FORM.matcher(text);
    if (!form.matches()) {
      throw new IllegalArgumentException("not an HTTP URL");
    }
    String scheme = form.group(1);
    boolean secure = "https".equalsIgnoreCase(scheme);
    int defaultPort = scheme == null ? NODE_PORT : secure ? HTTPS_PORT : HTTP_PORT;
    HostPort address = HostPort.split(form.group(3), defaultPort);
    if (address == null || address.port() == 0) {
      throw new IllegalArgumentException("not a host and a port from 1 to 65535");
    }
    String host = IDN.toASCII(address.host());
    String prefix = form.group(4) == null ? "" : form.group(4).replaceFirst("/+$", "");
    return new NodeUrl(secure, host, address.port(), prefix, form.group(2));
  }

  /** Returns host and port as in the {@code Host} header. */
  String authority() {
    String address = new HostPort(host, port).toString();
    return address.replaceFirst(":" + (secure ? HTTPS_PORT : HTTP_PORT) + "$", "");
  }

  /** Returns the URL without user name and password. */
  @Override
  public String toString() {
    return (secure ? "https://" : "http://") + authority() + prefix;
  }
}

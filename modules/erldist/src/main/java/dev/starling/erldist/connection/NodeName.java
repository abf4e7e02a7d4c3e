package dev.starling.erldist.connection;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.internal.UnloadableNetty;
import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;

/**
 * A node name, {@code alive@host}, as both sides send it in a handshake.
 *
 * @param alive the part before the {@code @}, which is the node's name in EPMD
 * @param host a host name, or an address as Erlang writes it (IPv6 without brackets)
 */
public record NodeName(String alive, String host) {
  static {
    UnloadableNetty.prepare();
  }

  /** Maximum length of a node name in the handshake. A node name is an atom. */
  public static final int MAX_BYTES = 255;

  /**
   * The handshake encodes each character as one byte. The name check of {@code net_kernel} implies
   * the same range.
   */
  private static final int LATIN_1_MAX = 0xff;

  private static final Set<String> LOOPBACK_NAMES =
      Set.of("localhost.localdomain", "localhost6", "ip6-localhost", "ip6-loopback");

  public NodeName {
    if (alive.isEmpty() || host.isEmpty() || alive.indexOf('@') >= 0 || host.indexOf('@') >= 0) {
      throw new IllegalArgumentException(
          "a node name is written name@host, got \"" + alive + "@" + host + "\"");
    }
    if (host.startsWith("[")) {
      throw new IllegalArgumentException(
          "an address in a node name has no brackets, as in a@::1, got \""
              + alive
              + "@"
              + host
              + "\"");
    }
    if (host.indexOf(':') >= 0 && !NetUtil.isValidIpV6Address(host)) {
      throw new IllegalArgumentException(
          "a node name contains no port, got \"" + alive + "@" + host + "\"");
    }
    for (int i = 0; i < alive.length(); i++) {
      checkCharacter(alive.charAt(i), alive, host);
    }
    for (int i = 0; i < host.length(); i++) {
      checkCharacter(host.charAt(i), alive, host);
    }
    if ((alive + "@" + host).getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
      throw new IllegalArgumentException("a node name has at most " + MAX_BYTES + " bytes");
    }
  }

  /**
   * Parses {@code alive@host}.
   *
   * @throws IllegalArgumentException if the name is not valid; the message says why
   */
  public static NodeName parse(String name) {
    int at = name.indexOf('@');
    if (at < 0) {
      throw new IllegalArgumentException("a node name is written name@host, got \"" + name + "\"");
    }
    return new NodeName(name.substring(0, at), name.substring(at + 1));
  }

  /** Returns whether {@link #parse} accepts {@code name}. */
  public static boolean isValid(String name) {
    try {
      parse(name);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Returns whether this is a long name: the host contains a dot or is an IPv6 address. */
  public boolean isLong() {
    return host.indexOf('.') >= 0 || host.indexOf(':') >= 0;
  }

  /**
   * Returns whether the host part refers to the local host on every host: {@code localhost} and its
   * variants, or a loopback address. Does not resolve names.
   */
  public boolean isLoopback() {
    String lower = host.toLowerCase(Locale.ROOT);
    return Addresses.isLoopback(host)
        || LOOPBACK_NAMES.contains(lower)
        || lower.endsWith(".localhost");
  }

  @Override
  public String toString() {
    return alive + "@" + host;
  }

  private static void checkCharacter(char c, String alive, String host) {
    if (c == ' ' || Character.isISOControl(c) || c > LATIN_1_MAX) {
      throw new IllegalArgumentException(
          "a node name has Latin-1 characters, no spaces and no controls, got \""
              + alive
              + "@"
              + host
              + "\" with character "
              + (int) c);
    }
  }
}

package dev.starling.erldist.bytes;

import dev.starling.erldist.internal.UnloadableNetty;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/** Converts IPv4 and IPv6 addresses from and to text. */
public final class Addresses {
  static {
    UnloadableNetty.prepare();
  }

  public static final InetAddress LOOPBACK_IPV4 = known(127, 0, 0, 1);
  public static final InetAddress LOOPBACK_IPV6 =
      known(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1);

  private Addresses() {}

  /** Parses an address, or returns null if {@code host} is a name that has to be resolved. */
  public static @Nullable InetAddress literal(String host) {
    byte[] bytes = NetUtil.createByteArrayFromIpAddressString(host);
    return bytes == null ? null : ofBytes(bytes);
  }

  /**
   * Returns whether a host is {@code localhost} or a loopback address, with or without brackets.
   * Asks no name server, since that may be somebody else's.
   */
  public static boolean isLoopback(String host) {
    InetAddress address = literal(host);
    return address == null ? host.equalsIgnoreCase("localhost") : address.isLoopbackAddress();
  }

  /** Formats an address as {@code 127.0.0.1:4369} or {@code [::1]:4369}. */
  public static String text(InetSocketAddress address) {
    return NetUtil.toSocketAddressString(address);
  }

  /** Formats an address as {@code 127.0.0.1} or {@code ::1}. */
  public static String text(InetAddress address) {
    return NetUtil.toAddressString(address);
  }

  private static InetAddress known(int... bytes) {
    byte[] address = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      address[i] = (byte) bytes[i];
    }
    return ofBytes(address);
  }

  private static InetAddress ofBytes(byte[] bytes) {
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("an address has 4 or 16 bytes", e);
    }
  }
}

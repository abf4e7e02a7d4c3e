package dev.starling.discovery.internal;

import java.util.List;
import java.util.Optional;

/** Chooses the host parts of node names. */
public final class Hosts {
  private Hosts() {}

  /** Returns whether the host part of a node name is an IPv6 address. */
  public static boolean hasIpv6Address(String node) {
    return node.indexOf(':', node.indexOf('@')) >= 0;
  }

  /**
   * Returns the address that a node most likely has in its name: the first of the given IP version,
   * which is that of the local node, or else the first of all.
   *
   * @param addresses IPv4 and IPv6 addresses in text form
   * @param ipv6 whether to prefer IPv6 addresses
   */
  public static Optional<String> preferredAddress(List<String> addresses, boolean ipv6) {
    return addresses.stream()
        .filter(address -> (address.indexOf(':') >= 0) == ipv6)
        .findFirst()
        .or(() -> addresses.stream().findFirst());
  }
}

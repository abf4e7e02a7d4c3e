package dev.starling.discovery.gossip;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.internal.Causes;
import dev.starling.swarm.discovery.DiscoveryException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Selects the network interfaces for gossip. */
final class Interfaces {
  /** Bounds the work on container hosts, which may have hundreds of interfaces. */
  static final int MAX_INTERFACES = 16;

  private static final int LONGEST_PREFIX_WITH_BROADCAST = 30;

  private Interfaces() {}

  /**
   * Returns the interface with the address {@code listenAddress}, or all usable interfaces if it is
   * the wildcard address.
   *
   * @throws DiscoveryException if there is no usable interface; the message gives the cause and
   *     lists all interfaces
   */
  static List<NetworkInterface> forListenAddress(InetAddress listenAddress)
      throws DiscoveryException {
    if (listenAddress.isAnyLocalAddress()) {
      return all();
    }
    try {
      NetworkInterface found =
          listenAddress.isLoopbackAddress()
              ? loopback()
              : NetworkInterface.getByInetAddress(listenAddress);
      return List.of(
          usable(found, "network interface with address " + listenAddress.getHostAddress()));
    } catch (SocketException e) {
      throw unreadable(e);
    }
  }

  /**
   * Returns the interface with this name or address.
   *
   * @throws DiscoveryException if there is none, it is down, or it has no address; the message
   *     lists all interfaces
   */
  static NetworkInterface named(String nameOrAddress) throws DiscoveryException {
    try {
      NetworkInterface found = NetworkInterface.getByName(nameOrAddress);
      InetAddress address = found == null ? Addresses.literal(nameOrAddress) : null;
      if (address != null) {
        found = NetworkInterface.getByInetAddress(address);
      }
      return usable(found, "network interface \"" + nameOrAddress + "\"");
    } catch (SocketException e) {
      throw unreadable(e);
    }
  }

  private static List<NetworkInterface> all() throws DiscoveryException {
    List<NetworkInterface> found = new ArrayList<>();
    try {
      // Container hosts add interfaces all the time. That of the network was there before them.
      NetworkInterface.networkInterfaces()
          .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
          .filter(Interfaces::canGossip)
          .limit(MAX_INTERFACES)
          .forEach(found::add);
    } catch (SocketException e) {
      throw unreadable(e);
    }
    if (found.isEmpty()) {
      throw new DiscoveryException("no network interface can gossip; " + describeAll());
    }
    return found;
  }

  private static boolean canGossip(NetworkInterface each) {
    try {
      // On Linux, loopback supports multicast but does not report it.
      return each.isUp() && hasAddress(each) && (each.supportsMulticast() || each.isLoopback());
    } catch (SocketException e) {
      return false; // Gone since it was listed.
    }
  }

  /**
   * Returns the loopback interface. It cannot be looked up by address, since it accepts all of
   * 127.0.0.0/8 but lists only one of these.
   */
  private static @Nullable NetworkInterface loopback() throws SocketException {
    for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
      if (each.isLoopback()) {
        return each;
      }
    }
    return null;
  }

  /** A predicate that fails if the interface no longer exists. */
  interface Question {
    boolean ask(NetworkInterface networkInterface) throws SocketException;
  }

  /**
   * Returns the addresses of all interfaces that match. Loopback may have addresses other than
   * 127.0.0.1, for example on WSL2.
   *
   * @throws SocketException if the interfaces cannot be listed
   */
  static Set<InetAddress> addresses(Question wanted) throws SocketException {
    Set<InetAddress> addresses = new HashSet<>();
    for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
      if (wanted.ask(each)) {
        each.inetAddresses().forEach(addresses::add);
      }
    }
    return addresses;
  }

  private static NetworkInterface usable(@Nullable NetworkInterface found, String what)
      throws DiscoveryException {
    try {
      if (found == null) {
        throw new DiscoveryException("there is no " + what + "; " + describeAll());
      }
      if (!found.isUp()) {
        throw new DiscoveryException(what + " is down; " + describeAll());
      }
      return found;
    } catch (SocketException e) {
      throw new DiscoveryException("cannot look at " + what, e);
    }
  }

  private static boolean hasAddress(NetworkInterface networkInterface) {
    return hasIpv4(networkInterface) || hasIpv6(networkInterface);
  }

  static boolean hasIpv4(NetworkInterface networkInterface) {
    return ipv4Addresses(networkInterface).findAny().isPresent();
  }

  static boolean hasIpv6(NetworkInterface networkInterface) {
    return ipv6Addresses(networkInterface).findAny().isPresent();
  }

  static Stream<InetAddress> ipv4Addresses(NetworkInterface networkInterface) {
    return networkInterface.inetAddresses().filter(Inet4Address.class::isInstance);
  }

  /**
   * Returns the addresses from which datagrams to an IPv6 group are sent. Without the link-local
   * ones, which are the only addresses of many interfaces of container hosts.
   */
  static Stream<InetAddress> ipv6Addresses(NetworkInterface networkInterface) {
    return networkInterface
        .inetAddresses()
        .filter(address -> address instanceof Inet6Address && !address.isLinkLocalAddress());
  }

  /** Returns the IPv4 broadcast address of the interface, or 255.255.255.255 if it has none. */
  static InetAddress broadcastOf(NetworkInterface networkInterface) throws UnknownHostException {
    for (InterfaceAddress own : networkInterface.getInterfaceAddresses()) {
      if (own.getAddress() instanceof Inet4Address
          && own.getNetworkPrefixLength() <= LONGEST_PREFIX_WITH_BROADCAST) {
        int address = ByteBuffer.wrap(own.getAddress().getAddress()).getInt();
        int hostBits = -1 >>> own.getNetworkPrefixLength();
        return InetAddress.getByAddress(
            ByteBuffer.allocate(Integer.BYTES).putInt(address | hostBits).array());
      }
    }
    return InetAddress.getByAddress(new byte[] {-1, -1, -1, -1});
  }

  private static DiscoveryException unreadable(SocketException e) {
    return new DiscoveryException("cannot look at the network interfaces", e);
  }

  /** Lists every interface with its addresses, for error messages. */
  static String describeAll() {
    try {
      // Java does not list interfaces without an address.
      return "there are "
          + NetworkInterface.networkInterfaces()
              .map(Interfaces::describe)
              .collect(Collectors.joining(", "));
    } catch (SocketException e) {
      return "the others cannot be listed: " + Causes.describe(e);
    }
  }

  /** Returns text such as {@code eth0 (192.0.2.2)}. */
  private static String describe(NetworkInterface networkInterface) {
    String addresses =
        Stream.concat(ipv4Addresses(networkInterface), ipv6Addresses(networkInterface))
            .map(Addresses::text)
            .collect(Collectors.joining(", "));
    return networkInterface.getName()
        + " ("
        + (addresses.isEmpty() ? "no address" : addresses)
        + ")";
  }
}

package dev.starling.erldist.node;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.connection.NodeName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;

/**
 * Chooses the default listen address of a node. If the node name contains an address, the node
 * listens there. If it contains a host name, the node listens on all addresses, as Erlang does: the
 * address to which this host resolves the name ({@code 127.0.1.1} on Debian) may not be the one
 * that other hosts use.
 */
final class ListenAddress {
  private static final System.Logger LOGGER = System.getLogger(ErlNode.class.getName());

  private ListenAddress() {}

  /**
   * Returns the listen address for a node with this name.
   *
   * @throws IOException if the network interfaces cannot be read
   */
  static InetAddress of(NodeName name) throws IOException {
    InetAddress allAddresses = new InetSocketAddress(0).getAddress();
    InetAddress address = Addresses.literal(name.host());
    if (address == null) {
      return name.isLoopback() ? InetAddress.getLoopbackAddress() : allAddresses;
    }
    if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
      return address;
    }
    LOGGER.log(
        System.Logger.Level.WARNING,
        "no network interface has the address of {0}; listening at all addresses, in case others"
            + " reach this host by that one",
        name);
    return allAddresses;
  }
}

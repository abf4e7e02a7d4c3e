package dev.starling.erldist.node;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.connection.NodeName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the default listen address of a node. If the node name contains an address, the node
 * listens there. If it contains a host name, the node listens on all addresses, as Erlang does: the
 * address to which this host resolves the name ({@code 127.0.1.1} on Debian) may not be the one
 * that other hosts use.
 */
public final class ListenAddress {
  private ListenAddress() {}

  /**
   * Returns the listen address for a node with this name.
   *
   * @param opensPort false for a node that only dials, and so can start without its network
   * @throws IOException if the network interfaces cannot be read, or none has the name's address.
   *     That may be the address of a VPN that is not up yet, so no other one may take its place
   */
  static InetAddress of(NodeName name, boolean opensPort) throws IOException {
    InetAddress allAddresses = new InetSocketAddress(0).getAddress();
    InetAddress address = Addresses.literal(name.host());
    if (address == null) {
      return name.isLoopback() ? InetAddress.getLoopbackAddress() : allAddresses;
    }
    if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
      return address;
    }
    if (!opensPort) {
      return allAddresses;
    }
    throw new IOException(
        "no network interface has the address "
            + name.host()
            + "; start the node when its network is up. If other nodes reach it by that address"
            + " through NAT, set listen (--listen) to 0.0.0.0. A leaf that must start without its"
            + " network can listen on 127.0.0.1");
  }

  /**
   * Returns whether only its own host can connect to a node. Blocks if {@code listen} is a host
   * name.
   *
   * @param name its name, which may lack the host
   * @param listen its listen address; null for the default
   */
  public static boolean isLoopback(String name, @Nullable String listen) {
    if (listen == null) {
      return NodeName.isValid(name) && NodeName.parse(name).isLoopback();
    }
    try {
      return InetAddress.getByName(listen).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }
}

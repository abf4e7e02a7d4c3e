package dev.starling.discovery.gossip;

import dev.starling.erldist.internal.Causes;
import dev.starling.swarm.discovery.DiscoveryException;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The UDP socket of a running {@link Gossip} strategy, on one or more network interfaces. Other
 * processes on this host can use the same port.
 *
 * <p>There is a second socket for IPv6 if an interface has an IPv6 address. It receives on all
 * interfaces, but sends only on those without an IPv4 address: one of two nodes has to hear the
 * other, and hosts with both kinds of addresses hear each other by IPv4.
 */
final class GossipSocket implements Closeable {
  private static final Logger LOG = System.getLogger(GossipSocket.class.getName());
  private static final boolean IS_LINUX = "Linux".equals(System.getProperty("os.name"));

  private final Gossip gossip;
  private final List<DatagramChannel> channels = new ArrayList<>();
  private final List<SelectionKey> keys = new ArrayList<>();
  private final List<NetworkInterface> interfaces;
  private final List<Target> targets = new ArrayList<>();
  private final Set<InetAddress> loopbackAddresses;
  private final Set<InetAddress> ownAddresses;
  // One byte longer than any heartbeat, so that datagrams that are too long can be detected.
  private final ByteBuffer buffer = ByteBuffer.allocate(SealedHeartbeat.MAX_BYTES + 1);

  /** The destination of heartbeats on one interface. */
  private record Target(
      NetworkInterface networkInterface,
      DatagramChannel channel,
      InetSocketAddress destination,
      boolean isLoopback) {
    boolean isIpv4() {
      return destination.getAddress() instanceof Inet4Address;
    }
  }

  private GossipSocket(Gossip gossip, List<NetworkInterface> interfaces) throws IOException {
    this.gossip = gossip;
    this.interfaces = interfaces;
    this.loopbackAddresses = Interfaces.addresses(NetworkInterface::isLoopback);
    this.ownAddresses = Interfaces.addresses(any -> true);
  }

  /**
   * Opens a socket on all usable interfaces.
   *
   * @throws DiscoveryException if no interface is usable
   */
  static GossipSocket open(Gossip gossip, List<NetworkInterface> interfaces)
      throws DiscoveryException {
    try {
      GossipSocket socket = new GossipSocket(gossip, interfaces);
      try {
        socket.addTargets();
        return socket;
      } catch (IOException | RuntimeException | DiscoveryException e) {
        socket.close();
        throw e;
      }
    } catch (IOException e) {
      throw new DiscoveryException(
          "cannot gossip at UDP port " + gossip.port() + ": " + Causes.describe(e), e);
    }
  }

  private DatagramChannel channel(ProtocolFamily family) throws IOException {
    DatagramChannel channel = DatagramChannel.open(family);
    channels.add(channel);
    channel.configureBlocking(false);
    // All nodes on this host bind the same port, and each receives every datagram.
    channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
    if (channel.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT)) {
      channel.setOption(StandardSocketOptions.SO_REUSEPORT, true);
    }
    return channel;
  }

  private DatagramChannel broadcastChannel() throws IOException {
    DatagramChannel channel = channel(StandardProtocolFamily.INET);
    channel.setOption(StandardSocketOptions.SO_BROADCAST, true);
    channel.bind(new InetSocketAddress(gossip.port()));
    return channel;
  }

  private DatagramChannel multicastChannel(ProtocolFamily family, InetAddress group)
      throws IOException {
    DatagramChannel channel = channel(family);
    channel.setOption(StandardSocketOptions.IP_MULTICAST_TTL, gossip.multicastTtl());
    channel.setOption(StandardSocketOptions.IP_MULTICAST_LOOP, true);
    // A socket bound to the group address receives no unicast datagrams. Only Linux is known to
    // send from such a socket, and Windows cannot even bind it.
    channel.bind(new InetSocketAddress(IS_LINUX ? group : null, gossip.port()));
    return channel;
  }

  private void addTargets() throws IOException, DiscoveryException {
    InetAddress group = gossip.multicastAddress();
    DatagramChannel ipv4 =
        gossip.broadcastOnly()
            ? broadcastChannel()
            : multicastChannel(StandardProtocolFamily.INET, group);
    DiscoveryException refused = null;
    for (NetworkInterface each : interfaces) {
      try {
        if (!Interfaces.hasIpv4(each)) {
          continue;
        }
        if (!gossip.broadcastOnly()) {
          ipv4.join(group, each);
        }
        addTarget(each, ipv4, gossip.broadcastOnly() ? broadcastOf(each) : group);
      } catch (IOException | RuntimeException e) {
        refused = refused(each, e);
      }
    }
    DiscoveryException refusedIpv6 = addIpv6Targets();
    refused = refused == null ? refusedIpv6 : refused;
    if (targets.isEmpty() && refused != null) {
      throw refused;
    }
  }

  /** A node on the loopback interface sends nothing to other hosts, whatever the address is. */
  private InetAddress broadcastOf(NetworkInterface on) throws IOException {
    InetAddress given = gossip.broadcastAddress();
    return given == null || on.isLoopback() ? Interfaces.broadcastOf(on) : given;
  }

  /** Returns why an interface without an IPv4 address cannot be used; null if all can. */
  private @Nullable DiscoveryException addIpv6Targets() {
    DiscoveryException refused = null;
    DatagramChannel ipv6 = null;
    InetAddress group = gossip.multicastAddressIpv6();
    for (NetworkInterface each : interfaces) {
      try {
        if (each.isLoopback() || !Interfaces.hasIpv6(each)) {
          continue;
        }
        if (ipv6 == null) {
          ipv6 = multicastChannel(StandardProtocolFamily.INET6, group);
        }
        ipv6.join(group, each);
        if (!Interfaces.hasIpv4(each)) {
          addTarget(each, ipv6, group);
        }
      } catch (IOException | RuntimeException e) {
        refused = Interfaces.hasIpv4(each) ? refused : refused(each, e);
      }
    }
    return refused;
  }

  private void addTarget(NetworkInterface on, DatagramChannel channel, InetAddress address)
      throws IOException {
    InetSocketAddress destination = new InetSocketAddress(address, gossip.port());
    targets.add(new Target(on, channel, destination, on.isLoopback()));
  }

  private static DiscoveryException refused(NetworkInterface on, Exception cause) {
    return new DiscoveryException(
        "cannot gossip on network interface " + on.getName() + ": " + Causes.describe(cause),
        cause);
  }

  /** Returns whether the socket uses exactly these interfaces with their current addresses. */
  boolean isOn(List<NetworkInterface> current) {
    return targets.size() == current.size() && interfaces.equals(current);
  }

  /** Returns whether heartbeats reach only this host. */
  boolean isLoopbackOnly() {
    return targets.stream().allMatch(Target::isLoopback);
  }

  /** Returns the addresses from which heartbeats are sent. */
  Set<InetAddress> sourceAddresses() {
    return targets.stream()
        .flatMap(target ->
            target.isIpv4()
                ? Interfaces.ipv4Addresses(target.networkInterface)
                : Interfaces.ipv6Addresses(target.networkInterface))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  void register(Selector selector) throws IOException {
    for (DatagramChannel channel : channels) {
      keys.add(channel.register(selector, SelectionKey.OP_READ));
    }
  }

  /** Sets whether a received datagram ends the wait of the selector. */
  void setReading(boolean reading) {
    keys.forEach(key -> key.interestOps(reading ? SelectionKey.OP_READ : 0));
  }

  /**
   * Sends a datagram on every interface.
   *
   * @throws IOException if sending fails on all interfaces, not counting loopback
   */
  void send(byte[] datagram) throws IOException {
    IOException failure = null;
    boolean sentToOthers = false;
    Set<InetSocketAddress> broadcasts = new HashSet<>();
    for (Target target : targets) {
      try {
        if (target.destination.getAddress().isMulticastAddress()) {
          target.channel.setOption(StandardSocketOptions.IP_MULTICAST_IF, target.networkInterface);
        } else if (!broadcasts.add(target.destination)) {
          continue;
        }
        target.channel.send(ByteBuffer.wrap(datagram), target.destination);
        sentToOthers |= !target.isLoopback;
      } catch (IOException e) {
        failure = new IOException(target.networkInterface.getName() + ": " + Causes.describe(e), e);
      }
    }
    if (failure != null && !sentToOthers) {
      throw failure;
    }
  }

  /**
   * A received datagram with its source. {@code isWanted} is false if its interface is not in use.
   */
  static final class Received {
    final byte[] bytes;
    final InetAddress source;
    final boolean isWanted;
    final boolean isFromThisHost;

    Received(byte[] bytes, InetAddress source, boolean isWanted, boolean isFromThisHost) {
      this.bytes = bytes;
      this.source = source;
      this.isWanted = isWanted;
      this.isFromThisHost = isFromThisHost;
    }
  }

  /**
   * Returns the next datagram, or null if there is none. Truncates datagrams that are longer than
   * any heartbeat.
   */
  @Nullable Received receive() throws IOException {
    buffer.clear();
    InetSocketAddress source = null;
    for (int i = 0; i < channels.size() && source == null; i++) {
      source = (InetSocketAddress) channels.get(i).receive(buffer);
    }
    if (source == null) {
      return null;
    }
    // Broadcasts arrive on all interfaces, and Java does not report on which one. The source
    // address only shows whether it was loopback.
    InetAddress address = source.getAddress();
    boolean isLoopback = address.isLoopbackAddress() || loopbackAddresses.contains(address);
    boolean isWanted = false;
    for (Target target : targets) {
      isWanted |= target.isLoopback == isLoopback;
    }
    return new Received(
        Arrays.copyOf(buffer.array(), buffer.position()),
        address,
        isWanted,
        isLoopback || ownAddresses.contains(address));
  }

  @Override
  public void close() {
    for (DatagramChannel channel : channels) {
      try {
        channel.close();
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "closing the gossip socket failed", e);
      }
    }
  }
}

package dev.starling.discovery.gossip;

import dev.starling.swarm.discovery.DiscoveryException;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardSocketOptions;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Scenarios that add and remove network interfaces. Run as a separate program in a new network
 * namespace, which has only a loopback interface that is down. Throws an exception if a scenario
 * fails.
 */
final class NetworkScenarios {
  private static final int PORT = 45892;

  private NetworkScenarios() {}

  public static void main(String[] arguments) throws Exception {
    ip("link set lo up");
    switch (arguments[0]) {
      case "broadcast" -> broadcast();
      case "multicast" -> multicast();
      case "unusable" -> unusable();
      case "interfaceReturns" -> interfaceReturns();
      case "late" -> late();
      case "ipv6" -> ipv6();
      case "containers" -> containers();
      case "loopback" -> secondLoopbackAddress();
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  private static void broadcast() throws Exception {
    addInterface("net0", "10.77.0.1/24");
    meet("127.0.0.1", Gossip.builder().broadcastOnly(true));
    meet("10.77.0.1", Gossip.builder().broadcastOnly(true).secret("s3cret"));
    meet("10.77.0.1", Gossip.builder().multicastAddress("255.255.255.255"));
    meet("10.77.0.1", Gossip.builder().multicastAddress("10.77.0.255").broadcastOnly(true));
    meet("127.0.0.1", Gossip.builder().multicastAddress("10.77.0.255").broadcastOnly(true));

    ip("route add default dev net0");
    GossipRecorder node = new GossipRecorder("node@10.77.0.1", InetAddress.getByName("10.77.0.1"));
    try (RunningGossip gossip = Gossip.builder().broadcastOnly(true).build().start(node)) {
      check(gossip.count(GossipCount.NOT_SENT) == 0, "the node sends");
      // libcluster sends to this address with broadcast_only.
      try (DatagramSocket socket = new DatagramSocket()) {
        byte[] heartbeat = GossipRecorder.heartbeat("far@10.77.0.9");
        socket.send(
            new DatagramPacket(
                heartbeat, heartbeat.length, new InetSocketAddress("255.255.255.255", PORT)));
      }
      node.awaitFound("far@10.77.0.9");
    }

    GossipRecorder loopback = new GossipRecorder("loopback@127.0.0.1");
    try (RunningGossip gossip = Gossip.builder().broadcastOnly(true).build().start(loopback);
        RunningGossip outside = Gossip.builder().broadcastOnly(true).build().start(node)) {
      GossipRecorder.until(
          "datagrams from other interfaces are counted",
          () -> gossip.count(GossipCount.WRONG_INTERFACE) > 0);
      check(outside.count(GossipCount.NOT_SENT) == 0, "the node sends");
      check(
          loopback.found().isEmpty(),
          "heartbeats from other interfaces must be ignored: " + loopback.found());
    }

    // A /32 network has no broadcast address.
    ip("link del net0");
    addInterface("net1", "10.78.0.1/32");
    ip("route add default dev net1");
    meet("10.78.0.1", Gossip.builder().broadcastOnly(true));
  }

  private static void multicast() throws Exception {
    InetAddress wildcard = InetAddress.getByName("0.0.0.0");
    addInterface("net0", "10.77.0.1/24");
    addInterface("net1", "10.78.0.1/24");
    GossipRecorder everywhere = new GossipRecorder("everywhere@host", wildcard);
    GossipRecorder loopback = new GossipRecorder("loopback@127.0.0.1");
    GossipRecorder first =
        new GossipRecorder("first@10.77.0.1", InetAddress.getByName("10.77.0.1"));
    GossipRecorder second =
        new GossipRecorder("second@10.78.0.1", InetAddress.getByName("10.78.0.1"));
    try (RunningGossip one = Gossip.defaults().start(everywhere);
        RunningGossip two = Gossip.defaults().start(loopback);
        RunningGossip three = Gossip.builder().networkInterface("net0").build().start(first);
        RunningGossip four = Gossip.defaults().start(second)) {
      everywhere.awaitFound("first@10.77.0.1");
      everywhere.awaitFound("second@10.78.0.1");
      everywhere.awaitFound("loopback@127.0.0.1");
      for (GossipRecorder node : List.of(loopback, first, second)) {
        node.awaitFound("everywhere@host");
        check(
            node.found().size() == 1,
            "only one node should be visible on this interface: " + node.found());
      }
      for (RunningGossip each : List.of(one, two, three, four)) {
        check(each.count(GossipCount.NOT_SENT) == 0, "all nodes can send");
      }
    }
  }

  /** On a host with many networks for containers, the network of the host stays in use. */
  private static void containers() throws Exception {
    addInterface("net0", "10.77.0.1/24");
    for (int i = 0; i < Interfaces.MAX_INTERFACES; i++) {
      addInterface("br" + i, "172.17." + i + ".1/24");
    }
    List<NetworkInterface> used = Interfaces.forListenAddress(InetAddress.getByName("0.0.0.0"));
    check(used.size() == Interfaces.MAX_INTERFACES, "the number has a limit: " + used);
    check(used.contains(NetworkInterface.getByName("net0")), "the first one is in use: " + used);
  }

  private static void ipv6() throws Exception {
    ip("link add net6 type veth peer name peer6");
    ip("link set peer6 up");
    ip("link set net6 up");
    ip("addr add fd77::1/64 dev net6 nodad");
    meet("fd77::1", Gossip.builder());
    meet("fd77::1", Gossip.builder().broadcastOnly(true).secret("s3cret"));

    // A host with both kinds of addresses hears hosts without IPv4.
    ip("addr add 10.77.0.1/24 dev net6");
    GossipRecorder both = new GossipRecorder("both@host", InetAddress.getByName("0.0.0.0"));
    try (RunningGossip gossip = Gossip.defaults().start(both);
        DatagramSocket socket = new DatagramSocket(0, InetAddress.getByName("fd77::1"))) {
      GossipRecorder.until("the node sends", () -> gossip.count(GossipCount.SENT) > 0);
      byte[] heartbeat = GossipRecorder.heartbeat("only-ipv6@host6");
      socket.setOption(
          StandardSocketOptions.IP_MULTICAST_IF,
          NetworkInterface.getByInetAddress(socket.getLocalAddress()));
      InetAddress group = Gossip.defaults().multicastAddressIpv6();
      socket.send(
          new DatagramPacket(heartbeat, heartbeat.length, new InetSocketAddress(group, PORT)));
      both.awaitFound("only-ipv6@host6");
      check(both.failures().isEmpty(), "nothing failed: " + both.failures());
    }
  }

  /** On WSL2, datagrams on the loopback interface have this source address. */
  private static void secondLoopbackAddress() throws Exception {
    ip("addr add 10.255.255.254/32 dev lo");
    meet("127.0.0.1", Gossip.builder());
    meet("10.255.255.254", Gossip.builder());
    meet("127.0.0.1", Gossip.builder().broadcastOnly(true));
    GossipRecorder node = new GossipRecorder("node@127.0.0.1");
    try (RunningGossip gossip = Gossip.defaults().start(node);
        DatagramSocket socket = new DatagramSocket(0, InetAddress.getByName("10.255.255.254"))) {
      byte[] heartbeat = GossipRecorder.heartbeat("beam@127.0.0.1");
      socket.setOption(
          StandardSocketOptions.IP_MULTICAST_IF,
          NetworkInterface.getByInetAddress(socket.getLocalAddress()));
      socket.send(
          new DatagramPacket(
              heartbeat,
              heartbeat.length,
              new InetSocketAddress(Gossip.DEFAULT_MULTICAST_ADDRESS, PORT)));
      node.awaitFound("beam@127.0.0.1");
      check(gossip.count(GossipCount.WRONG_INTERFACE) == 0, "loopback counts as an interface");
    }
  }

  /** Nodes that start before the network is up find each other once it is. */
  private static void late() throws Exception {
    ip("link set lo down");
    GossipRecorder everywhere =
        new GossipRecorder("everywhere@host", InetAddress.getByName("0.0.0.0"));
    GossipRecorder named =
        new GossipRecorder("named@10.77.0.1", InetAddress.getByName("10.77.0.1"));
    try (RunningGossip one = Gossip.defaults().start(everywhere);
        RunningGossip two = Gossip.defaults().start(named)) {
      GossipRecorder.until(
          "the first node reports it",
          () -> mentions(everywhere, "no network interface can gossip"));
      GossipRecorder.until(
          "the second node reports it", () -> mentions(named, "10.77.0.1; there are lo"));
      ip("link set lo up");
      ip("link add net0 type bridge");
      ip("link set net0 up");
      GossipRecorder.until(
          "the failure is reported", () -> mentions(everywhere, "only nodes on this machine"));
      ip("addr add 10.77.0.1/24 dev net0");
      everywhere.awaitFound("named@10.77.0.1");
      named.awaitFound("everywhere@host");
      check(one.count(GossipCount.SENT) > 0 && two.count(GossipCount.SENT) > 0, "both send");
    }
  }

  private static boolean mentions(GossipRecorder node, String text) {
    return node.failures().stream().anyMatch(failure -> failure.contains(text));
  }

  private static void unusable() throws Exception {
    InetAddress local = InetAddress.getLoopbackAddress();
    addInterface("net0", "10.77.0.1/24");
    ip("link set net0 down");
    Gossip onNet0 = Gossip.builder().networkInterface("net0").build();
    refused("network interface \"net0\" is down", onNet0, local);
    ip("addr flush dev net0");
    ip("link set net0 addrgenmode none");
    ip("link set net0 up");
    refused("there is no network interface \"net0\"", onNet0, local);
  }

  private static void interfaceReturns() throws Exception {
    addInterface("net0", "10.77.0.1/24");
    InetAddress address = InetAddress.getByName("10.77.0.1");
    GossipRecorder steady = new GossipRecorder("steady@10.77.0.1", address);
    try (RunningGossip gossip = Gossip.defaults().start(steady)) {
      GossipRecorder.until("the node sends", () -> gossip.count(GossipCount.SENT) > 0);
      ip("link del net0");
      GossipRecorder.until("sending fails", () -> gossip.count(GossipCount.NOT_SENT) > 0);
      long sent = gossip.count(GossipCount.SENT);
      GossipRecorder.until("that is reported", () -> !steady.failures().isEmpty());

      addInterface("net0", "10.77.0.1/24");
      GossipRecorder.until("the node sends again", () -> gossip.count(GossipCount.SENT) > sent);
      GossipRecorder fresh = new GossipRecorder("fresh@10.77.0.1", address);
      try (RunningGossip second = Gossip.defaults().start(fresh)) {
        steady.awaitFound("fresh@10.77.0.1");
        check(second.count(GossipCount.NOT_SENT) == 0, "the node sends");
      }
      check(steady.failures().size() == 1, "reported once: " + steady.failures());
    }
  }

  /** Starts two nodes with the same address, and waits until the first finds the second. */
  private static void meet(String address, Gossip.Builder builder) throws Exception {
    InetAddress listen = InetAddress.getByName(address);
    GossipRecorder first = new GossipRecorder("first@" + address, listen);
    GossipRecorder second = new GossipRecorder("second@" + address, listen);
    try (RunningGossip one = builder.build().start(first);
        RunningGossip two = builder.build().start(second)) {
      first.awaitFound("second@" + address);
      check(one.count(GossipCount.NOT_SENT) + two.count(GossipCount.NOT_SENT) == 0, "both send");
    }
  }

  private static void refused(String message, Gossip gossip, InetAddress listenAddress) {
    try (RunningGossip started = gossip.start(new GossipRecorder("a@b", listenAddress))) {
      throw new AssertionError(started + " started, instead of: " + message);
    } catch (DiscoveryException e) {
      check(e.getMessage().contains(message) && e.getMessage().contains("lo ("), e.getMessage());
    }
  }

  private static void addInterface(String name, String address) throws Exception {
    ip("link add " + name + " type bridge");
    ip("addr add " + address + " dev " + name);
    ip("link set " + name + " multicast on up");
  }

  private static void ip(String arguments) throws Exception {
    List<String> command = List.of(("ip " + arguments).split(" "));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(command + ": " + output);
    }
  }

  private static void check(boolean holds, String message) {
    if (!holds) {
      throw new AssertionError(message);
    }
  }
}

package dev.starling.beam.support;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Several hosts on one switch: network namespaces joined by a bridge. Only a process with its own
 * network namespace ({@code unshare -n}) may create it, so that it is invisible outside.
 *
 * <p>Each namespace belongs to a process that exits at the end of its standard input. Therefore
 * nothing remains, however the test ends.
 */
public final class Lan implements AutoCloseable {
  private static final String NETWORK = "10.66.0.";
  private static final String NETWORK_V6 = "fd00:66::";

  /** For the longest one. The time limit of a test usually ends it earlier. */
  private static final Duration SCENARIO_BOUND = Duration.ofHours(1);

  private static final Path OWN_NAMESPACE = Path.of("/proc/self/ns/net");

  /** A MAC address that no interface of this network has. */
  private static final String UNUSED_MAC = "02:00:00:00:00:99";

  private final Deque<Host> hosts = new ArrayDeque<>();
  private int ports;

  /** Creates the switch and connects this process to it. */
  public Lan() {
    Command.run("ip", "link", "set", "lo", "up");
    Command.run("ip", "link", "add", "switch", "type", "bridge", "mcast_snooping", "0");
    Command.run("ip", "addr", "add", NETWORK + "254/24", "dev", "switch");
    Command.run("ip", "link", "set", "switch", "up");
  }

  /** Adds a host with its own address. */
  public final class Host {
    private final Process holder;
    private final String port = "port" + ++ports;
    private String address;
    private String addressV6;

    private Host(int number) throws IOException {
      address = NETWORK + number;
      addressV6 = NETWORK_V6 + number;
      holder = new ProcessBuilder("unshare", "-n", "cat").start();
      Path namespace = Path.of("/proc/" + holder.pid() + "/ns/net");
      Await.until(
          "the namespace of " + address + " exists",
          Duration.ofSeconds(10),
          () -> !Files.readSymbolicLink(namespace).equals(Files.readSymbolicLink(OWN_NAMESPACE)));
      String pid = Long.toString(holder.pid());
      Command.run("ip", "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", pid);
      Command.run("ip", "link", "set", port, "master", "switch", "up");
      ip("link set lo up");
      ip("addr add " + address + "/24 dev eth0");
      ip("addr add " + addressV6 + "/64 dev eth0 nodad");
      ip("link set eth0 up");
      // Multicast needs a route, and this is the only interface.
      ip("route add default dev eth0");
    }

    public String address() {
      return address;
    }

    public String addressV6() {
      return addressV6;
    }

    /** Replaces the addresses of the host. */
    public void move(int number) {
      ip("addr flush dev eth0");
      address = NETWORK + number;
      addressV6 = NETWORK_V6 + number;
      ip("addr add " + address + "/24 dev eth0");
      ip("addr add " + addressV6 + "/64 dev eth0 nodad");
      ip("route replace default dev eth0");
    }

    /**
     * Returns the established connections to other hosts, each as the addresses and ports of both
     * ends.
     */
    public Set<String> connections() {
      List<String> command = new ArrayList<>(prefix());
      command.addAll(List.of("ss", "-tnH", "state", "established"));
      Set<String> connections = new TreeSet<>();
      for (String line : Command.run(command.toArray(new String[0])).split("\n")) {
        String[] words = line.strip().split("\\s+");
        String ends =
            String.join(" ", List.of(words).subList(Math.min(2, words.length), words.length));
        if (ends.contains(".") || ends.contains("fd00")) {
          connections.add(ends.replace("[::ffff:", "").replace("[", "").replace("]", ""));
        }
      }
      connections.removeIf(
          ends -> ends.contains("127.0.0.1") || ends.matches(".*:(53|4369|4040)( .*|$)"));
      return connections;
    }

    /**
     * Like {@link #prefix}, for a host with a name, as Debian sets it up: the host itself resolves
     * its name to 127.0.1.1, and other hosts do not know it.
     */
    public List<String> prefixWithHostName(String hostName) {
      String setUp =
          "f=$(mktemp) && printf '127.0.0.1 localhost\\n"
              + "127.0.1.1 %s\\n"
              + "' \"$0\" >$f && mount --bind $f /etc/hosts && rm $f && echo \"$0\""
              + " >/proc/sys/kernel/hostname && exec \"$@\"";
      List<String> command = new ArrayList<>(prefix());
      command.addAll(List.of("unshare", "-u", "-m", "sh", "-c", setUp, hostName));
      return command;
    }

    /**
     * Returns the words to put before a command so that it runs on this host. The started process
     * is that of the command.
     */
    public List<String> prefix() {
      return List.of("nsenter", "--net=/proc/" + holder.pid() + "/ns/net");
    }

    /** Disconnects the host from the switch, without a sign for the host itself. */
    public void unplug() {
      Command.run("ip", "link", "set", port, "nomaster");
    }

    /** Lets the switch drop larger packets from and to this host, without telling anybody. */
    public void dropPacketsAbove(int bytes) {
      sendSinglePackets();
      Command.run("ip", "link", "set", port, "mtu", Integer.toString(bytes));
    }

    /** Otherwise the kernel passes several packets as one, whose size the switch does not check. */
    public void sendSinglePackets() {
      ip("link set eth0 gso_max_segs 1");
    }

    /** Removes the host from the network for good. */
    public void remove() {
      hosts.remove(this);
      Command.run("ip", "link", "del", port);
      holder.destroyForcibly().onExit().join();
    }

    private void ip(String arguments) {
      List<String> command = new ArrayList<>(prefix());
      command.add("ip");
      command.addAll(List.of(arguments.split(" ")));
      Command.run(command.toArray(new String[0]));
    }
  }

  /** Returns the address of this process on the network. */
  public String address() {
    return NETWORK + "254";
  }

  public Host addHost() throws IOException {
    return addHost(hosts.size() + 1);
  }

  /** Adds a host whose address ends with {@code number}, from 1 to 253. */
  public Host addHost(int number) throws IOException {
    Host host = new Host(number);
    hosts.push(host);
    return host;
  }

  /** Drops all packets between two hosts silently. */
  public void cut(Host one, Host other) {
    cutOneWay(one, other);
    cutOneWay(other, one);
  }

  public void cutOneWay(Host from, Host to) {
    for (String address : List.of(to.address, to.addressV6)) {
      from.ip("neigh replace " + address + " lladdr " + UNUSED_MAC + " dev eth0 nud permanent");
    }
  }

  public void heal(Host one, Host other) {
    healOneWay(one, other);
    healOneWay(other, one);
  }

  public static void healOneWay(Host from, Host to) {
    for (String address : List.of(to.address, to.addressV6)) {
      from.ip("neigh del " + address + " dev eth0");
    }
  }

  @Override
  public void close() {
    for (Host host : hosts) {
      host.holder.destroyForcibly();
      host.holder.onExit().join();
    }
    Command.run("ip", "link", "del", "switch");
  }

  /** Skips the test if this user may not create network namespaces. */
  public static void assumePossible() throws InterruptedException {
    assumeTrue(
        canCreateNamespaces(),
        "this user cannot create network namespaces with bridges (unshare -n, ip link add)");
  }

  private static boolean canCreateNamespaces() throws InterruptedException {
    try {
      return new ProcessBuilder("unshare", "-n", "ip", "link", "add", "switch", "type", "bridge")
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** Runs a program in a new network namespace, and fails if its exit code is not 0. */
  public static void runScenario(Class<?> program, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("unshare", "-n"));
    command.addAll(JavaCommand.with());
    command.add(program.getName());
    command.addAll(List.of(arguments));
    Command.run(new ProcessBuilder(command), SCENARIO_BOUND);
  }
}

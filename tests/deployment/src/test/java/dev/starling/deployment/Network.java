package dev.starling.deployment;

import dev.starling.beam.support.Command;
import dev.starling.beam.support.Dnsmasq;
import dev.starling.beam.support.Lan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The hosts of the instances, their name server, and firewalls between them. */
final class Network implements AutoCloseable {
  /** What a firewall does with a packet that it does not let through. */
  enum Firewall {
    DROP("drop"),
    RESET("reject with tcp reset");

    private final String verdict;

    Firewall(String verdict) {
      this.verdict = verdict;
    }
  }

  private final boolean hostNames;
  private final Path hostsFile;
  private final Lan lan = new Lan();
  private final Lan.Host server = lan.addHost(1);
  private final Dnsmasq dns = Dnsmasq.start(server);
  private final List<Instance> isolated = new ArrayList<>();

  /**
   * Creates the network.
   *
   * @param hostNames whether node names contain host names, which instances find in SRV records.
   *     Otherwise they contain addresses
   */
  Network(boolean hostNames, Path directory) throws IOException {
    this.hostNames = hostNames;
    hostsFile = directory.resolve("hosts");
    // Otherwise the switch takes the address of a port, and hosts lose the clients when that goes.
    Command.run("ip", "link", "set", "switch", "address", "02:00:00:00:00:fe");
  }

  Lan.Host addHost(Identity identity) throws IOException {
    // An earlier host may have had this address.
    Command.run("ip", "neigh", "flush", "to", address(identity.address()));
    return lan.addHost(identity.address());
  }

  String nodeName(Identity identity) {
    return "app@" + hostName(identity);
  }

  private String hostName(Identity identity) {
    return hostNames ? "pod-" + identity.name() + ".test" : address(identity.name());
  }

  private String address(int number) {
    return server.address().replaceFirst("\\d+$", Integer.toString(number));
  }

  /** Returns the address of the orchestrator, which no firewall concerns. */
  String ownAddress() {
    return address(254);
  }

  /** Returns the options with which a JVM resolves host names, without a cache. */
  List<String> jvmOptions() {
    return List.of(
        "-Djdk.net.hosts.file=" + hostsFile,
        "-Dsun.net.inetaddr.ttl=0",
        "-Dsun.net.inetaddr.negative.ttl=0");
  }

  /** Returns the settings with which a {@link Service} finds the others. */
  Map<String, String> settings() {
    return Map.of("query", hostNames ? "srv:app.test" : "a:app.test", "resolver", server.address());
  }

  /** Replaces all records by those of these instances. */
  void publish(Collection<Identity> identities) throws IOException {
    List<String> options = new ArrayList<>(List.of("--local=/test/"));
    List<String> hosts = new ArrayList<>(List.of("127.0.0.1 localhost"));
    for (Identity identity : identities) {
      String address = address(identity.address());
      if (hostNames) {
        options.add("--srv-host=app.test," + hostName(identity) + "," + Service.PORT);
        hosts.add(address + " " + hostName(identity));
      } else {
        options.add("--host-record=app.test," + address);
      }
    }
    Path written = Files.write(hostsFile.resolveSibling("hosts.new"), hosts);
    Files.move(written, hostsFile, StandardCopyOption.ATOMIC_MOVE);
    dns.restart(options.toArray(String[]::new));
  }

  /** Lets a group have TCP connections only among itself, until {@link #heal}. */
  void isolate(List<Instance> group, Firewall firewall) {
    String inside =
        group.stream()
            .map(member -> member.host().address())
            .collect(Collectors.joining(", ", ownAddress() + ", ", ""));
    for (Instance member : group) {
      nft(
          member,
          "add table ip firewall;"
              + chain("input", "saddr", inside, firewall)
              + chain("output", "daddr", inside, firewall));
      isolated.add(member);
    }
  }

  private static String chain(String hook, String field, String inside, Firewall firewall) {
    String rule = "add rule ip firewall " + hook + " ";
    return ("add chain ip firewall " + hook + " { type filter hook " + hook + " priority 0; };")
        // The firewall's own resets must pass.
        + (firewall == Firewall.RESET ? rule + "tcp flags & rst == rst accept;" : "")
        + (rule + "ip " + field + " != { 127.0.0.1, " + inside + " } ")
        + ("meta l4proto tcp " + firewall.verdict + ";");
  }

  void heal() {
    isolated.stream().filter(Instance::isAlive).forEach(member -> nft(member, "flush ruleset"));
    isolated.clear();
  }

  private static void nft(Instance instance, String rules) {
    List<String> command = new ArrayList<>(instance.host().prefix());
    command.addAll(List.of("nft", rules));
    Command.run(command.toArray(String[]::new));
  }

  @Override
  public void close() throws IOException {
    dns.close();
    lan.close();
  }
}

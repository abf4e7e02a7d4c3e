package dev.starling.discovery.tailscale;

import dev.starling.discovery.Poller;
import dev.starling.discovery.internal.Options;
import dev.starling.discovery.tailscale.TailscaleStatus.Peer;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import dev.starling.swarm.internal.host.MemberLists;
import dev.starling.swarm.internal.host.NetworkDiagnosis;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Polls Tailscale, and explains from the last status why nodes do not meet. */
final class TailscaleSearch implements DiscoveryStrategy.Running, NetworkDiagnosis {
  private static final System.Logger LOG = System.getLogger("dev.starling.discovery");
  private static final String USERSPACE =
      "Tailscale uses userspace networking here, so this machine has no route to the others;"
          + " give its container TS_USERSPACE=false, /dev/net/tun and NET_ADMIN, or start tailscaled"
          + " without --tun=userspace-networking";
  private static final String OFFLINE =
      "Tailscale reports this machine as offline; check its Internet connection, and run"
          + " \"tailscale status\"";

  private static final String ALL_ABSENT =
      "Tailscale reports all other machines as offline, or their keys as expired; if they run, check"
          + " \"tailscale status\" and the control server";

  private final Tailscale strategy;
  private final String localNode;
  private final Poller poller;
  private volatile TailscaleStatus last = new TailscaleStatus(null, List.of(), true, true);

  TailscaleSearch(Tailscale strategy, Poller.Timing timing, DiscoveryContext context) {
    this.strategy = strategy;
    this.localNode = context.localNode();
    if (!strategy.tags().isEmpty() && context instanceof MemberLists lists) {
      lists.listsMembers();
    }
    this.poller = Poller.start(Options.TAILSCALE, timing, context, this::poll);
  }

  private void poll(Consumer<String> found) throws IOException, InterruptedException {
    TailscaleStatus status = strategy.readStatus();
    List<String> names = strategy.namesOf(status, localNode);
    // Not a failure of the search: other machines may still connect to this one.
    if (last.hasInterface() && !status.hasInterface()) {
      LOG.log(System.Logger.Level.WARNING, "{0}: {1}", localNode, USERSPACE);
    }
    last = status;
    names.forEach(found);
  }

  @Override
  public Optional<String> whyIsolated() {
    TailscaleStatus status = last;
    return whyCutOff(status).or(() -> whyAllAbsent(status));
  }

  private static Optional<String> whyCutOff(TailscaleStatus status) {
    if (!status.hasInterface()) {
      return Optional.of(USERSPACE);
    }
    return status.online() ? Optional.empty() : Optional.of(OFFLINE);
  }

  private Optional<String> whyAllAbsent(TailscaleStatus status) {
    List<Peer> wanted = status.peers().stream().filter(strategy::isWanted).toList();
    return wanted.isEmpty() || wanted.stream().anyMatch(peer -> peer.online() && !peer.expired())
        ? Optional.empty()
        : Optional.of(ALL_ABSENT);
  }

  @Override
  public Optional<String> whyUnreachable(String node) {
    return machineOf(node).flatMap(peer -> whyCutOff(last).or(() -> whyAbsent(peer, node)));
  }

  @Override
  public Optional<String> whyNotFound(String node) {
    if (last.backendState() == null) {
      return Optional.empty();
    }
    Peer peer = machineOf(node).orElse(null);
    return peer == null
        ? Optional.of(
            "Tailscale lists no other machine with the host of "
                + node
                + "; check \"tailscale status\" and the access rules of the tailnet")
        : whyAbsent(peer, node).or(() -> whyIgnored(peer, node));
  }

  private static Optional<String> whyAbsent(Peer peer, String node) {
    if (peer.expired()) {
      return Optional.of(
          "the Tailscale key of " + node + " has expired; log in there with \"tailscale up\"");
    }
    return peer.online()
        ? Optional.empty()
        : Optional.of(
            "Tailscale reports the machine of "
                + node
                + " as offline; start it, check its Internet connection, and run \"tailscale up\" there");
  }

  private Optional<String> whyIgnored(Peer peer, String node) {
    if (peer.foreign()) {
      return Optional.of(
          "its machine belongs to another tailnet; add --strategy epmd --hosts " + node);
    }
    if (!strategy.hasWantedTag(peer)) {
      return Optional.of(
          "its machine has no tag of --tag-filter; give it one of "
              + new TreeSet<>(strategy.tags()));
    }
    String expected = strategy.nameOf(peer, localNode);
    return expected.equals(node)
        ? Optional.empty()
        : Optional.of(
            "it looks for "
                + expected
                + " on that machine; rename the node, or change --node-basename or --use-dns-names");
  }

  private Optional<Peer> machineOf(String node) {
    String host = node.substring(node.indexOf('@') + 1).toLowerCase(Locale.ROOT);
    return last.peers().stream()
        .filter(peer -> peer.addresses().contains(host) || peer.dnsName().startsWith(host + "."))
        .findFirst();
  }

  @Override
  public void close() {
    poller.close();
  }
}

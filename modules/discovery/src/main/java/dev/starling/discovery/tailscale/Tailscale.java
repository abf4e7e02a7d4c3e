package dev.starling.discovery.tailscale;

import dev.starling.discovery.Poller;
import dev.starling.discovery.internal.Basename;
import dev.starling.discovery.internal.Hosts;
import dev.starling.discovery.internal.Options;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes on the machines of a Tailscale network that are online, except machines that are
 * shared from other networks. The node on each machine is named {@code basename@address}. Reads the
 * list of machines from the Unix socket of {@code tailscaled}, or from the command {@code
 * tailscale} if there is no such socket. Immutable; can be started any number of times.
 *
 * <pre>{@code
 * Swarm.builder()
 *     .name("app@100.64.0.1")
 *     .discovery(Tailscale.builder().tagFilter("tag:starling").build())
 *     .start();
 * }</pre>
 *
 * <p>It also ignores machines with which this one is shared, Mullvad exit nodes, and machines whose
 * key has expired. Of an IPv4 and an IPv6 address, it takes the kind in this node's name, and
 * otherwise IPv4. It reads at most 32 MiB, and a poll fails unless Tailscale's {@code BackendState}
 * is {@code Running}.
 */
public final class Tailscale implements DiscoveryStrategy {
  /** The path of the Unix socket of {@code tailscaled} on Linux. */
  public static final Path DEFAULT_SOCKET = Path.of("/var/run/tailscale/tailscaled.sock");

  /** The default timeout of one poll. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

  private static final String DEFAULT_COMMAND = "tailscale";

  /** The domain of Mullvad's public exit nodes: hundreds of machines that run no node. */
  private static final String PROVIDER_SUFFIX = ".mullvad.ts.net.";

  private final @Nullable String cli;
  private final Path socket;
  private final Set<String> tags;
  private final boolean useDnsNames;
  private final @Nullable String nodeBasename;
  private final Duration pollInterval;
  private final Duration timeout;

  private Tailscale(Builder builder) {
    cli = builder.cli;
    socket = builder.socket;
    tags = Set.copyOf(builder.tags);
    useDnsNames = builder.useDnsNames;
    nodeBasename = builder.nodeBasename;
    pollInterval = builder.pollInterval;
    timeout = builder.timeout;
  }

  /** Finds a node with the same basename as this one on every machine that is online. */
  public static Tailscale defaults() {
    return builder().build();
  }

  /** Returns a builder with default settings. */
  public static Builder builder() {
    return new Builder();
  }

  @Override
  public String name() {
    return Options.TAILSCALE;
  }

  @Override
  public DiscoveryStrategy.Running start(DiscoveryContext context) {
    Poller.Timing timing = Poller.Timing.forSourceWithTimeout(pollInterval, timeout);
    return new TailscaleSearch(this, timing, context);
  }

  TailscaleStatus readStatus() throws IOException, InterruptedException {
    return source().read(timeout);
  }

  private StatusSource source() {
    if (cli != null) {
      return new StatusCommand(cli);
    }
    return Files.exists(socket) ? new LocalApi(socket) : new StatusCommand(DEFAULT_COMMAND);
  }

  /**
   * Returns the names of the nodes in a status, without the local node.
   *
   * @throws IOException if this machine is not connected to the network, so that the list is
   *     outdated
   */
  List<String> namesOf(TailscaleStatus status, String localNode) throws IOException {
    String state = status.backendState();
    if (!TailscaleStatus.RUNNING.equals(state)) {
      throw new IOException(
          state == null
              ? "Tailscale's answer has no BackendState"
              : "Tailscale is not running: its state is \"" + state + "\"; see tailscale up");
    }
    List<String> names = new ArrayList<>();
    for (TailscaleStatus.Peer peer : status.peers()) {
      String name = fits(peer) ? nameOf(peer, localNode) : "";
      if (!name.isEmpty() && !name.equals(localNode)) {
        names.add(name);
      }
    }
    return names;
  }

  /** Returns the name of the node on a machine; empty if that has neither a name nor an address. */
  String nameOf(TailscaleStatus.Peer peer, String localNode) {
    String host = hostOf(peer, Hosts.hasIpv6Address(localNode));
    return host.isEmpty() ? "" : Basename.orDefault(nodeBasename, localNode) + "@" + host;
  }

  boolean hasWantedTag(TailscaleStatus.Peer peer) {
    return tags.isEmpty() || peer.tags().stream().anyMatch(tags::contains);
  }

  private boolean fits(TailscaleStatus.Peer peer) {
    return peer.online() && !peer.expired() && isWanted(peer);
  }

  /** Returns whether a machine is searched while it is online. */
  boolean isWanted(TailscaleStatus.Peer peer) {
    return !peer.foreign() && !peer.dnsName().endsWith(PROVIDER_SUFFIX) && hasWantedTag(peer);
  }

  /**
   * Returns the DNS name or the address, as configured; the other one if that is missing; empty if
   * the machine has neither.
   */
  private String hostOf(TailscaleStatus.Peer peer, boolean ipv6) {
    String full = peer.dnsName();
    String name = full.endsWith(".") ? full.substring(0, full.length() - 1) : full;
    String address = Hosts.preferredAddress(peer.addresses(), ipv6).orElse("");
    return (useDnsNames && !name.isEmpty()) || address.isEmpty() ? name : address;
  }

  @Nullable String cli() {
    return cli;
  }

  Set<String> tags() {
    return tags;
  }

  boolean useDnsNames() {
    return useDnsNames;
  }

  @Nullable String nodeBasename() {
    return nodeBasename;
  }

  Duration pollInterval() {
    return pollInterval;
  }

  /** Configures a {@link Tailscale} strategy. Methods reject invalid values. */
  public static final class Builder {
    private static final String TAG_PREFIX = "tag:";

    private @Nullable String cli;
    private Path socket = DEFAULT_SOCKET;
    private final Set<String> tags = new TreeSet<>();
    private boolean useDnsNames;
    private @Nullable String nodeBasename;
    private Duration pollInterval = Poller.Timing.DEFAULT_INTERVAL;
    private Duration timeout = DEFAULT_TIMEOUT;

    private Builder() {}

    /**
     * Runs this executable with {@code status --json} instead of using the socket.
     *
     * @param executable its path, or its name on the {@code PATH}
     */
    public Builder cli(String executable) {
      if (executable.isBlank()) {
        throw Options.invalidValue(
            "tailscale-cli", executable, "the path of the executable tailscale");
      }
      this.cli = executable;
      return this;
    }

    /** The Unix socket of {@code tailscaled}. Default: {@link Tailscale#DEFAULT_SOCKET}. */
    public Builder socket(Path socket) {
      this.socket = socket;
      return this;
    }

    /**
     * Includes only machines with this tag. If called several times, includes machines with any of
     * the tags. Default: all machines.
     *
     * @param tag the tag, with or without the prefix {@code tag:}
     */
    public Builder tagFilter(String tag) {
      String name = tag.startsWith(TAG_PREFIX) ? tag.substring(TAG_PREFIX.length()) : tag;
      if (!name.matches("[a-zA-Z][a-zA-Z0-9-]*")) {
        throw Options.invalidValue(
            "tag-filter", tag, "a tag such as tag:starling, or several with commas between them");
      }
      tags.add(TAG_PREFIX + name);
      return this;
    }

    /**
     * Whether node names contain the MagicDNS name of the machine instead of its address. Default:
     * false.
     */
    public Builder useDnsNames(boolean useDnsNames) {
      this.useDnsNames = useDnsNames;
      return this;
    }

    /** The part before the {@code @} in the names of all nodes. Default: that of this node. */
    public Builder nodeBasename(String basename) {
      nodeBasename = Basename.requireValid(basename);
      return this;
    }

    /** The interval between polls, from 100 ms to 24 h. Default: 5 s. */
    public Builder pollInterval(Duration interval) {
      this.pollInterval = Poller.requireValidInterval(interval);
      return this;
    }

    /** The timeout of one poll. Default: 10 s. */
    public Builder timeout(Duration timeout) {
      this.timeout = timeout;
      return this;
    }

    /**
     * Returns the strategy.
     *
     * @throws IllegalArgumentException if the timeout is not above zero
     */
    public Tailscale build() {
      Poller.Timing.of(pollInterval, timeout);
      return new Tailscale(this);
    }
  }
}

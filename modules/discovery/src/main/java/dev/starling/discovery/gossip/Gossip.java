package dev.starling.discovery.gossip;

import dev.starling.discovery.internal.Options;
import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.input.Doubts;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryException;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes on the local network by UDP multicast or broadcast: each node sends its name every
 * few seconds. Compatible with BEAM nodes that use {@code Cluster.Strategy.Gossip} of libcluster,
 * or its {@linkplain Builder#authenticated AuthenticatedGossip}. Immutable; can be started any
 * number of times.
 *
 * <pre>{@code
 * Swarm.builder().discovery(Gossip.defaults()).start();
 * }</pre>
 *
 * <p>{@code docs/internals/protocols/gossip.md} describes the protocol.
 */
public final class Gossip implements DiscoveryStrategy {
  public static final int DEFAULT_PORT = 45892;
  public static final String DEFAULT_MULTICAST_ADDRESS = "233.252.1.32";

  private static final String LIMITED_BROADCAST = "255.255.255.255";

  /** Datagrams to groups of this scope are sent from addresses that are valid on all links. */
  private static final byte IPV6_SITE_LOCAL_TRANSIENT = 0x15;

  private final int port;
  private final InetAddress multicastAddress;
  private final int multicastTtl;
  private final @Nullable String networkInterface;
  private final boolean broadcastOnly;
  private final @Nullable InetAddress broadcastAddress;
  private final @Nullable String secret;
  private final boolean authenticated;
  private final OptionalLong seed;

  private Gossip(Builder builder) {
    this.port = builder.port;
    InetAddress address = builder.multicastAddress;
    boolean isGroup = address.isMulticastAddress();
    boolean isEverybody = address.getHostAddress().equals(LIMITED_BROADCAST);
    if (!isGroup && !isEverybody && !builder.broadcastOnly) {
      throw Builder.invalidAddress(address.getHostAddress());
    }
    this.multicastAddress = isGroup ? address : Builder.address(DEFAULT_MULTICAST_ADDRESS);
    // The system would send to 255.255.255.255 only on the interface of the default route.
    this.broadcastAddress = isGroup || isEverybody ? null : address;
    this.multicastTtl = builder.multicastTtl;
    this.networkInterface = builder.networkInterface;
    this.broadcastOnly = builder.broadcastOnly || isEverybody;
    this.secret = builder.secret;
    this.authenticated = builder.authenticated;
    this.seed = builder.seed;
  }

  /**
   * Uses the default settings of libcluster, on the network interface on which the node listens.
   */
  public static Gossip defaults() {
    return builder().build();
  }

  /** Returns a builder with default settings. */
  public static Builder builder() {
    return new Builder();
  }

  @Override
  public String name() {
    return Options.GOSSIP;
  }

  @Override
  public int maxCandidates() {
    return 256;
  }

  /**
   * Starts to send and receive heartbeats.
   *
   * @throws DiscoveryException if the configured network interface does not exist or is not usable
   */
  @Override
  public RunningGossip start(DiscoveryContext context) throws DiscoveryException {
    return RunningGossip.start(this, context);
  }

  int port() {
    return port;
  }

  InetAddress multicastAddress() {
    return multicastAddress;
  }

  /** Returns the IPv6 group that contains the IPv4 group, so that separate swarms stay separate. */
  InetAddress multicastAddressIpv6() {
    byte[] group = new byte[16];
    group[0] = (byte) 0xff;
    group[1] = IPV6_SITE_LOCAL_TRANSIENT;
    System.arraycopy(multicastAddress.getAddress(), 0, group, 12, 4);
    try {
      return InetAddress.getByAddress(group);
    } catch (UnknownHostException e) {
      throw new IllegalStateException(e);
    }
  }

  int multicastTtl() {
    return multicastTtl;
  }

  @Nullable String networkInterface() {
    return networkInterface;
  }

  boolean broadcastOnly() {
    return broadcastOnly;
  }

  /** Returns where broadcasts go; null for the broadcast address of each interface. */
  @Nullable InetAddress broadcastAddress() {
    return broadcastAddress;
  }

  @Nullable String secret() {
    return secret;
  }

  boolean authenticated() {
    return authenticated;
  }

  /** Returns a new random source for the intervals between heartbeats. */
  RandomGenerator newRandom() {
    return seed.isPresent() ? new SplittableRandom(seed.getAsLong()) : new SplittableRandom();
  }

  /** Configures a {@link Gossip} strategy. Methods reject invalid values. */
  public static final class Builder {
    private static final int MAX_PORT = 0xffff;
    private static final int MAX_TTL = 255;

    private int port = DEFAULT_PORT;
    private InetAddress multicastAddress = address(DEFAULT_MULTICAST_ADDRESS);
    private int multicastTtl = 1;
    private @Nullable String networkInterface;
    private boolean broadcastOnly;
    private @Nullable String secret;
    private boolean authenticated;
    private OptionalLong seed = OptionalLong.empty();

    private Builder() {}

    /** The UDP port, the same on all nodes. Default: {@value Gossip#DEFAULT_PORT}. */
    public Builder port(int port) {
      check(port >= 1 && port <= MAX_PORT, "gossip-port", port, "a port from 1 to 65535");
      this.port = port;
      return this;
    }

    /**
     * The IPv4 multicast group. As in libcluster, {@code 255.255.255.255} selects broadcast, and
     * with {@link #broadcastOnly} it can be the broadcast address of one network. Default: {@value
     * Gossip#DEFAULT_MULTICAST_ADDRESS}.
     */
    public Builder multicastAddress(String address) {
      this.multicastAddress = address(address);
      return this;
    }

    /**
     * The time to live of multicast packets, in hops: 0 for this host only, 1 for the local
     * network. Default: 1.
     */
    public Builder multicastTtl(int ttl) {
      check(ttl >= 0 && ttl <= MAX_TTL, "multicast-ttl", ttl, "a number from 0 to 255");
      this.multicastTtl = ttl;
      return this;
    }

    /**
     * The network interface, by name or by one of its addresses. Default: the interface on which
     * the node listens, so a node on 127.0.0.1 finds only nodes on this host.
     */
    public Builder networkInterface(String nameOrAddress) {
      check(
          !nameOrAddress.isBlank(),
          "multicast-if",
          nameOrAddress,
          "the name or an address of a network interface");
      this.networkInterface = nameOrAddress;
      return this;
    }

    /**
     * Whether to use broadcast instead of multicast, for networks without multicast. Default:
     * false.
     */
    public Builder broadcastOnly(boolean broadcastOnly) {
      this.broadcastOnly = broadcastOnly;
      return this;
    }

    /**
     * Encrypts heartbeats with this secret, and ignores heartbeats of nodes that use another one or
     * none. Default: no encryption.
     */
    public Builder secret(String secret) {
      check(!secret.isEmpty(), "gossip-secret", secret, "at least one character");
      Optional<String> why = Doubts.whyNoSecret(secret);
      if (why.isPresent()) {
        throw new IllegalArgumentException("gossip-secret: the value " + why.get());
      }
      this.secret = secret;
      return this;
    }

    /**
     * Whether to speak libcluster's {@code AuthenticatedGossip} instead of its {@code Gossip}. The
     * two do not hear each other. Heartbeats are then encrypted and authenticated with the {@link
     * #secret}, or without one with the cookie. The clocks of the nodes must agree within 30 s, and
     * the hosts in their names must resolve. Default: false.
     */
    public Builder authenticated(boolean authenticated) {
      this.authenticated = authenticated;
      return this;
    }

    /** Seeds the random intervals between heartbeats, for reproducible tests. Default: random. */
    public Builder seed(long seed) {
      this.seed = OptionalLong.of(seed);
      return this;
    }

    /**
     * Returns the strategy.
     *
     * @throws IllegalArgumentException if the address is that of one network, but {@link
     *     #broadcastOnly} is off
     */
    public Gossip build() {
      return new Gossip(this);
    }

    private static InetAddress address(String text) {
      InetAddress address = Addresses.literal(text);
      if (address instanceof Inet4Address && !address.isAnyLocalAddress()) {
        return address;
      }
      throw invalidAddress(text);
    }

    private static IllegalArgumentException invalidAddress(String text) {
      return Options.invalidValue(
          "multicast-addr",
          text,
          "an IPv4 address from 224.0.0.0 to 239.255.255.255, or a broadcast address with broadcast-only,");
    }

    private static void check(boolean fits, String option, Object value, String accepted) {
      if (!fits) {
        throw Options.invalidValue(option, value, accepted);
      }
    }
  }
}

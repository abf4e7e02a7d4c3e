package dev.starling.discovery.dns;

import dev.starling.discovery.Poller;
import dev.starling.discovery.internal.Basename;
import dev.starling.discovery.internal.Options;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes by DNS: one node for each address of a name, or for each target of an SRV record.
 * Immutable; can be started any number of times.
 *
 * <pre>{@code
 * Swarm.builder().discovery(Dns.query("app.internal")).start();
 * }</pre>
 *
 * <p>Queries go directly to the name server, over UDP and, if a response is truncated, TCP.
 * Responses are cached for their time to live. The DNS cache of the JVM is not used.
 *
 * <p>A response is cached for a day at most, and one above 1,232 bytes comes over TCP. A name
 * without records of the requested type is no error.
 *
 * <p>The strategy asks the servers of {@code /etc/resolv.conf} in turn, each for 5 s, and a second
 * time if none responds. The options {@code timeout}, {@code attempts} and {@code use-vc} in that
 * file change this, and {@code ndots} applies. On Windows, it takes the name servers of the system
 * and its {@code hosts} file, but no search domains.
 */
public final class Dns implements DiscoveryStrategy {
  /** Maximum number of names that one strategy looks up. */
  public static final int MAX_QUERIES = 32;

  /** Timeout of one question to one server, as in glibc. */
  private static final Duration QUESTION_TIMEOUT = Duration.ofSeconds(5);

  /** Enough to wait for all servers twice, for a search domain and for the name, with a reserve. */
  private static final Duration POLL_TIMEOUT =
      QUESTION_TIMEOUT.multipliedBy(
          2L * NameServers.MAX_SERVERS * ResolvConf.Asking.DEFAULT.attempts() + 1);

  private final List<DnsQuery> queries;
  private final @Nullable String nodeBasename;
  private final NameServers servers;
  private final Duration pollInterval;

  private Dns(Builder builder) {
    if (builder.queries.isEmpty() || builder.queries.size() > MAX_QUERIES) {
      throw Options.invalidValue(
          Options.QUERY,
          builder.queries.isEmpty() ? "" : builder.queries.size() + " names",
          "a list of 1 to " + MAX_QUERIES + " DNS names such as app.internal");
    }
    queries = List.copyOf(builder.queries);
    nodeBasename = builder.nodeBasename;
    servers = builder.servers;
    pollInterval = builder.pollInterval;
  }

  /** Looks up the addresses of this name, with default settings. */
  public static Dns query(String name) {
    return builder().query(name).build();
  }

  /** Returns a builder without queries. */
  public static Builder builder() {
    return new Builder();
  }

  @Override
  public String name() {
    return Options.DNS;
  }

  @Override
  public Running start(DiscoveryContext context) {
    String basename = Basename.orDefault(nodeBasename, context.localNode());
    DnsPoll poll =
        new DnsPoll(
            basename,
            servers,
            SystemFiles.ofThisMachine(),
            queries,
            QUESTION_TIMEOUT,
            System::nanoTime);
    return Poller.start(Options.DNS, Poller.Timing.of(pollInterval, POLL_TIMEOUT), context, poll);
  }

  @Override
  public String toString() {
    return "Dns" + queries + " " + nodeBasename + " " + servers + " " + pollInterval;
  }

  /** Configures a {@link Dns} strategy. Methods reject invalid values. */
  public static final class Builder {
    private final List<DnsQuery> queries = new ArrayList<>();
    private @Nullable String nodeBasename;
    private NameServers servers = NameServers.SYSTEM;
    private Duration pollInterval = Poller.Timing.DEFAULT_INTERVAL;

    private Builder() {}

    /**
     * Adds a name to look up: {@code Options.DNS} for its IPv4 and IPv6 addresses, {@code
     * a:Options.DNS} for IPv4 only, {@code aaaa:Options.DNS} for IPv6 only, or {@code
     * srv:Options.DNS} for SRV records. The prefix {@code srv:} is optional if the name starts with
     * an underscore. Unless the name ends with a dot, the search domains of {@code
     * /etc/resolv.conf} apply, and its addresses in {@code /etc/hosts} are added.
     */
    public Builder query(String query) {
      queries.add(DnsQuery.parse(query));
      return this;
    }

    /** The part before the {@code @} in the names of all nodes. Default: that of this node. */
    public Builder nodeBasename(String basename) {
      this.nodeBasename = Basename.requireValid(basename);
      return this;
    }

    /**
     * The name server to query, {@code HOST} or {@code HOST:PORT}, with an IPv6 address in
     * brackets. The default port is 53. Default: the servers of {@code /etc/resolv.conf}, tried in
     * order. With a name server of its own, the strategy ignores {@code /etc/hosts}, and tries
     * search domains last.
     */
    public Builder resolver(String hostAndPort) {
      this.servers = NameServers.parse(hostAndPort);
      return this;
    }

    /**
     * How often to look up names whose cached response has expired, from 100 ms to 24 h. Default: 5
     * s.
     */
    public Builder pollInterval(Duration interval) {
      this.pollInterval = Poller.requireValidInterval(interval);
      return this;
    }

    /**
     * Returns the strategy.
     *
     * @throws IllegalArgumentException if there is no query, or more than {@value #MAX_QUERIES}
     */
    public Dns build() {
      return new Dns(this);
    }
  }
}

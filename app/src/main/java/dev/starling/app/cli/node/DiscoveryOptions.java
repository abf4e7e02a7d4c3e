package dev.starling.app.cli.node;

import dev.starling.app.cli.options.DurationText;
import dev.starling.app.cli.options.Secret;
import dev.starling.app.cli.options.Word;
import dev.starling.app.cli.options.WordList;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.erldist.input.Doubts;
import dev.starling.erldist.input.TypedValues;
import dev.starling.swarm.Discovery;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.discovery.DiscoveryProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Options for discovery. Each strategy validates the values of its own options. */
public final class DiscoveryOptions {
  private static final String NONE = "none";
  private static final String DEFAULT = "gossip";

  @Option(
      names = "--strategy",
      paramLabel = "STRATEGY",
      converter = StrategyName.class,
      split = ",",
      preprocessor = WordList.class,
      description =
          "How to find other nodes. gossip: by UDP multicast, compatible with libcluster; epmd: the"
              + " nodes in --hosts; local-epmd: the nodes on this host; dns: the addresses that"
              + " --query resolves to; kubernetes: the pods that --query selects; tailscale: the"
              + " machines of the Tailscale network; none: no discovery. May be repeated (default:"
              + " gossip, or none if --raw-topology is given; also epmd if --hosts is given, and"
              + " dns if --query is given).")
  private List<String> strategies = List.of();

  @Option(
      names = "--raw-topology",
      paramLabel = "STRATEGY [OPTION=VALUE...]",
      converter = RawTopology.Text.class,
      split = ";",
      description =
          "A strategy with its own options, such as 'dns query=app.internal poll-interval=2s'. May"
              + " be repeated.")
  private List<RawTopology> rawTopologies = List.of();

  @Option(
      names = "--gossip-port",
      converter = Word.class,
      paramLabel = "PORT",
      description = "gossip: UDP port (default: 45892).")
  private @Nullable String gossipPort;

  @Option(
      names = "--multicast-addr",
      converter = Word.class,
      paramLabel = "IPv4",
      description = "gossip: multicast group or broadcast address (default: 233.252.1.32).")
  private @Nullable String multicastAddr;

  @Option(
      names = "--multicast-if",
      converter = Word.class,
      paramLabel = "NAME|IPv4",
      description = "gossip: network interface (default: the interface of the listen address).")
  private @Nullable String multicastIf;

  @Option(
      names = "--multicast-ttl",
      converter = Word.class,
      paramLabel = "HOPS",
      description = "gossip: time to live of multicast packets (default: 1).")
  private @Nullable String multicastTtl;

  @Option(
      names = "--broadcast-only",
      fallbackValue = "true",
      description = "gossip: use broadcast, for networks without multicast.")
  private boolean broadcastOnly;

  @Option(
      names = "--authenticated-gossip",
      fallbackValue = "true",
      description =
          "gossip: speak libcluster's AuthenticatedGossip, with the secret or else the cookie as"
              + " key. All nodes need it, and clocks that agree within 30 s.")
  private boolean authenticatedGossip;

  @Option(
      names = "--gossip-secret",
      paramLabel = "SECRET",
      converter = Secret.class,
      description =
          "gossip: encryption secret, the same on all nodes (default: no encryption). Other users"
              + " of this machine can read the command line: prefer --gossip-secret-file or"
              + " STARLING_GOSSIP_SECRET.")
  private @Nullable String gossipSecret;

  @Option(
      names = "--gossip-secret-file",
      paramLabel = "FILE",
      converter = Secret.InFile.class,
      description = "gossip: file with the encryption secret.")
  private @Nullable String gossipSecretInFile;

  @Option(
      names = "--hosts",
      paramLabel = "NODE",
      split = ",",
      preprocessor = WordList.class,
      description = "epmd: full names of nodes, such as a@h1,b@h2. May include this node.")
  private List<String> hosts = List.of();

  @Option(
      names = "--query",
      paramLabel = "NAME",
      split = ",",
      preprocessor = WordList.class,
      description =
          "dns: NAME for IPv4 and IPv6 addresses, a:NAME or aaaa:NAME for only one of them,"
              + " srv:NAME for the targets of SRV records. kubernetes: the same, or, from the"
              + " Kubernetes API, service:NAME for the ready pods of a service, pods:LABEL=VALUE"
              + " for running pods (+LABEL=VALUE for more labels). May be repeated.")
  private List<String> queries = List.of();

  @Option(
      names = "--node-basename",
      paramLabel = "APP",
      description =
          "dns, kubernetes, tailscale: part before the @ in the names of the nodes (default: as in"
              + " --name).")
  private @Nullable String nodeBasename;

  @Option(
      names = "--resolver",
      converter = Word.class,
      paramLabel = "HOST:PORT",
      description = "dns, kubernetes: name server (default: the name servers in /etc/resolv.conf).")
  private @Nullable String resolver;

  @Option(
      names = "--tag-filter",
      paramLabel = "TAG",
      split = ",",
      preprocessor = WordList.class,
      description =
          "tailscale: only machines with at least one of these tags (default: all machines).")
  private List<String> tagFilter = List.of();

  @Option(
      names = "--use-dns-names",
      fallbackValue = "true",
      description =
          "tailscale, kubernetes: node names contain DNS names instead of addresses: MagicDNS"
              + " names, or the names of the pods of a StatefulSet.")
  private boolean useDnsNames;

  @Option(
      names = "--tailscale-cli",
      paramLabel = "PATH",
      description =
          "tailscale: path of the tailscale executable (default: use"
              + " /var/run/tailscale/tailscaled.sock, or tailscale on the PATH if there is no such"
              + " socket).")
  private @Nullable String tailscaleCli;

  @Option(
      names = "--poll-interval",
      converter = Word.class,
      paramLabel = "DURATION",
      description =
          "local-epmd, dns, kubernetes, tailscale: time between two lookups, 100ms to 24h"
              + " (default: 5s).")
  private @Nullable String pollInterval;

  @Option(
      names = "--discovery-grace",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description =
          "How long a node that finds no other node waits before it becomes commander (default:"
              + " ${DEFAULT-VALUE}).")
  private Duration discoveryGrace = TopologyConfig.DEFAULT.discoveryGrace();

  @Option(
      names = "--forget-after",
      paramLabel = "DURATION",
      converter = DurationText.class,
      description =
          "How long a node that is down is listed and redialed (default:" + " ${DEFAULT-VALUE}).")
  private Duration forgetAfter = HealthConfig.DEFAULT.forgetAfter();

  /** Accepts the names of the available strategies, and {@code none}. */
  static final class StrategyName implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      Set<String> available = new TreeSet<>(Discovery.strategies());
      available.add(NONE);
      return available.stream()
          .filter(name -> TypedValues.isName(name, text))
          .findFirst()
          .orElseThrow(() -> new TypeConversionException(String.join(", ", available)));
    }
  }

  /**
   * Applies the options.
   *
   * @throws IllegalArgumentException if {@code none} is combined with other strategies
   */
  public void applyTo(SwarmBuilder builder) {
    applyTo(builder, Map.of());
  }

  /** Same, with values for options of the strategies that the user has not given. */
  public void applyTo(SwarmBuilder builder, Map<String, String> defaults) {
    builder.forgetAfter(forgetAfter).discoveryGrace(discoveryGrace);
    for (RawTopology raw : rawTopologies) {
      builder.discovery(raw.strategy(), withDefaults(raw.options(), defaults));
    }
    if (strategies.equals(List.of(NONE))) {
      return;
    }
    if (strategies.contains(NONE)) {
      throw new IllegalArgumentException(
          "--strategy: 'none' is not usable beside others; accepted: either none or strategies");
    }
    for (String strategy : chosen()) {
      builder.discovery(strategy, withDefaults(given(), defaults));
    }
  }

  private static Map<String, String> withDefaults(
      Map<String, String> options, Map<String, String> defaults) {
    Map<String, String> all = new LinkedHashMap<>(options);
    defaults.forEach(all::putIfAbsent);
    return all;
  }

  /** Returns a warning for each option that its strategies do not read, or that is doubtful. */
  public List<String> warnings() {
    Map<String, Set<String>> readers = new TreeMap<>();
    if (!given().isEmpty() || !rawTopologies.isEmpty()) {
      for (DiscoveryProvider provider : ServiceLoader.load(DiscoveryProvider.class)) {
        for (String option : provider.options()) {
          readers.computeIfAbsent(option, key -> new TreeSet<>()).add(provider.name());
        }
      }
    }
    List<String> warnings = new ArrayList<>();
    readers.forEach((option, names) -> {
      if (given().containsKey(option) && chosen().stream().noneMatch(names::contains)) {
        warnings.add(
            "--%s has no effect without --strategy %s"
                .formatted(option, String.join(" or ", names)));
      }
      for (RawTopology raw : rawTopologies) {
        if (raw.options().containsKey(option) && !names.contains(raw.strategy())) {
          warnings.add("--raw-topology: %s has no effect on %s".formatted(option, raw.strategy()));
        }
      }
    });
    for (RawTopology raw : rawTopologies) {
      Doubts.about(raw.options().getOrDefault("gossip-secret", ""))
          .ifPresent(doubt -> warnings.add(Doubts.warning("--raw-topology: the secret", doubt)));
    }
    return warnings;
  }

  private List<String> chosen() {
    if (!strategies.isEmpty()) {
      return strategies;
    }
    List<String> implied = new ArrayList<>();
    if (rawTopologies.isEmpty()) {
      implied.add(DEFAULT);
    }
    if (!hosts.isEmpty()) {
      implied.add("epmd");
    }
    if (!queries.isEmpty()) {
      implied.add("dns");
    }
    return implied;
  }

  private Map<String, String> given() {
    Map<String, String> options = new LinkedHashMap<>();
    put(options, "gossip-port", gossipPort);
    put(options, "multicast-addr", multicastAddr);
    put(options, "multicast-if", multicastIf);
    put(options, "multicast-ttl", multicastTtl);
    put(options, "gossip-secret", gossipSecret == null ? gossipSecretInFile : gossipSecret);
    put(options, "hosts", hosts);
    put(options, "query", queries);
    put(options, "node-basename", nodeBasename);
    put(options, "resolver", resolver);
    put(options, "tag-filter", tagFilter);
    put(options, "tailscale-cli", tailscaleCli);
    put(options, "poll-interval", pollInterval);
    if (useDnsNames) {
      options.put("use-dns-names", "true");
    }
    if (broadcastOnly) {
      options.put("broadcast-only", "true");
    }
    if (authenticatedGossip) {
      options.put("authenticated-gossip", "true");
    }
    return options;
  }

  private static void put(Map<String, String> options, String name, List<String> values) {
    if (!values.isEmpty()) {
      options.put(name, String.join(",", values));
    }
  }

  private static void put(Map<String, String> options, String name, @Nullable String value) {
    if (value != null) {
      options.put(name, value);
    }
  }
}

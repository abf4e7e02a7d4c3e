package dev.starling.swarm;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Role;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.DurableAcks;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.config.OverlayMemory;
import dev.starling.core.config.WaitForAbsent;
import dev.starling.core.lifecycle.Lifecycle;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LeafPace;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.core.value.SharedKey;
import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.internal.HostPort;
import dev.starling.erldist.internal.NettyVersion;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import dev.starling.swarm.internal.BuilderAccess;
import dev.starling.swarm.internal.SwarmNode;
import dev.starling.swarm.internal.SwarmSettings;
import dev.starling.swarm.internal.SwarmSettings.NamedStrategy;
import dev.starling.swarm.internal.security.RightsInFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts a {@link Swarm}. Every setting is optional.
 *
 * <pre>{@code
 * Swarm swarm =
 *     Swarm.builder()
 *         .name("app@10.0.0.5")
 *         .cookieFile(Path.of("/etc/starling/cookie"))
 *         .discovery(Dns.query("app.internal"))
 *         .dataDirectory(Path.of("/var/lib/starling"))
 *         .start();
 * }</pre>
 *
 * <p>Methods throw an {@link IllegalArgumentException} that names the accepted values if a value is
 * not usable. Durations must be above zero. Not safe for use by multiple threads.
 */
public final class SwarmBuilder {
  private static final int MAX_BASES = 32;

  private static final long MIN_BUFFER_BYTES = 24 << 20;
  private static final long MIN_STORE_BYTES = 1 << 20;
  private static final int MAX_SWARM_NAME_BYTES = 64;
  private static final Duration MIN_LEASE = Duration.ofMillis(100);
  private static final Duration LONGEST_WAIT = Duration.ofHours(1);

  static {
    BuilderAccess.grant(SwarmBuilder::settings);
  }

  private boolean strict;
  private @Nullable String name;
  private @Nullable String cookie;
  private @Nullable Path cookieFile;
  private @Nullable String formerCookie;
  private SwarmSettings.@Nullable Tls tls;
  private boolean hidden;
  private boolean busyPolling;
  private boolean pacing = true;
  private boolean leaf;
  private List<String> bases = List.of();
  private Mesh mesh = Mesh.AUTO;
  private @Nullable String listen;
  private int distPort;
  private EpmdMode epmd = EpmdMode.AUTO;
  private int epmdPort;
  private final List<DiscoveryStrategy> strategies = new ArrayList<>();
  private final List<NamedStrategy> namedStrategies = new ArrayList<>();
  private Duration pingInterval = HealthConfig.DEFAULT.pingInterval();
  private Duration suspectAfter = HealthConfig.DEFAULT.suspectAfter();
  private Duration downAfter = HealthConfig.DEFAULT.downAfter();
  private Duration forgetAfter = HealthConfig.DEFAULT.forgetAfter();
  private Duration syncInterval = OverlayConfig.DEFAULT.syncInterval();
  private Duration antiEntropyInterval = OverlayConfig.DEFAULT.antiEntropyInterval();
  private Duration criticalDeadline = CommsConfig.DEFAULT.criticalDeadline();
  private WaitForAbsent waitForAbsent = WaitForAbsent.WITH_LEAVES;
  private boolean redeliverOnFailure = true;
  private long outboxLimitBytes;
  private @Nullable Quorum quorum;
  private @Nullable Duration lease;
  private @Nullable LeaseStore leases;
  private boolean joinOnly;
  private String swarmName = "";
  private String formerSwarmName = "";
  private Map<String, String> tags = Map.of();
  private Duration leaveTimeout = Lifecycle.DEFAULT_LEAVE_TIMEOUT;
  private boolean handOverOnShutdown = true;
  private boolean grantsCarryData = true;
  private Role role = TopologyConfig.DEFAULT.role();
  private Duration discoveryGrace = TopologyConfig.DEFAULT.discoveryGrace();
  private Duration replicaRetention = OverlayConfig.DEFAULT.replicaRetention();
  private Rights rights = Rights.ALL;
  private @Nullable RightsInFile rightsFile;
  private @Nullable Path dataDirectory;
  private Fsync fsync = Fsync.ALWAYS;
  private @Nullable Boolean durableAcks;
  private @Nullable String register;
  private @Nullable Executor listenerExecutor;
  private long bufferMemory;
  private long storeMemory = Runtime.getRuntime().maxMemory() / 4;

  SwarmBuilder() {
    NettyVersion.require();
  }

  /**
   * Asks for an audit: at its start, the node logs one warning that lists the items of the
   * checklist for production that its settings do not meet. These are voters, a data directory, and
   * a named and protected swarm. It changes no behavior.
   */
  public SwarmBuilder strict() {
    this.strict = true;
    return this;
  }

  /**
   * The node name, {@code name@host}. Other nodes must be able to reach the host part. Without
   * {@code @}, the name of this host is added. Default: {@code starling}.
   */
  public SwarmBuilder name(String name) {
    this.name = Objects.requireNonNull(name);
    return this;
  }

  /**
   * The name of the swarm, such as {@code shop-prod}. Nodes with different names stay apart, even
   * if they have the same cookie and one gets the address of the other. Default: none; the node
   * takes the name that its data directory remembers, or else the first that it meets. A directory
   * takes any name if it has no data, and its node has never been ready or met another.
   *
   * @param name 1 to 64 bytes of UTF-8 without control characters, and without blanks at its ends
   */
  public SwarmBuilder swarmName(String name) {
    this.swarmName = checkSwarmName("swarm", name);
    return this;
  }

  /**
   * Lets this node bring the stored data of the swarm with that name into one with a new {@link
   * #swarmName}. Default: none; the start fails if the data directory belongs to another swarm, and
   * a leaf sets such data aside.
   */
  public SwarmBuilder formerSwarmName(String name) {
    this.formerSwarmName = checkSwarmName("former-swarm", name);
    return this;
  }

  private static String checkSwarmName(String setting, String name) {
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    if (bytes == 0
        || bytes > MAX_SWARM_NAME_BYTES
        || !name.equals(name.strip())
        || name.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException(
          setting
              + ": the name is not usable; accepted: 1 to 64 bytes without control characters, and"
              + " without blanks at the ends");
    }
    return name;
  }

  /**
   * Adds a tag with which the node starts, or replaces its value. See {@link Swarm#setTag} for the
   * limits. Default: none.
   */
  public SwarmBuilder tag(String key, String value) {
    this.tags = LabelKind.TAG.adding(tags, key, value);
    return this;
  }

  /**
   * The secret that all nodes of the swarm share. The start refuses one that is blank, "null", a
   * comment or a placeholder such as <code>${NAME}</code>. Default: read from {@link #cookieFile}.
   */
  public SwarmBuilder cookie(String cookie) {
    this.cookie = Objects.requireNonNull(cookie);
    return this;
  }

  /**
   * The file that contains the cookie. Only its owner may have access to it. Default: {@code
   * ~/.erlang.cookie}, which is created if absent. If the file changes, the new cookie is used
   * within 15 s, and the former one remains valid for an hour.
   */
  public SwarmBuilder cookieFile(Path cookieFile) {
    this.cookieFile = Objects.requireNonNull(cookieFile);
    return this;
  }

  /**
   * Another cookie that is valid, too, as long as some nodes of the swarm still use it. The start
   * refuses the same texts as for {@link #cookie}. Default: none.
   */
  public SwarmBuilder formerCookie(String cookie) {
    this.formerCookie = Objects.requireNonNull(cookie);
    return this;
  }

  /**
   * Connects to other nodes over TLS, as Erlang nodes do with {@code -proto_dist inet_tls}. Both
   * sides verify each other's certificate and that it is valid for the node's name. Changed files
   * are used for new connections within 15 s. Default: no TLS.
   *
   * @param certificate PEM file with the certificate of this node. One of its alternative names is
   *     the host in the node's name. If its common name is a node name, it is valid for that node
   *     only
   * @param key PEM file with the unencrypted key of the certificate
   * @param authorities PEM file with the certificate authorities that issue certificates to nodes
   */
  public SwarmBuilder tls(Path certificate, Path key, Path authorities) {
    return tls(certificate, key, authorities, TlsMode.REQUIRE);
  }

  /** Same as {@link #tls(Path, Path, Path)}, with the mode {@link TlsMode#REQUIRE} or another. */
  public SwarmBuilder tls(Path certificate, Path key, Path authorities, TlsMode mode) {
    this.tls =
        new SwarmSettings.Tls(
            (self, atAnyDate) ->
                new NodeCertificates(self, certificate, key, authorities, atAnyDate),
            mode);
    return this;
  }

  /**
   * Same as {@link #tls(Path, Path, Path, TlsMode)}, with the contents of key stores. The suppliers
   * are called at the start and then every few seconds, on a thread that may block.
   *
   * @param own the key of this node and its chain of certificates
   * @param authorities the certificate authorities that issue certificates to nodes
   */
  public SwarmBuilder tls(
      Supplier<KeyStore.PrivateKeyEntry> own,
      Supplier<List<X509Certificate>> authorities,
      TlsMode mode) {
    this.tls =
        new SwarmSettings.Tls(
            (self, atAnyDate) -> new NodeCertificates(self, own, authorities, atAnyDate), mode);
    return this;
  }

  /**
   * What each node may do, this one included. Must be the same on all nodes. Without {@link #tls},
   * nodes can use any name, so rights only prevent mistakes. A node that is no leaf therefore needs
   * TLS to start with {@linkplain Rights#restrict restricted leaves}, unless it listens only on
   * loopback. Default: {@link Rights#ALL}.
   *
   * @throws IllegalArgumentException if they only {@linkplain Rights#refuse refuse} names
   */
  public SwarmBuilder rights(Rights rights) {
    this.rights = RightsInFile.requireUsable(Objects.requireNonNull(rights));
    this.rightsFile = null;
    return this;
  }

  /**
   * Same as {@link #rights}, with a file in the format of {@link Rights#parse}. Changes of the file
   * take effect within 15 s, except that this node itself gains or loses the right to lead only by
   * a restart. A changed file that is unusable or seems incomplete is not used, and is a
   * {@linkplain Swarm#problems problem}. It seems incomplete if it has no rule, or if it admits
   * unlisted names that were refused, without the line {@code unlisted allow}.
   *
   * @throws IllegalArgumentException if the file cannot be read, has a wrong line, has no rule, or
   *     only refuses names
   */
  public SwarmBuilder rightsFile(Path file) {
    this.rightsFile = new RightsInFile(file);
    this.rights = rightsFile.rights();
    return this;
  }

  /**
   * Whether to hide this node from {@code nodes()} on other nodes. Libraries that spread work over
   * these nodes, such as Quantum, need that. A hidden node asks its neighbors for further nodes to
   * connect to only once it uses process groups or {@link PubSub}. Default: false.
   */
  public SwarmBuilder hidden(boolean hidden) {
    this.hidden = hidden;
    return this;
  }

  /**
   * Whether the node polls its sockets for up to 200 µs before it sleeps. This shortens round trips
   * on one host or a fast network, and keeps a core busy while messages follow each other closely.
   * Has no effect on one processor. Default: false.
   */
  public SwarmBuilder busyPolling(boolean busyPolling) {
    this.busyPolling = busyPolling;
    return this;
  }

  /**
   * Whether the node sends only as fast as each link delivers, so that urgent messages can overtake
   * the rest. With false, it writes as fast as TCP accepts the bytes: on a full link, critical
   * messages, pings and votes then wait behind all that the network buffers. Default: true.
   */
  public SwarmBuilder pacing(boolean pacing) {
    this.pacing = pacing;
    return this;
  }

  /**
   * Which nodes connect to each other. {@link Mesh#PARTIAL} must be set on all nodes or on none.
   * Default: {@link Mesh#AUTO}.
   */
  public SwarmBuilder mesh(Mesh mesh) {
    this.mesh = Objects.requireNonNull(mesh);
    return this;
  }

  /**
   * Whether this node is a leaf, such as a vehicle behind a mobile router. A leaf connects only to
   * its bases: the nodes that discovery finds, those at the addresses of {@link #bases}, and those
   * given to {@link Swarm#connect}. It reaches other nodes through them, needs no open port, and
   * never commands or votes. The bases need no setting: they keep to its {@link #pingInterval},
   * {@link #suspectAfter}, {@link #downAfter} and {@link #syncInterval}. Default: false.
   */
  public SwarmBuilder leaf(boolean leaf) {
    this.leaf = leaf;
    return this;
  }

  /**
   * Where the bases of a {@linkplain #leaf leaf} answer, whatever their names, such as {@code
   * depot.example.com:443} for a load balancer. The leaf keeps one connection for each address, and
   * needs neither EPMD nor a fixed port for them. With TLS, the certificate of a base must also
   * cover the host of the address. If several addresses lead to one base, the leaf uses the
   * earliest that works steadily, unless its round trip is much longer. Replaces the addresses of
   * an earlier call. Default: none.
   *
   * @param addresses up to 32, each {@code HOST:PORT}; IPv6 as in {@code [fd00::2]:9100}
   * @throws IllegalArgumentException if one is malformed, or there are too many
   */
  public SwarmBuilder bases(String... addresses) {
    if (addresses.length > MAX_BASES) {
      throw new IllegalArgumentException(
          "bases: " + addresses.length + " addresses are not usable; accepted: up to " + MAX_BASES);
    }
    try {
      this.bases =
          Stream.of(addresses)
              .map(each -> HostPort.parse(each.strip()).toString())
              .distinct()
              .toList();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("bases: " + e.getMessage(), e);
    }
    return this;
  }

  /**
   * Keeps an entry for each {@linkplain #leaf leaf} in the shared map of this name, also while the
   * leaf is switched off. The key is the name of the leaf. The value tells its last contact,
   * version, tags, problems and certificate; {@code docs/operations/vehicles.md} lists the fields.
   * Give all bases the same name, and use that map for nothing else. A leaf ignores this setting.
   * Default: no register.
   *
   * @throws IllegalArgumentException if no map can have that name
   */
  public SwarmBuilder register(String map) {
    try {
      SharedKey.checkName(map);
    } catch (OverlayException e) {
      throw new IllegalArgumentException("register: " + e.getMessage(), e);
    }
    this.register = map;
    return this;
  }

  /**
   * The IP address or host name to listen on. Default: the address in the node name, or all
   * addresses if the name contains a host name. The start fails if this host does not have that
   * address, so set this for a node that is named by its address outside of a NAT.
   */
  public SwarmBuilder listen(String address) {
    this.listen = Objects.requireNonNull(address);
    return this;
  }

  /** The TCP port for connections of other nodes. Default: 0, any free port. */
  public SwarmBuilder distPort(int port) {
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException(
          "dist-port: " + port + " is not usable; accepted: 0 to 65535");
    }
    this.distPort = port;
    return this;
  }

  /** How nodes look up each other's ports. Default: {@link EpmdMode#AUTO}. */
  public SwarmBuilder epmd(EpmdMode mode) {
    this.epmd = Objects.requireNonNull(mode);
    return this;
  }

  /**
   * The TCP port of EPMD, the same on all hosts. Default: 0, the value of the environment variable
   * {@code ERL_EPMD_PORT}, or 4369.
   */
  public SwarmBuilder epmdPort(int port) {
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException(
          "epmd-port: " + port + " is not usable; accepted: 0 to 65535");
    }
    this.epmdPort = port;
    return this;
  }

  /**
   * Adds a discovery strategy, which finds other nodes. Default: none; use {@link Swarm#connect}.
   */
  public SwarmBuilder discovery(DiscoveryStrategy strategy) {
    strategies.add(Objects.requireNonNull(strategy));
    return this;
  }

  /**
   * Adds several discovery strategies. They may be of the same type with different settings, and
   * may find the same nodes.
   */
  public SwarmBuilder discovery(Collection<? extends DiscoveryStrategy> strategies) {
    this.strategies.addAll(List.copyOf(strategies));
    return this;
  }

  /**
   * Adds a discovery strategy by name. If no discovery module is on the class path or module path,
   * the swarm starts without the strategy and logs a warning.
   *
   * @param strategy one of {@link Discovery#strategies}; {@link #start} rejects other names
   * @param options by their names on the command line without leading dashes, such as {@code
   *     gossip-port}. Options of other strategies are ignored; {@link #start} rejects options that
   *     no strategy has
   */
  public SwarmBuilder discovery(String strategy, Map<String, String> options) {
    namedStrategies.add(new NamedStrategy(strategy, new TreeMap<>(options)));
    return this;
  }

  /** How often to ping each node. Default: 1 s. */
  public SwarmBuilder pingInterval(Duration interval) {
    this.pingInterval = positive("ping-interval", interval);
    return this;
  }

  /**
   * How long a node may be silent before it is suspected. At least {@link #pingInterval}. Default:
   * 5 s.
   */
  public SwarmBuilder suspectAfter(Duration silence) {
    this.suspectAfter = positive("suspect-after", silence);
    return this;
  }

  /**
   * How long a node may be silent before it is considered down. Longer than {@link #suspectAfter}.
   * Default: 30 s.
   */
  public SwarmBuilder downAfter(Duration silence) {
    this.downAfter = positive("down-after", silence);
    return this;
  }

  /** How long to list a node that is down and to try to reconnect to it. Default: 1 h. */
  public SwarmBuilder forgetAfter(Duration duration) {
    this.forgetAfter = positive("forget-after", duration);
    return this;
  }

  /**
   * How often nodes compare their replicated state while it changes, and acknowledge changes for
   * which nobody waits. Default: 500 ms.
   */
  public SwarmBuilder syncInterval(Duration interval) {
    this.syncInterval = positive("sync-interval", interval);
    return this;
  }

  /** How often nodes compare their replicated state while it does not change. Default: 60 s. */
  public SwarmBuilder antiEntropyInterval(Duration interval) {
    this.antiEntropyInterval = positive("anti-entropy-interval", interval);
    return this;
  }

  /** How long to retry a critical message before it is dropped. Default: 60 s. */
  public SwarmBuilder criticalDeadline(Duration deadline) {
    this.criticalDeadline = positive("critical-deadline", deadline);
    return this;
  }

  /**
   * Whether a critical message waits until its {@linkplain #criticalDeadline deadline} for a node
   * that is no member: one that has left, was forgotten, or is named by discovery and has not been
   * reached yet. Otherwise it is rejected at once, as it is for a name that this node does not
   * know. Default: true for messages from a {@linkplain #leaf leaf}, and to leaves that this
   * process has met, false for others.
   */
  public SwarmBuilder waitForAbsent(boolean wait) {
    this.waitForAbsent = wait ? WaitForAbsent.ALWAYS : WaitForAbsent.NEVER;
    return this;
  }

  /**
   * Whether a message from an {@link Outbox} stays pending if a handler of this node throws. All
   * handlers then get it again, marked as redelivered, after pauses that grow from 0.1 to 30 s,
   * until it expires or is canceled. Only the later stored messages of its sender wait for it. With
   * false, such a message counts as delivered, and the node reports a problem. Default: true.
   */
  public SwarmBuilder redeliverOnFailure(boolean redeliver) {
    this.redeliverOnFailure = redeliver;
    return this;
  }

  /**
   * How many bytes the bodies of all pending messages in the {@link Outbox} may have. They get less
   * on a small disk, so that half of its usable space or 256 MiB stay free. Messages that were
   * accepted under a higher limit stay. Default: 1 GiB.
   *
   * @throws IllegalArgumentException unless it is positive
   */
  public SwarmBuilder outboxLimit(long bytes) {
    if (bytes <= 0) {
      throw new IllegalArgumentException(
          "outbox-limit: "
              + bytes
              + " bytes are not usable; accepted: a positive size, such as 64m");
    }
    this.outboxLimitBytes = bytes;
    return this;
  }

  /**
   * How many votes a commander needs, including its own. With 1, there is no vote and each
   * partition has its own commander. Default: as with 1, but locks, the commander's tasks, shards
   * and {@code Ack.MAJORITY} are refused, unless other nodes have voters or a {@linkplain #leases
   * lease store}.
   *
   * <p>Above 1, the size must be the same on all nodes and more than half of their number;
   * otherwise two partitions can each have a commander. It elects a commander, but locks, shards,
   * singletons and atomic calls are refused; they need {@link Quorum#majorityOf}.
   */
  public SwarmBuilder quorumSize(int size) {
    return quorum(Quorum.ofSize(size));
  }

  /**
   * Same as {@link #quorumSize}, with a {@link Quorum}. {@link Quorum#majorityOf} keeps a single
   * commander while nodes join, leave and are replaced.
   */
  public SwarmBuilder quorum(Quorum quorum) {
    this.quorum = Objects.requireNonNull(quorum);
    return this;
  }

  /**
   * How long a commander counts on a vote, or on a lease in the {@linkplain #leases store}: 100 ms
   * to 1 h. After a crash nobody commands for about 1.1 times as long, and after a silent one,
   * calls and locks wait, too. A commander that stands still for longer loses its term. Nodes may
   * have different values. Has no effect without a quorum or a store. Default: {@link
   * #suspectAfter}.
   */
  public SwarmBuilder lease(Duration lease) {
    if (lease.compareTo(MIN_LEASE) < 0 || lease.compareTo(LONGEST_WAIT) > 0) {
      throw new IllegalArgumentException(
          "lease: " + lease + " is not usable; accepted: 100ms to 1h");
    }
    this.lease = lease;
    return this;
  }

  /**
   * Keeps the commander's lease in a store, such as the Kubernetes API, instead of electing by
   * vote. That works with any number of nodes, also one or two. Default: none.
   *
   * <p>A node that is cut off from the others can then command alone. So {@link SharedMap#update}
   * is refused, and so is each change of shared data under a lock, unless that was taken {@link
   * NamedLock#withoutSharedData}.
   */
  public SwarmBuilder leases(LeaseStore store) {
    this.leases = Objects.requireNonNull(store);
    return this;
  }

  /**
   * Whether this node only joins a swarm that exists, and never helps to found one. Set it once the
   * swarm runs, so that new nodes that are cut off cannot elect a second commander. A node with a
   * data directory still resumes its own swarm after a stop of all nodes. Default: false.
   *
   * <p>With voters, each such node becomes ready without waiting for the others. But it stays
   * unready while so many voters refuse it that the rest are no majority, as with a wrong cookie,
   * and its readiness names the cause. So to change a secret without an overlap, restart all nodes
   * together.
   *
   * <p>Without voters, it goes on at once if it was the only node apart from leaves and observers.
   * Otherwise the others may be running behind a partition. It then waits until it meets one that
   * was ready under the same swarm name, or a leaf or observer tells it of the last leader. A node
   * whose directory has a table of locks does not wait, so only voters rule out a second leader. A
   * new node waits until it meets the leader, or a node that could take over. If the others are
   * gone for good, start one node once without this setting. A node that has only run alone, with
   * neither a swarm name nor shared data, counts as a new one.
   */
  public SwarmBuilder joinOnly(boolean joinOnly) {
    this.joinOnly = joinOnly;
    return this;
  }

  /**
   * How long {@link Swarm#close} may take to hand over the command, the vote and the data; at most
   * 1 h. Keep it below the time after which the process is killed. Default: 25 s.
   */
  public SwarmBuilder leaveTimeout(Duration timeout) {
    if (positive("leave-timeout", timeout).compareTo(LONGEST_WAIT) > 0) {
      throw new IllegalArgumentException(
          "leave-timeout: " + timeout + " is not usable; accepted: at most 1h");
    }
    this.leaveTimeout = timeout;
    return this;
  }

  /**
   * Whether a shutdown hook hands over the command, the vote and the data when the JVM ends, for
   * example after SIGTERM. Other hooks can still read, write and send, but get no locks. A program
   * that needs locks while it stops turns this off, and calls {@link Swarm#close} at the end of its
   * own hook. Default: true.
   */
  public SwarmBuilder handOverOnShutdown(boolean handOver) {
    this.handOverOnShutdown = handOver;
    return this;
  }

  /**
   * Whether the holder of a lock, the task of a shard and the commander's task begin only when this
   * node has the shared data that earlier ones have written. Turn it off if they guard nothing but
   * an outside resource, such as a database. Default: true.
   */
  public SwarmBuilder grantsCarryData(boolean carry) {
    this.grantsCarryData = carry;
    return this;
  }

  /** The initial role: {@code AUTO}, {@code OBSERVER} or {@code RELAY}. Default: {@code AUTO}. */
  public SwarmBuilder role(Role role) {
    this.role = TopologyConfig.DEFAULT.withRole(role).role();
    return this;
  }

  /**
   * How long a node that finds no swarm waits after its start before it is ready, commands by
   * itself, or helps to found a swarm. If it is shorter than the interval of the discovery
   * strategy, new nodes may overlook a swarm that exists. The node waits up to 10 s longer while
   * discovery fails, or lists a node that does not answer. Default: 6 s.
   */
  public SwarmBuilder discoveryGrace(Duration grace) {
    this.discoveryGrace = positive("discovery-grace", grace);
    return this;
  }

  /**
   * The directory that stores the replicated state, so that it survives a restart. It is created if
   * absent, and only one node can use it at a time. Writes complete when they are stored, see
   * {@link #fsync}. Default: none, the state is only in memory.
   */
  public SwarmBuilder dataDirectory(Path directory) {
    this.dataDirectory = Objects.requireNonNull(directory);
    return this;
  }

  /**
   * How long version vectors keep a separate entry for each earlier incarnation of a node after all
   * nodes have received its changes. Then these entries are merged into one. This setting never
   * discards data, and does not limit the age of a data directory. Must be the same on all nodes.
   * Default: 24 h.
   */
  public SwarmBuilder replicaRetention(Duration retention) {
    this.replicaRetention = positive("replica-retention", retention);
    return this;
  }

  /** When a write to the data directory is complete. Default: {@link Fsync#ALWAYS}. */
  public SwarmBuilder fsync(Fsync fsync) {
    this.fsync = Objects.requireNonNull(fsync);
    return this;
  }

  /**
   * Whether this node confirms the writes of other nodes only when they are on its disk. If all
   * voters do, a write with {@code Ack.MAJORITY} is on a majority of their disks when it completes,
   * and so are the writes under a lock when it is released. They then survive a power cut of all
   * nodes. A node whose disk has failed confirms nothing, but still receives and serves data.
   *
   * <p>Default: true for a node with a {@link #dataDirectory} and {@link Fsync#ALWAYS} that is no
   * {@link #leaf}. If you set true yourself, the start fails without these two, and the node
   * reports a problem while a voter confirms from memory.
   */
  public SwarmBuilder durableAcks(boolean durable) {
    this.durableAcks = durable;
    return this;
  }

  /**
   * Runs listeners, message handlers, exposed functions, and functions that depend on completion
   * stages. Default: daemon threads of the swarm, as many as are busy: 64 platform threads, then
   * virtual ones. They run 64 exposed functions at a time, and up to 1,024 more that have waited
   * for a stage or a call of this node.
   */
  public SwarmBuilder listenerExecutor(Executor executor) {
    this.listenerExecutor = Objects.requireNonNull(executor);
    return this;
  }

  /**
   * The memory for all queues and buffers, in bytes; at least 24 MiB. A message of another node may
   * have a twelfth of it, at most 128 MiB. {@code docs/reference/limits.md} lists what happens when
   * a queue is full. Default: half of the maximum heap size.
   */
  public SwarmBuilder bufferMemory(long bytes) {
    if (bytes < MIN_BUFFER_BYTES) {
      throw new IllegalArgumentException(
          "buffer-memory: " + bytes + " bytes are not usable; accepted: 24m or more");
    }
    this.bufferMemory = bytes;
    return this;
  }

  /**
   * The memory for shared data, in bytes; at least 1 MiB. At the limit, writes that need more fail
   * with an {@link OverlayException}; new keys of the largest collection fail from 90 % on. Changes
   * of other nodes may use as much again, so all nodes should have the same limit. {@code
   * docs/reference/limits.md} says what an entry takes. Default: a quarter of the maximum heap
   * size.
   */
  public SwarmBuilder storeMemory(long bytes) {
    if (bytes < MIN_STORE_BYTES) {
      throw new IllegalArgumentException(
          "store-memory: " + bytes + " bytes are not usable; accepted: 1m or more");
    }
    this.storeMemory = bytes;
    return this;
  }

  /**
   * Starts the node. When this method returns, the node accepts connections, is registered with
   * EPMD, and discovery is running. Unless it is a {@link #leaf}, it also knows the swarm that it
   * has joined, or has {@linkplain #discoveryGrace searched} in vain for other nodes. It knows each
   * running member that its first peer knew, their roles, the commander if there is one, and the
   * confirmed writes that those members have. It waits up to 3 s for members that do not answer,
   * and not for a majority.
   *
   * <p>The start fails after a minute without progress, counted from the end of the search. A
   * {@link #joinOnly} node waits for its swarm until the thread is interrupted. An empty node with
   * voters fails after a minute if DNS, Kubernetes or Tailscale never answers. Refusals by other
   * nodes do not fail the start if the data directory has data or a list of voters. The transfer of
   * the data may take as long as it advances, and goes on after a broken connection.
   *
   * @throws SwarmException if the node cannot start; nothing is left running
   * @throws IllegalArgumentException if settings contradict each other
   */
  public Swarm start() {
    return SwarmNode.start(settings()).finishStart();
  }

  private SwarmSettings settings() {
    Quorum votes = quorum == null ? TopologyConfig.DEFAULT.quorum() : quorum;
    if (leases != null && votes.size() > 1) {
      throw new IllegalArgumentException(
          "leases: a store for leases replaces the voters; set either it or a quorum");
    }
    if (leaf) {
      checkLeaf();
    } else if (!bases.isEmpty()) {
      throw new IllegalArgumentException(
          "bases: only a leaf has bases; set leaf, too, or leave out bases");
    }
    return new SwarmSettings(
        new SwarmSettings.Identity(name, hidden, leaf, tags),
        new SwarmSettings.Security(cookie, cookieFile, formerCookie, tls, rights, rightsFile),
        new SwarmSettings.Network(listen, distPort, epmd, epmdPort, mesh),
        new SwarmSettings.Discovery(bases, List.copyOf(strategies), List.copyOf(namedStrategies)),
        new HealthConfig(
            pingInterval, suspectAfter, downAfter, forgetAfter, HealthConfig.DEFAULT.maxMembers()),
        new SwarmSettings.Storage(
            OverlayConfig.DEFAULT
                .withMemory(OverlayMemory.of(storeMemory))
                .withIntervals(syncInterval, antiEntropyInterval)
                .withReplicaRetention(replicaRetention)
                .withDurableAcks(chooseDurableAcks()),
            dataDirectory,
            fsync,
            leaf ? null : register),
        new SwarmSettings.Messaging(
            CommsConfig.DEFAULT
                .withCriticalDeadline(criticalDeadline)
                .withWaitForAbsent(waitForAbsent)
                .withPacing(pacing),
            redeliverOnFailure,
            outboxLimitBytes),
        new TopologyConfig(
            votes,
            role,
            discoveryGrace,
            TopologyConfig.DEFAULT.claimTimeout(),
            quorum != null,
            lease,
            joinOnly,
            /* discovers= */ true,
            /* leases= */ null),
        new SwarmSettings.Resources(listenerExecutor, busyPolling, bufferMemory),
        new SwarmSettings.Deployment(
            swarmName, formerSwarmName, leases, leaveTimeout, handOverOnShutdown, grantsCarryData),
        strict);
  }

  private DurableAcks chooseDurableAcks() {
    if (Boolean.TRUE.equals(durableAcks)) {
      checkDurableAcks();
      return DurableAcks.DEMANDED;
    }
    boolean syncs = dataDirectory != null && fsync == Fsync.ALWAYS && !leaf;
    return durableAcks == null && syncs ? DurableAcks.BY_DEFAULT : DurableAcks.OFF;
  }

  private void checkDurableAcks() {
    if (dataDirectory == null) {
      throw new IllegalArgumentException(
          "durable-acks: a node without a data directory cannot store what it confirms; give it"
              + " one, or leave out durable-acks");
    }
    if (fsync != Fsync.ALWAYS) {
      throw new IllegalArgumentException(
          "durable-acks: with fsync os, a power cut can lose what the node confirms; set fsync"
              + " always, or leave out durable-acks");
    }
  }

  private void checkLeaf() {
    refuseForLeaf(role == Role.RELAY, "role", "relays nothing");
    refuseForLeaf(mesh == Mesh.FULL, "mesh", "connects only to its bases");
    refuseForLeaf(leases != null, "leases", "learns the commander from its bases");
    checkPace("ping-interval", pingInterval, LeafPace::pingInterval);
    checkPace("suspect-after", suspectAfter, LeafPace::suspectAfter);
    checkPace("down-after", downAfter, LeafPace::downAfter);
    checkPace("sync-interval", syncInterval, LeafPace::syncInterval);
  }

  private static void refuseForLeaf(boolean isSet, String option, String why) {
    if (isSet) {
      throw new IllegalArgumentException(
          option + ": a leaf " + why + "; leave out either " + option + " or leaf");
    }
  }

  private static void checkPace(String option, Duration value, Function<LeafPace, Duration> limit) {
    Duration least = limit.apply(LeafPace.FASTEST);
    Duration most = limit.apply(LeafPace.SLOWEST);
    if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
      throw new IllegalArgumentException(
          "%s: %s is not usable for a leaf; accepted: %sms to %sm"
              .formatted(option, value, least.toMillis(), most.toMinutes()));
    }
  }

  private static Duration positive(String option, Duration value) {
    if (value.isNegative() || value.isZero()) {
      throw new IllegalArgumentException(
          option
              + ": "
              + value
              + " is not usable; accepted: a duration above zero, such as 500ms or 5s");
    }
    return value;
  }
}

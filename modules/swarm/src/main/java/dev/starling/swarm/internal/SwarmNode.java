package dev.starling.swarm.internal;

import dev.starling.core.api.Codec;
import dev.starling.core.api.HeldLock;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Readiness;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.api.ShardGroup;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.StrategyStatus;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.grant.RightsAccess;
import dev.starling.core.leaf.LeafProblems;
import dev.starling.core.lifecycle.Lifecycle;
import dev.starling.core.message.LabelKind;
import dev.starling.core.problem.ProblemCause;
import dev.starling.erldist.callback.Advice;
import dev.starling.erldist.callback.OffloadedFuture;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.PacedConnection;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.support.Delays;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.Beam;
import dev.starling.swarm.Comms;
import dev.starling.swarm.Handover;
import dev.starling.swarm.Mesh;
import dev.starling.swarm.Monitor;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.Outbox;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.RemoteFunction;
import dev.starling.swarm.Self;
import dev.starling.swarm.Shards;
import dev.starling.swarm.SharedCounter;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.Topic;
import dev.starling.swarm.Topology;
import dev.starling.swarm.Transaction;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import dev.starling.swarm.internal.beam.BeamErrors;
import dev.starling.swarm.internal.beam.BeamView;
import dev.starling.swarm.internal.disk.DiskJournal;
import dev.starling.swarm.internal.events.ChangeLog;
import dev.starling.swarm.internal.events.StartEvents;
import dev.starling.swarm.internal.host.Build;
import dev.starling.swarm.internal.host.ClientInbox;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.host.JobBoard;
import dev.starling.swarm.internal.host.Mirroring;
import dev.starling.swarm.internal.host.NetworkDiagnosis;
import dev.starling.swarm.internal.host.OutboxListing;
import dev.starling.swarm.internal.host.RestoredStore;
import dev.starling.swarm.internal.host.TagHold;
import dev.starling.swarm.internal.host.WatchedFile;
import dev.starling.swarm.internal.leader.Departure;
import dev.starling.swarm.internal.loop.CoreLoop;
import dev.starling.swarm.internal.outbox.OutboxThread;
import dev.starling.swarm.internal.security.CertificateWatch;
import dev.starling.swarm.internal.security.CookieInFile;
import dev.starling.swarm.internal.security.ForeignSyntax;
import dev.starling.swarm.internal.security.MistypedSuspensions;
import dev.starling.swarm.internal.security.RegisterGrants;
import dev.starling.swarm.internal.security.RightsInFile;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link Swarm}: runs the protocol core on an Erlang node, together with discovery. */
public final class SwarmNode implements Swarm, HostedNode {
  private static final System.Logger LOG = System.getLogger("dev.starling.swarm");

  /** A start says why it waits after so many intervals, which is longer than an ordinary search. */
  private static final int LOGGED_WAITS = 20;

  private static final String MISSED = "this node could not hand over ";

  /** The problems that the end of a handover can cause, when logging may have stopped. */
  private static final List<String> LAST_LOSSES =
      List.of(ProblemCause.CRITICAL_ABANDONED.code(), ProblemCause.OUTBOX_EXPIRED.code());

  private final SwarmSettings settings;
  private final NodeParts parts;
  private final CoreLoop loop;
  private final SwarmViews views;
  private final BeamView beam;
  private final ExposedFunctions functions;
  private final DiscoveryRunner discovery = new DiscoveryRunner();
  private final Drain drain;
  private final Departure departure;
  private final Thread shutdownHook;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile boolean leaving;

  /**
   * Starts a node.
   *
   * @throws SwarmException if it cannot start; nothing is left running then
   */
  public static SwarmNode start(SwarmSettings settings) {
    List<DiscoveryStrategy> strategies = DiscoveryRunner.strategies(settings);
    DiskJournal disk = disk(settings);
    OutboxThread outbox = null;
    SwarmNode swarm;
    try {
      Path data = settings.storage().dataDirectory();
      outbox =
          data == null ? null : OutboxThread.open(data, settings.messaging().outboxLimitBytes());
      swarm = new SwarmNode(settings, disk, outbox);
    } catch (RuntimeException | Error e) {
      if (outbox != null) {
        outbox.close();
      }
      if (disk != null) {
        disk.close();
      }
      throw e;
    }
    try {
      swarm.open(strategies);
    } catch (RuntimeException | Error e) {
      swarm.refuseCalls();
      swarm.stop();
      throw e;
    }
    return swarm;
  }

  private static @Nullable DiskJournal disk(SwarmSettings settings) {
    return settings.storage().dataDirectory() == null
        ? null
        : DiskJournal.open(
            settings.storage().dataDirectory(),
            settings.storage().fsync(),
            Incarnations.next(),
            settings.storedSwarm());
  }

  private SwarmNode(
      SwarmSettings settings, @Nullable DiskJournal disk, @Nullable OutboxThread outbox) {
    this.settings = settings;
    this.parts = new NodeParts(settings, disk, outbox);
    this.loop = parts.loop;
    this.views = parts.views;
    this.beam = parts.beam();
    this.functions =
        new ExposedFunctions(parts.node, parts.permissions, parts.executor::executeFunction);
    this.drain = new Drain(parts, functions, settings.deployment().leaveTimeout());
    this.departure =
        new Departure(loop, parts.commanderWatch, settings.deployment().leaveTimeout());
    Consumer<String> log = ChangeLog.forShutdown(parts.node.name());
    this.shutdownHook =
        new Thread(() -> handOverAtShutdown(log), "starling-shutdown-" + parts.node.name());
  }

  private void open(List<DiscoveryStrategy> strategies) {
    if (parts.disk != null) {
      parts.disk.start(loop::diskAnswered);
    }
    CertificateWatch certificates =
        parts.certificates == null
            ? null
            : new CertificateWatch(
                parts.certificates,
                loop,
                node -> RightsAccess.of(parts.permissions.rights()).isRestricted(node));
    if (certificates != null && settings.security().requiresTls() && !settings.identity().leaf()) {
      certificates.requireOwnCertificates();
    }
    try {
      parts.node.start().toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new SwarmException("cannot start " + parts.node.name() + ": " + Causes.describe(e), e);
    }
    ChangeLog.writeOwnMembership(parts.node.name(), describeStart());
    ProductionAudit.run(parts.node.name(), settings);
    loop.start(parts::checkQueues);
    parts.labels.start();
    Duration leaveTimeout = settings.deployment().leaveTimeout();
    loop.when(
        core -> core.lifecycle().isLeaving(),
        (core, now) ->
            loop.afterInput(() ->
                parts.beamServers.handleLeaving(
                    leaveTimeout, Duration.ofNanos(drain.spentNanos()))));
    if (!settings.deployment().grantsCarryData()) {
      loop.input((core, now) -> core.locks().carryNoData(now));
    }
    CookieInFile cookie = parts.cookieFile;
    if (cookie != null) {
      watch(WatchedFile.COOKIE, cookie::refresh, cookie::failure);
    }
    if (RightsAccess.of(settings.security().rights()).hasRestricted()) {
      checkProofOfNames(settings.security().rights());
    }
    RegisterGrants.warnOf(settings.security().rights(), registerMap());
    RightsInFile rights = settings.security().rightsFile();
    if (rights != null) {
      watch(WatchedFile.RIGHTS, () -> rights.refresh(this::changeRights), rights::failure);
    } else {
      ForeignSyntax.warnOf(settings.security().rights());
    }
    if (!settings.identity().leaf()
        && (rights != null
            || !RightsAccess.of(settings.security().rights()).suspensions().isEmpty())) {
      watchSuspensions();
    }
    if (certificates != null) {
      certificates.start(parts.node.eventLoop());
    }
    if (settings.network().mesh() != Mesh.PARTIAL && !settings.identity().leaf()) {
      parts.mesh.start();
      if (!settings.identity().hidden()) {
        loop.input((core, now) -> core.connector().completeMesh());
      }
    }
    loop.input((core, now) ->
        settings.discovery().bases().forEach(address -> core.connector().addAddress(now, address)));
    discovery.start(strategies, ErlNodeFactory.place(settings, parts.node), parts.reports);
    IsolationWatch.start(discovery.diagnoses(), loop, parts.node.eventLoop());
    loop.input((core, now) -> core.topology().handleDiscoveryStarted(now));
    if (settings.deployment().handOverOnShutdown()) {
      changeHook(Runtime.getRuntime()::addShutdownHook);
    }
  }

  /**
   * Waits for the shared data, unless this node is a leaf.
   *
   * @throws SwarmException if they do not come; the node is closed then
   */
  public SwarmNode finishStart() {
    if (!settings.awaitsData()) {
      return this;
    }
    TagHold tags = Objects.requireNonNull(parts.tagHold);
    StartWatch watch = new StartWatch();
    AtomicReference<@Nullable String> failure = new AtomicReference<>();
    try {
      List<String> logged = List.of();
      for (int waits = 1; !hasDataWithin(StartWatch.INTERVAL); waits++) {
        List<String> reasons = readiness().waitingFor();
        tags.noteWaiting(reasons);
        if (waits % LOGGED_WAITS == 0 && !reasons.equals(logged)) {
          logged = reasons;
          ChangeLog.writeOwnMembership(
              parts.node.name(), "still starts: " + Advice.of(String.join("; ", reasons)));
        }
        String why = failure.get();
        if (why != null) {
          throw new SwarmException("cannot start " + parts.node.name() + ": " + why);
        }
        loop.input((core, now) ->
            failure.set(watch.failure(core, now, parts.bundles.unfinishedStateBytes())));
      }
    } catch (SwarmException e) {
      close();
      throw e;
    }
    if (TagHold.current() == null) {
      tags.release();
    }
    parts.inbox.setEarly(false);
    return this;
  }

  /** Returns a source of {@link BareNodes}, which still works after this node is closed. */
  public Supplier<ErlNode> bareNodes() {
    return new BareNodes(settings, parts.node);
  }

  /** Returns a future that completes when each strategy has the result of its first search. */
  public Future<Void> firstSearch() {
    return parts.loop.when(core -> !core.discovery().isSearching());
  }

  /** Returns a future that completes when discovery or a member has named a node. */
  public Future<Void> whenFound(String node) {
    return parts.loop.when(core -> core.connector().isCandidate(node));
  }

  /** Returns the addresses at which this leaf looks for bases. */
  public List<String> bases() {
    return settings.discovery().bases();
  }

  /** Returns the node that has last answered at one of the {@link #bases}, or null. */
  public @Nullable String baseAt(String address) {
    return parts.basesByAddress.get(address);
  }

  /** Returns what the running strategies know of the network. */
  public List<NetworkDiagnosis> diagnoses() {
    return discovery.diagnoses();
  }

  @Override
  public @Nullable String commitOf(String node) {
    return node.equals(parts.node.name())
        ? Build.OWN.commit()
        : monitor().health(node).map(this::commitOfMember).orElse(null);
  }

  @Override
  public @Nullable String commitOfMember(NodeHealth member) {
    return parts.commits.of(member.node(), member.incarnation().orElse(0));
  }

  @Override
  public boolean restrictsAny() {
    return RightsAccess.of(parts.permissions.rights()).hasRestricted();
  }

  @Override
  public @Nullable String registerMap() {
    return settings.storage().register();
  }

  @Override
  public boolean suspends(String node) {
    return RightsAccess.of(parts.permissions.rights()).suspends(node);
  }

  @Override
  public boolean mayCall() {
    return parts.permissions.allow(parts.node.name(), Right.CALL);
  }

  @Override
  public boolean isRestricted() {
    return parts.labels.ownGrants() != null;
  }

  private String describeStart() {
    Quorum quorum = settings.election().quorum();
    String election =
        settings.deployment().leases() != null
            ? "the lease is in a store"
            : quorum.seats() > 0 ? "voters: " + quorum.seats() : "quorum size: " + quorum.size();
    Path data = settings.storage().dataDirectory();
    return ("starts Starling "
            + Build.OWN.describe()
            + (isRestricted() ? " as a restricted leaf" : " on port " + parts.node.port()))
        + ("; " + election)
        + (data == null ? "; no data directory" : "; data in " + data);
  }

  /** Does not close the node, since other hooks of the program may still use it. */
  private void handOverAtShutdown(Consumer<String> log) {
    log.accept("leaves, because the JVM shuts down");
    OutboxThread outbox = parts.outboxThread;
    if (outbox != null) {
      outbox.disk().stopDeferring();
    }
    // Logging has a hook of its own, which may have closed its handlers by now.
    departure
        .handOver(
            beginLeaving(),
            this::markOverdueLeases,
            nanos -> {
              if (!closed.get() && !drain.awaitAccepted(nanos)) {
                System.err.println(Drain.LATE);
              }
              awaitPublished();
            })
        .missed()
        .forEach(what -> System.err.println(MISSED + what));
    departure.exit();
    if (parts.disk != null) {
      parts.disk.drainForShutdown();
    }
    loop.input((core, now) -> announceExit());
    departure.linger();
    if (outbox != null) {
      outbox.drainForShutdown();
    }
    loop.shared().faults().messages().takeLastLines().forEach(System.err::println);
    problems().stream()
        .filter(problem -> LAST_LOSSES.contains(problem.code()))
        .forEach(problem -> System.err.println(problem.subject() + ": " + problem.text()));
    if (!closed.get()) {
      log.accept("has left the swarm");
    }
  }

  private void announceExit() {
    for (PeerInfo peer : parts.node.nodes()) {
      if (parts.node.connection(peer.node()) instanceof PacedConnection connection) {
        connection.announceExit();
      }
    }
  }

  /** Comes before the handover, in which handlers get no locks. Returns the time spent. */
  private long beginLeaving() {
    leaving = true;
    loop.input((core, now) -> core.lifecycle().setStaysOpen(!closed.get()));
    drain.expectLeaving();
    drain.begin(topic -> false);
    parts.inbox.beginLeaving();
    return drain.spentNanos();
  }

  OpenLeases openLeases() {
    return drain.leases();
  }

  private boolean markOverdueLeases(long sinceDrainNanos) {
    return openLeases().markOverdue(drain.spentNanos(), sinceDrainNanos);
  }

  private void changeHook(Consumer<Thread> change) {
    try {
      change.accept(shutdownHook);
    } catch (IllegalStateException e) {
      // The JVM is already shutting down.
    }
  }

  private void changeRights(Rights rights) {
    ErlNodeFactory.requireTlsForLeaves(settings, NodeName.parse(parts.node.name()), rights);
    parts.permissions.change(RightsAccess.of(rights).appliedBy(parts.node.name()));
    checkProofOfNames(rights);
    RegisterGrants.warnOf(rights, registerMap());
    loop.input((core, now) -> core.sessions().handleRights(rights));
  }

  private void watchSuspensions() {
    String register = registerMap();
    MistypedSuspensions mistyped =
        new MistypedSuspensions(
            parts.node.name(),
            () -> loop.nodes().stream().map(NodeHealth::node).toList(),
            () ->
                register == null
                    ? List.of()
                    : Mirroring.read(() -> map(register, String.class, Value.class).entries())
                        .keySet());
    repeat(() -> mistyped.check(parts.permissions.rights()));
  }

  private void checkProofOfNames(Rights rights) {
    boolean plain = !settings.security().requiresTls();
    loop.input((core, now) -> {
      if (plain && RightsAccess.of(rights).hasRestricted() && !settings.identity().leaf()) {
        core.problems()
            .report(
                now.epochMillis(),
                ProblemCause.RESTRICTED_WITHOUT_TLS,
                "rights",
                "some leaves are restricted, but without TLS each of them can take the name"
                    + " of a base; "
                    + ProblemCause.RESTRICTED_WITHOUT_TLS.advice());
      } else {
        core.problems().solved(ProblemCause.RESTRICTED_WITHOUT_TLS, "rights");
      }
    });
  }

  /** Reads a file regularly. */
  private void watch(WatchedFile file, Runnable read, Supplier<@Nullable String> failure) {
    repeat(() -> {
      read.run();
      showFailure(file, failure.get());
    });
  }

  private void repeat(Runnable refresh) {
    long seconds = CookieInFile.CHECK_INTERVAL.toSeconds();
    var unused =
        parts
            .node
            .eventLoop()
            .scheduleWithFixedDelay(
                () -> parts.executor.executeInternal(refresh), seconds, seconds, TimeUnit.SECONDS);
  }

  @Override
  public void showFailure(WatchedFile file, @Nullable String failure) {
    loop.input((core, now) -> file.show(core.problems(), now.epochMillis(), failure));
  }

  @Override
  public Self self() {
    return parts.self();
  }

  @Override
  public Monitor monitor() {
    return views.monitor;
  }

  @Override
  public Overlay overlay() {
    return views.overlay;
  }

  @Override
  public <K, V> SharedMap<K, V> map(String name, Class<K> keyType, Class<V> valueType) {
    return views.shared.map(name, keyType, valueType);
  }

  @Override
  public <E> SharedSet<E> set(String name, Class<E> elementType) {
    return views.shared.set(name, elementType);
  }

  @Override
  public <R extends @Nullable Object> R transact(Duration wait, Function<Transaction, R> function) {
    return views.shared.transact(wait, function);
  }

  @Override
  public <R extends @Nullable Object> CompletionStage<R> transactAsync(
      Duration wait, Function<Transaction, R> function) {
    return views.shared.transactAsync(wait, function);
  }

  @Override
  public void sync(Duration wait) {
    views.shared.sync(wait);
  }

  @Override
  public CompletionStage<Void> syncAsync(Duration wait) {
    return views.shared.syncAsync(wait);
  }

  @Override
  public SharedCounter counter(String name) {
    return views.shared.counter(name);
  }

  @Override
  public SortedSet<String> names(SharedKind kind) {
    return views.shared.names(kind);
  }

  @Override
  public Page<String> names(SharedKind kind, PageQuery query) {
    return views.shared.names(kind, query);
  }

  @Override
  public int count(SharedKind kind) {
    return views.shared.count(kind);
  }

  @Override
  public NamedLock lock(String name) {
    return views.locks.lock(name);
  }

  @Override
  public CompletionStage<List<HeldLock>> locks() {
    return views.locks.list();
  }

  @Override
  public Shards shards(String name, int count) {
    return views.shards.group(name, count);
  }

  @Override
  public CompletionStage<List<ShardGroup>> shardGroups() {
    return views.shards.list();
  }

  @Override
  public Comms comms() {
    return views.comms;
  }

  @Override
  public Outbox outbox() {
    return parts.outbox;
  }

  @Override
  public <T> Topic<T> topic(String name, Codec<T> values) {
    return views.topics.topic(name, values);
  }

  @Override
  public SortedMap<String, SortedSet<String>> topics() {
    return views.topics.list();
  }

  @Override
  public Beam beam() {
    return beam;
  }

  @Override
  public Topology topology() {
    return views.topology;
  }

  @Override
  public void setTag(String key, String value) {
    views.calls.requireOpen();
    parts.labels.set(LabelKind.TAG, key, value);
  }

  @Override
  public void removeTag(String key) {
    views.calls.requireOpen();
    parts.labels.remove(LabelKind.TAG, key);
  }

  @Override
  public CompletionStage<Void> connect(String to) {
    return parts.connector.connect(to);
  }

  @Override
  public Subscription subscribe(Consumer<? super SwarmEvent> listener) {
    return views.events.subscribe(listener);
  }

  @Override
  public void subscribeFromStart(Consumer<SwarmEvent> listener) {
    StartEvents kept = parts.startEvents;
    if (kept == null) {
      subscribe(listener);
    } else {
      loop.input((core, now) -> kept.addListener(views.events, listener));
    }
  }

  @Override
  public Subscription expose(String module, String function, RemoteFunction implementation) {
    return functions.expose(module, function, implementation);
  }

  @Override
  public CompletionStage<Value> call(
      String to, String module, String function, List<Value> arguments, Duration timeout) {
    List<Term> terms = ValueCodec.toTerms(arguments);
    CompletionStage<Value> answer =
        OffloadedFuture.of(
                parts
                    .connector
                    .reach(to)
                    .thenCompose(done -> parts.node.rpc(to, module, function, terms, timeout)),
                parts.executor::executeInternal)
            .thenApply(ValueCodec::fromMessage)
            .exceptionally(error -> {
              throw BeamErrors.failure(module + ":" + function + " on " + to, error);
            });
    return OffloadedFuture.of(answer, parts.executor);
  }

  @Override
  public Map<String, Long> counters() {
    Map<String, Long> counters = new TreeMap<>(parts.counters.read());
    views.locks.addCounters(counters);
    parts.topics.addCounters(counters);
    counters.putAll(parts.outbox.counters());
    parts.beamViews.locks.addCounters(counters);
    return Collections.unmodifiableMap(counters);
  }

  @Override
  public Duration stalledFor() {
    return loop.health().stalledFor();
  }

  @Override
  public Map<String, Long> gauges() {
    Map<String, Long> gauges = new TreeMap<>(loop.gauges());
    gauges.putAll(parts.outbox.gauges());
    if (registerMap() == null) {
      gauges.remove("leaf_certificates_due"); // Without a register, 0 would not mean that none is.
    }
    gauges.put(
        "leaf_faults",
        loop.leafProblems().values().stream().mapToLong(LeafProblems.Reported::faults).sum());
    gauges.put(
        "leaf_problems",
        loop.leafProblems().values().stream().mapToLong(LeafProblems.Reported::count).sum());
    gauges.put("topic_subscriptions", parts.topics.subscriptions());
    gauges.put("locks_held", views.locks.held() + parts.beamViews.locks.held());
    gauges.put("locks_waiting", views.locks.waiting() + parts.beamViews.locks.waiting());
    unsentWrites().ifPresent(keys -> gauges.put("unsent_writes", keys));
    return Collections.unmodifiableMap(gauges);
  }

  @Override
  public OptionalLong unsentWrites() {
    return loop.unsentWrites();
  }

  @Override
  public List<Problem> problems() {
    return loop.problems();
  }

  @Override
  public boolean isReal() {
    return true;
  }

  @Override
  public JobBoard jobs() {
    return (JobBoard) topology();
  }

  @Override
  public RestoredStore store() {
    return (RestoredStore) overlay().raw();
  }

  @Override
  public OutboxListing outboxListing() {
    return (OutboxListing) outbox();
  }

  @Override
  public ClientInbox.Source inboxes() {
    return (ClientInbox.Source) comms();
  }

  @Override
  public @Nullable String quorumRefusal() {
    return jobs().quorumRefusal();
  }

  @Override
  public boolean isQuorumChosen() {
    return jobs().isQuorumChosen();
  }

  @Override
  public List<Problem> problemsOf(String node) {
    LeafProblems.Reported report = loop.leafProblems().get(node);
    return report == null ? List.of() : report.problems();
  }

  @Override
  public int moreProblemsOf(String node) {
    LeafProblems.Reported report = loop.leafProblems().get(node);
    return report == null ? 0 : report.more();
  }

  @Override
  public long stampLeadMillis() {
    CompletableFuture<Long> lead = new CompletableFuture<>();
    return loop.input(
            (core, now) -> lead.complete(core.time().millisForWrites(now) - now.epochMillis()))
        ? Delays.limit(lead, Duration.ofSeconds(1)).exceptionally(_ -> 0L).join()
        : 0;
  }

  @Override
  public List<StrategyStatus> strategies() {
    return loop.strategies();
  }

  @Override
  public Readiness readiness() {
    return leaving ? Lifecycle.LEAVING : loop.readiness();
  }

  @Override
  public Swarm awaitData(Duration timeout) {
    if (!hasDataWithin(timeout)) {
      throw new SwarmException(
          self().name()
              + " lacks the shared data: "
              + Advice.of(String.join("; ", readiness().waitingFor())));
    }
    return this;
  }

  private boolean hasDataWithin(Duration timeout) {
    long startNanos = System.nanoTime();
    while (!loop.shared().earlyReads().hasArrived()) {
      views.calls.requireOpen();
      if (Thread.currentThread().isInterrupted()) {
        throw new SwarmException("interrupted while waiting for the shared data");
      } else if (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(timeout) >= 0) {
        return false;
      }
      LockSupport.parkNanos(5_000_000);
    }
    return true;
  }

  @Override
  public boolean keepsServing() {
    return !leaving && loop.keepsServing();
  }

  @Override
  public void setStarting(boolean starting) {
    parts.inbox.setStarting(starting);
  }

  @Override
  public void beginRunners(Runnable handlerAdded) {
    parts.inbox.beginRunners(handlerAdded);
  }

  @Override
  public void beginStop() {
    parts.inbox.beginStop();
  }

  @Override
  public void expectLeaving() {
    drain.expectLeaving();
  }

  @Override
  public void drain(Predicate<String> keptTopics) {
    despiteInterrupt(() -> drain.begin(keptTopics));
  }

  @Override
  public void finish(List<Subscription> subscriptions) {
    despiteInterrupt(() -> drain.finish(subscriptions));
  }

  @Override
  public void endCallbacks(Predicate<String> keptTopics) {
    drain(keptTopics);
    // A task that outlasts this time is awaited again, and reported, when the node leaves.
    parts.commanderWatch.endUnnamed(
        views.shards::closeAll, settings.deployment().leaveTimeout().toNanos() / 2);
    despiteInterrupt(() -> drain.endCallbacks(keptTopics, Long.MAX_VALUE));
    views.events.close();
    functions.subscriptions.closeAll();
    beam.closeSubscriptions();
  }

  @Override
  public Handover leave() {
    close();
    return departure.result();
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      despiteInterrupt(this::handOverAndStop);
    }
  }

  /** Frameworks often close from an interrupted thread. That must not cut short the waiting. */
  private static void despiteInterrupt(Runnable step) {
    boolean interrupted = Thread.interrupted();
    try {
      step.run();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void handOverAndStop() {
    Handover handover = new Handover(List.of("anything, because closing the node has failed"));
    try {
      long drainedNanos = beginLeaving();
      views.locks.giveUpOwn();
      handover =
          departure.handOver(
              drainedNanos,
              this::markOverdueLeases,
              nanos -> {
                drain.end(nanos);
                refuseCalls();
                awaitPublished();
              });
      handover.missed().forEach(what -> LOG.log(System.Logger.Level.WARNING, MISSED + what));
      stop();
      ChangeLog.writeOwnMembership(parts.node.name(), "has left the swarm");
    } finally {
      departure.handleLeft(handover);
      changeHook(Runtime.getRuntime()::removeShutdownHook);
    }
  }

  private void awaitPublished() {
    parts.outbox.awaitStored(settings.deployment().leaveTimeout().dividedBy(4));
    parts.topics.awaitSent(settings.deployment().leaveTimeout().dividedBy(4));
  }

  private void refuseCalls() {
    views.calls.refuseNew();
    parts.beamViews.calls.refuseNew();
  }

  private void stop() {
    discovery.close();
    if (parts.disk != null) {
      parts.disk.drain();
    }
    loop.input((core, now) -> {
      core.sessions().handleLeave(now);
      views.calls.end();
      parts.beamViews.calls.end();
    });
    loop.flushInputs();
    departure.awaitFarewell();
    parts.node.close();
    if (parts.leases != null) {
      parts.leases.close();
    }
    views.calls.end();
    parts.beamViews.calls.end();
    views.locks.end();
    parts.beamViews.locks.end();
    if (parts.outboxThread != null) {
      parts.outboxThread.close();
    }
    if (parts.disk != null) {
      parts.disk.close();
    }
    loop.shared().close();
    views.events.close();
    parts.beamViews.events.close();
    parts.executor.close();
  }
}

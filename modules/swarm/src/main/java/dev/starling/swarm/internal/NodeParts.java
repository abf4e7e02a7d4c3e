package dev.starling.swarm.internal;

import dev.starling.core.CoreConfig;
import dev.starling.core.SwarmCore;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.grant.RightsAccess;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.outbox.Handlers;
import dev.starling.core.outbox.OutboxStore;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.EventSink;
import dev.starling.core.port.StateJournal;
import dev.starling.core.register.Register;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.ErlNodeBuilder;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.LeaseStore;
import dev.starling.swarm.Self;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.TlsMode;
import dev.starling.swarm.internal.beam.BeamView;
import dev.starling.swarm.internal.beam.LocalSwarm;
import dev.starling.swarm.internal.beam.Receivers;
import dev.starling.swarm.internal.beam.Requests;
import dev.starling.swarm.internal.disk.DiskJournal;
import dev.starling.swarm.internal.events.BufferMemory;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.events.ListenerExecutor;
import dev.starling.swarm.internal.events.StartEvents;
import dev.starling.swarm.internal.host.Build;
import dev.starling.swarm.internal.host.TagHold;
import dev.starling.swarm.internal.label.Labels;
import dev.starling.swarm.internal.leader.CommanderWatch;
import dev.starling.swarm.internal.leader.LeaseCalls;
import dev.starling.swarm.internal.loop.CoreLoop;
import dev.starling.swarm.internal.loop.PendingCalls;
import dev.starling.swarm.internal.messaging.Bundles;
import dev.starling.swarm.internal.messaging.BusyReports;
import dev.starling.swarm.internal.messaging.ConnectionReports;
import dev.starling.swarm.internal.messaging.ErlTransport;
import dev.starling.swarm.internal.messaging.InboxClient;
import dev.starling.swarm.internal.messaging.InboxProblems;
import dev.starling.swarm.internal.messaging.MeshCompletion;
import dev.starling.swarm.internal.messaging.MessageInbox;
import dev.starling.swarm.internal.messaging.PlainMessageServer;
import dev.starling.swarm.internal.messaging.StarlingServer;
import dev.starling.swarm.internal.messaging.UserConnector;
import dev.starling.swarm.internal.outbox.OutboxDisk;
import dev.starling.swarm.internal.outbox.OutboxThread;
import dev.starling.swarm.internal.outbox.OutboxView;
import dev.starling.swarm.internal.security.CookieInFile;
import dev.starling.swarm.internal.security.ErlangDoor;
import dev.starling.swarm.internal.security.FleetRoom;
import dev.starling.swarm.internal.security.Permissions;
import dev.starling.swarm.internal.security.RegisteredCertificates;
import dev.starling.swarm.internal.security.WatchedIdentity;
import dev.starling.swarm.internal.topic.TopicHub;
import dev.starling.swarm.internal.topic.Topics;
import dev.starling.swarm.internal.wire.Compressors;
import dev.starling.swarm.internal.wire.MessageCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Creates the parts of a node, and passes messages and events from one to another. */
final class NodeParts {
  final Map<String, String> basesByAddress = new ConcurrentHashMap<>();
  final @Nullable DiskJournal disk;
  final @Nullable OutboxThread outboxThread;
  final OutboxView outbox;
  final @Nullable CookieInFile cookieFile;
  final @Nullable WatchedIdentity certificates;
  final ErlNode node;
  final ListenerExecutor executor;
  final Bundles bundles;
  final CoreLoop loop;
  final Labels labels;

  /** That of a framework, or else one for a start that waits for the data. */
  final @Nullable TagHold tagHold;

  final @Nullable StartEvents startEvents;
  final TopicHub topics;
  final DiscoveryReports reports;
  final MessageInbox inbox;
  final CommanderWatch commanderWatch;
  final @Nullable LeaseCalls leases;

  /** The API for the program. */
  final SwarmViews views;

  /** The API for BEAM nodes. */
  final SwarmViews beamViews;

  final BeamServers beamServers;
  final Permissions permissions;
  final PeerCommits commits = new PeerCommits();
  final UserConnector connector;
  final MeshCompletion mesh;
  final NodeCounters counters;

  private final SwarmSettings settings;
  private final BufferMemory memory;
  private final FleetRoom room = FleetRoom.ofProcess();
  private final Receivers receivers;
  private final InboxProblems inboxProblems;
  private final long startedAtMillis = System.currentTimeMillis();

  /**
   * Creates the parts without starting them.
   *
   * @throws SwarmException if a file of the settings is not usable
   */
  NodeParts(
      SwarmSettings settings, @Nullable DiskJournal disk, @Nullable OutboxThread outboxThread) {
    this.settings = settings;
    this.disk = disk;
    this.outboxThread = outboxThread;
    this.memory = settings.memory();
    long incarnation = disk == null ? Incarnations.next() : disk.incarnation();
    this.cookieFile = ErlNodeFactory.cookieFile(settings);
    ErlNodeBuilder builder = ErlNodeFactory.builder(settings, cookieFile);
    CoreConfig.checkRestriction(
        builder.name().toString(), settings.security().rights(), settings.identity().leaf());
    ErlNodeFactory.requireTlsForLeaves(settings, builder.name(), settings.security().rights());
    this.certificates = ErlNodeFactory.addTls(builder, settings);
    this.node =
        builder
            .connections(memory::applyTo)
            .limits(memory.nodeLimits())
            .creation(Incarnations.creation(incarnation))
            .callbackExecutor(Runnable::run)
            .build();
    this.executor =
        new ListenerExecutor(
            settings.resources().listenerExecutor(), node.name(), node.eventLoop());
    this.bundles =
        new Bundles(node, memory.largestMessageBytes(), new Compressors(memory.compressionBytes()));
    ErlTransport transport =
        new ErlTransport(
            node,
            settings.discovery().bases(),
            settings.network().epmd() != EpmdMode.NONE,
            bundles,
            new TransportOutcomes());
    this.leases = leaseCalls();
    this.loop =
        new CoreLoop(
            node.name(), node.eventLoop(), sink -> core(incarnation, transport, sink), this::emit);
    TagHold ofHost = TagHold.current();
    this.tagHold = ofHost == null && settings.awaitsData() ? new TagHold(System::nanoTime) : ofHost;
    this.startEvents = ofHost != null && settings.awaitsData() ? new StartEvents() : null;
    this.labels =
        new Labels(loop, loop.labels(), settings.identity().tags(), tagHold, CoreLoop.now());
    this.topics = new TopicHub(loop.topics(), labels, memory.share());
    this.reports = new DiscoveryReports(node, loop);
    this.inboxProblems = new InboxProblems(loop::input);
    this.inbox =
        new MessageInbox(
            executor,
            memory.share(),
            new MessageOutcomes(),
            settings.messaging().comms().criticalDeadline(),
            System::nanoTime,
            new MessageInbox.Host(
                node.name(),
                loop::after,
                inboxProblems,
                settings.messaging().redeliverOnFailure(),
                new InboxClient(settings.storage().dataDirectory(), executor::executeInternal)));
    inbox.setEarly(settings.awaitsData());
    this.commanderWatch =
        new CommanderWatch(
            node.name(), loop::topology, System::nanoTime, loop::input, executor::executeInternal);
    this.views = views(executor, executor::executeBatched, labels::endHold);
    this.beamViews = views(executor::executeInternal, Runnable::run, () -> {});
    this.outbox = startOutbox(outboxThread == null ? null : outboxThread.disk());
    this.permissions =
        new Permissions(
            RightsAccess.of(settings.security().rights()).appliedBy(node.name()),
            (from, right) ->
                loop.input((core, now) -> core.sessions().handleNotAllowed(now, from, right)));
    this.receivers = new Receivers(executor, node.eventLoop(), permissions, memory.share());
    this.connector = new UserConnector(node, loop, transport, views.calls);
    this.mesh =
        new MeshCompletion(
            node,
            loop::isConnectedBeam,
            loop::isSlow,
            loop::isInMesh,
            loop::besideFleet,
            named -> loop.input((core, now) -> core.connector().handleReported(now, named)));
    LocalSwarm local = beamViews.toLocalSwarm(node.name(), permissions, executor::executeInternal);
    this.beamServers = new BeamServers(node, this::self, local, loop, beamViews.calls, memory);
    this.counters = startServers();
    if (settings.security().rights() != Rights.ALL) {
      addDoor();
    }
    boolean preferTls =
        settings.security().tls() != null && settings.security().tls().mode() == TlsMode.PREFER;
    node.addListener(
        new ConnectionReports(loop, transport, connector, mesh, preferTls, this::emit));
  }

  private void addDoor() {
    node.addListener(
        new ErlangDoor(
            permissions,
            room,
            labels.ownGrants() == null,
            from -> loop.input((core, now) -> core.sessions().handleForbiddenSignal(now, from))));
    bundles.restrict(peer -> RightsAccess.of(permissions.rights()).isRestricted(peer));
  }

  /** Looks after the messages and tags that wait for the program. Call this periodically. */
  void checkQueues() {
    inbox.expire();
    labels.checkHold();
    topics.findFlooders(
        (topic, senders) -> inboxProblems.flooded(senders, "messages of the topic " + topic));
  }

  private OutboxView startOutbox(@Nullable OutboxDisk store) {
    Handlers handlers =
        inbox.takeStored(() -> CoreLoop.now().elapsedNanos(), Runnable::run, this::concluded);
    if (store == null) {
      loop.outbox().start(CoreLoop.now(), null, OutboxStore.Kept.NOTHING, handlers);
    } else {
      store.start(loop.outbox(), CoreLoop.now(), handlers, loop::input);
    }
    return new OutboxView(loop, store, views.calls, NodeName::isValid, loop.outbox()::whyBlocked);
  }

  /** Listeners see a stored message only now, when it can no longer be canceled. */
  private void concluded(SwarmEvent.MessageReceived message, StoredMessage.Verdict verdict) {
    loop.input((core, now) -> {
      core.outbox().handleVerdict(message.number(), verdict);
      if (verdict == StoredMessage.Verdict.HANDLED) {
        views.events.emit(message);
        beamViews.events.emit(message);
      }
    });
  }

  private @Nullable LeaseCalls leaseCalls() {
    LeaseStore store = settings.deployment().leases();
    Duration lease =
        Objects.requireNonNullElse(settings.election().lease(), settings.health().suspectAfter());
    return store == null ? null : new LeaseCalls(store, lease, node.name(), () -> loop);
  }

  private SwarmCore core(long incarnation, ErlTransport transport, EventSink events) {
    boolean discovers = settings.discovery().findsNodes();
    CoreConfig config =
        settings.coreConfig(
            node.name(), Incarnations.creation(incarnation), Build.OWN.text(), discovers, leases);
    StateJournal.Image kept = disk == null ? StateJournal.Image.EMPTY : disk.recoveredState();
    SwarmCore core =
        new SwarmCore(config, incarnation, kept, disk, new SplittableRandom(), transport, events);
    core.sessions().limitLeaves(room);
    Register register = core.register();
    if (register != null && certificates != null) {
      register.useCertificates(new RegisteredCertificates(certificates, this::isPlain));
    }
    core.monitor().places().limitLeaves(room.maxListed());
    return core;
  }

  private boolean isPlain(String peer) {
    Connection connection = node.connection(peer);
    return connection != null && !connection.peer().encrypted();
  }

  /**
   * Creates the API for one group of users.
   *
   * @param listeners runs their listeners and subscribers
   * @param callbacks runs the functions that depend on their calls
   */
  private SwarmViews views(Executor listeners, Executor callbacks, Runnable onTagQuery) {
    PendingCalls calls =
        new PendingCalls(() -> new SwarmException(node.name() + " is closed"), callbacks);
    return new SwarmViews(
        node.name(),
        loop,
        commanderWatch.tasks(),
        inbox,
        labels,
        onTagQuery,
        new Topics(loop, topics, listeners, calls, Topics::await),
        new EventHub(listeners, memory.share()),
        calls);
  }

  /** Starts the processes and functions that other nodes use. */
  private NodeCounters startServers() {
    Requests requests = beamServers.requests;
    StarlingServer server =
        new StarlingServer(bundles, this::received, this::refused, requests, System::nanoTime);
    node.spawn(MessageCodec.NAME, server).permanent();
    node.registerFunction(
        "erlang",
        "nodes",
        0,
        call ->
            mesh.nodes(peer ->
                loop.isLeaf(peer) || RightsAccess.of(permissions.rights()).isRestricted(peer)));
    PlainMessageServer plain =
        new PlainMessageServer(
            settings.messaging().comms().maxMessageBytes(), this::receivedPlain, this::refused);
    node.spawn(ErlTransport.COMMS, plain).permanent();
    BusyReports busy = new BusyReports(loop);
    node.addListener(busy);
    return new NodeCounters(
        node,
        busy,
        loop,
        server,
        plain,
        inbox,
        commanderWatch.tasks(),
        views.events,
        beamViews.events,
        receivers);
  }

  Self self() {
    return new Self(
        node.name(),
        Build.OWN.version(),
        loop.incarnation(),
        node.creation(),
        settings.identity().hidden(),
        node.port(),
        startedAtMillis);
  }

  /** Returns the functions of other nodes, for the program. */
  BeamView beam() {
    return new BeamView(
        node,
        connector::reach,
        () -> loop.input((core, now) -> core.view().connectToAll()),
        mesh::completeIfHidden,
        executor,
        receivers,
        beamViews.events);
  }

  private void emit(SwarmEvent event) {
    if (event instanceof SwarmEvent.MessageReceived message) {
      inbox.add(message, node.eventLoop());
    }
    if (event instanceof SwarmEvent.NodeUp up) {
      connector.handleJoined(up.node());
    }
    if (event instanceof SwarmEvent.CommanderChanged) {
      commanderWatch.wake();
    }
    if (startEvents != null) {
      startEvents.add(event);
    }
    views.events.emit(event);
    beamViews.events.emit(event);
  }

  private void refused(String from, boolean lostState, String text) {
    loop.input((core, now) -> core.sessions().handleRefused(now, from, lostState, text));
  }

  private void received(String from, Message message) {
    if (message instanceof SessionMessage.Hello hello) {
      commits.handleHello(from, hello);
      if (hello.leaf() != null) {
        loop.input((core, now) -> mesh.handleLeaf(from));
      }
    }
    loop.input((core, now) -> core.sessions().handleMessage(now, from, message));
  }

  private void receivedPlain(String from, Value body) {
    if (permissions.refusal(from, Right.SEND) == null) {
      loop.input((core, now) -> core.comms().handlePlain(now, from, body));
    }
  }

  /** Reports the outcome of received critical messages to the core. */
  private final class MessageOutcomes implements MessageInbox.Outcomes {
    @Override
    public void handled(List<Long> numbers) {
      loop.input((core, now) -> core.comms().handleHandled(numbers));
    }

    @Override
    public void failed(List<Long> numbers) {
      loop.input((core, now) -> core.comms().handleFailed(numbers));
    }

    @Override
    public void expired(List<Long> numbers) {
      loop.input((core, now) -> core.comms().handleUnhandled(numbers));
    }
  }

  /** Reports the results of connection attempts and pings to the core. */
  private final class TransportOutcomes implements ErlTransport.Outcomes {
    private static final String BY_NAME =
        "; this leaf has dialed it by name, because none of its addresses of bases has led to it."
            + " To call a particular base, give it an address of its own";

    @Override
    public void dialFailed(
        String to, DialFailure failure, String detail, List<String> nodesThere, boolean isRefusal) {
      boolean isFound = reports.dialUnderOwnName(to, nodesThere);
      DialFailure counted = isFound ? DialFailure.SUPERSEDED : failure;
      loop.input((core, now) -> {
        core.connector().handleDialFailed(now, to, counted, detail);
        if (isRefusal) {
          core.connector().handleIncompatible(to, detail);
        }
        if (!core.connector().isRequested(to)) {
          connector.handleDialFailed(
              to, settings.discovery().bases().isEmpty() ? detail : detail + BY_NAME);
        }
      });
    }

    @Override
    public void redialed(String to, boolean succeeded) {
      loop.input((core, now) -> core.connector().redials().handleRedialed(now, to, succeeded));
    }

    @Override
    public void interrupted(String to) {
      loop.input((core, now) -> core.connector().redials().handleInterrupted(now, to));
    }

    @Override
    public void notResumed(String to) {
      loop.input((core, now) -> core.connector().redials().handleNotResumed(now, to));
    }

    @Override
    public void foundAt(String address, String base) {
      basesByAddress.put(address, base);
      loop.input((core, now) -> core.connector().handleFoundAt(now, address, base));
    }

    @Override
    public void beamAnswered(String from, long sequence) {
      loop.input((core, now) -> core.sessions().handleBeamAnswer(now, from, sequence));
    }

    @Override
    public void noListener(String on, long check) {
      loop.input((core, now) -> core.comms().handleNoListener(now, on, check));
    }

    @Override
    public void foreignWaits(String to) {
      loop.input((core, now) -> core.links().handleForeign(to));
    }
  }
}

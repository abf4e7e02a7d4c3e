package dev.starling.erldist.node;

import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.DistHandler;
import dev.starling.erldist.connection.contract.Doorkeeper;
import dev.starling.erldist.connection.contract.PacedConnection;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.internal.BusyListener;
import dev.starling.erldist.internal.Callers;
import dev.starling.erldist.internal.Listening;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import java.lang.System.Logger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * All parts of a node above the transport: control messages, processes and calls. It runs on the
 * event loop and never blocks.
 */
final class NodeCore implements DistHandler, Listening, BusyListener {
  private static final int MAX_REASON_CHARACTERS = 100;
  private static final Atom LOGGER_PROXY = Atom.of("logger_proxy");

  private final NodeContext context;
  private final List<NodeListener> listeners = new CopyOnWriteArrayList<>();
  private final PeerNodes peers;
  private final ProcessTable processes;
  private final Invoker invoker;
  private final Monitors monitors;
  private final ProcessLinks links;
  private final FunctionTable functions;
  private final FunctionCalls functionCalls;
  private final SpawnRequests spawnRequests;
  private final ControlReceiver receiver;
  private final LocalProcess client;
  private final Calls calls;
  private final GlobalResponder globalResponder;

  private final Map<String, ProcessGroups> groups = new ConcurrentHashMap<>();

  private boolean shutDown;
  private volatile @Nullable Doorkeeper keeper;

  /**
   * The last name that was sent to. Threads access it without synchronization, which is safe
   * because atoms are immutable.
   */
  private Atom lastTarget = Atom.EMPTY;

  NodeCore(NodeContext context, long creation, Logger logger) {
    this.context = context;
    this.processes = new ProcessTable(context);
    this.invoker = new Invoker(context.anomalies(), this::end);
    this.peers = new PeerNodes(context, localPeer(context, creation));
    this.monitors = new Monitors(context, peers, processes, invoker);
    this.links = new ProcessLinks(context, peers, processes, invoker);
    this.functions = new FunctionTable(context.limits().maxRegistrations());
    this.functionCalls = new FunctionCalls(context, functions);
    this.spawnRequests = new SpawnRequests(this);
    this.receiver = new ControlReceiver(this);
    this.client = spawn((self, message) -> calls().message(message)).permanent();
    LocalProcess groupLeader = spawn(new GroupLeader(logger)).permanent();
    // Pings have their own process, so that they do not wait behind large messages of the node.
    LocalProcess pinger = spawn((self, message) -> calls().message(message)).permanent();
    this.calls = new Calls(context, peers, client.pid(), pinger.pid(), groupLeader.pid());
    this.globalResponder = new GlobalResponder(context.name(), client.pid());
    spawn(new NetKernel()).permanent().register(Atoms.NET_KERNEL.name());
    spawn(new Rex(context.name(), functionCalls, processes, invoker))
        .permanent()
        .register(Atoms.REX.name());
    spawn(new LoggerProxy(logger)).permanent().register(LOGGER_PROXY.name());
  }

  /** Creates the peer that represents this node itself. It supports all features. */
  private PeerNode localPeer(NodeContext nodeContext, long creation) {
    PeerInfo self =
        new PeerInfo(
            nodeContext.name().name(),
            ~0L,
            creation,
            true,
            true,
            false,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            Duration.ZERO);
    return new PeerNode(self, new LocalConnection(nodeContext, self, this), nodeContext);
  }

  NodeContext context() {
    return context;
  }

  PeerNodes peers() {
    return peers;
  }

  ProcessTable processes() {
    return processes;
  }

  Invoker invoker() {
    return invoker;
  }

  Monitors monitors() {
    return monitors;
  }

  ProcessLinks links() {
    return links;
  }

  FunctionTable functions() {
    return functions;
  }

  FunctionCalls functionCalls() {
    return functionCalls;
  }

  SpawnRequests spawnRequests() {
    return spawnRequests;
  }

  Calls calls() {
    return calls;
  }

  /** Returns the groups of a scope, and starts it at the first call. Thread-safe. */
  ProcessGroups groups(String scope) {
    return groups.computeIfAbsent(scope, name -> new ProcessGroups(this, name));
  }

  /** The sender of messages that the node itself sends. */
  Pid clientPid() {
    return client.pid();
  }

  // --- connections

  void addListener(NodeListener listener) {
    listeners.add(listener);
    if (listener instanceof Doorkeeper doorkeeper) {
      keeper = doorkeeper;
    }
  }

  @Override
  public boolean listens() {
    return keeper == null || keeper.listens();
  }

  @Override
  public @Nullable Callers callers() {
    Doorkeeper door = keeper;
    return door == null ? null : door.callers();
  }

  boolean screens(PeerNode peer) {
    return keeper != null && keeper.screens(peer.info().node());
  }

  private boolean admits(Connection connection, TupleTerm control, @Nullable Term payload) {
    Doorkeeper door = keeper;
    return door == null
        || !door.screens(connection.peer().node())
        || connection instanceof LocalConnection
        || new SignalScreen(this, door).admits(connection, control, payload);
  }

  @Override
  public void connected(Connection connection) {
    PeerNode peer = peers.add(connection);
    if (screens(peer) && connection instanceof PacedConnection paced) {
      paced.limitUnfinished(Doorkeeper.MAX_UNFINISHED_BYTES);
    }
    globalResponder.connected(peer);
    groups.values().forEach(scope -> scope.connected(peer));
    for (NodeListener listener : listeners) {
      guard(() -> listener.up(peer.info()));
    }
  }

  @Override
  public void received(Connection connection, TupleTerm control, @Nullable Term payload) {
    if (admits(connection, control, payload)) {
      receiver.receive(connection, control, payload);
    }
  }

  @Override
  public void lost(Connection connection, @Nullable TupleTerm control) {
    context.anomalies().count(Anomaly.LOST);
    if (control != null && admits(connection, control, null)) {
      receiver.lost(connection, control);
    }
  }

  void messageLost(String from, String process) {
    for (NodeListener listener : listeners) {
      guard(() -> listener.messageLost(from, process));
    }
  }

  @Override
  public void turnedAway(String node, ConnectFailure failure, String detail) {
    for (NodeListener listener : listeners) {
      guard(() -> listener.turnedAway(node, failure, detail));
    }
  }

  @Override
  public void callerTurnedAway() {
    for (NodeListener listener : listeners) {
      if (listener instanceof BusyListener interested) {
        guard(interested::callerTurnedAway);
      }
    }
  }

  @Override
  public void inputWaited(long nanos) {
    for (NodeListener listener : listeners) {
      if (listener instanceof BusyListener interested) {
        guard(() -> interested.inputWaited(nanos));
      }
    }
  }

  @Override
  public void writable(Connection connection) {
    PeerNode peer = peers.find(connection);
    if (peer != null) {
      peer.gate().writable();
    }
  }

  @Override
  public void closed(Connection connection, CloseReason reason) {
    PeerNode peer = peers.remove(connection);
    if (peer == null) {
      return;
    }
    peer.gate().close();
    calls.peerDown(peer);
    monitors.peerDown(peer);
    links.peerDown(peer);
    for (NodeListener listener : listeners) {
      guard(() -> listener.down(peer.info(), reason));
    }
  }

  private void guard(Runnable listenerCall) {
    try {
      listenerCall.run();
    } catch (Throwable t) {
      context.anomalies().report(Anomaly.HANDLER_FAILED, t, () -> "a node listener threw");
    }
  }

  // --- processes

  /**
   * Same as {@link #trySpawn}, but throws {@link LimitExceededException} instead of returning null.
   */
  LocalProcess spawn(ProcessHandler handler) {
    LocalProcess process = trySpawn(handler);
    if (process == null) {
      throw new LimitExceededException("maxProcesses", context.limits().maxProcesses());
    }
    return process;
  }

  /** Starts a process, or returns null at {@link NodeLimits#maxProcesses()}. Thread-safe. */
  @Nullable LocalProcess trySpawn(ProcessHandler handler) {
    if (!processes.reserve()) {
      context.anomalies().count(Anomaly.LIMIT_REACHED);
      return null;
    }
    LocalProcess process = new LocalProcess(this, context.identifiers().newPid(), handler);
    processes.add(process);
    return process;
  }

  /**
   * Ends a process, or restarts it if it is permanent. Does nothing if it has already ended. Must
   * be called on the event loop.
   */
  void end(LocalProcess process, Term reason) {
    if (!process.isAlive()) {
      return;
    }
    if (process.isPermanent() && !shutDown) {
      monitors.processEnded(process, reason);
      links.processEnded(process, reason);
      String why = Terms.toErlang(reason, MAX_REASON_CHARACTERS);
      context
          .anomalies()
          .report(
              Anomaly.RESTARTED, () -> process + ", which this node needs, was ended by " + why);
      String name = processes.nameOf(process);
      for (NodeListener listener : listeners) {
        guard(() -> listener.restarted(name, why));
      }
      return;
    }
    process.markEnded();
    processes.remove(process);
    monitors.processEnded(process, reason);
    links.processEnded(process, reason);
    invoker.terminated(process, reason);
  }

  /**
   * Ends all processes and fails the calls of this node to itself. Must be called on the event
   * loop.
   */
  void shutDown() {
    shutDown = true;
    for (LocalProcess process : processes.all()) {
      end(process, Atoms.SHUTDOWN);
    }
    calls.peerDown(peers.local());
    peers.local().connection().close();
  }

  // --- signals, thread-safe

  /**
   * Runs a signal to a node on the event loop: immediately if called there, otherwise after
   * everything that other threads have sent to this node before.
   *
   * @return false if the event loop has shut down
   */
  boolean signal(Pid from, String to, Runnable signal) {
    PeerNode peer = context.loop().inEventLoop() ? null : peers.find(to);
    return peer == null ? context.run(signal) : peer.gate().queue(from, signal);
  }

  /**
   * Starts a call after everything that this node has sent before. Its timeout begins immediately,
   * even if messages to the other node are held up.
   *
   * @return false if the event loop has shut down
   */
  boolean call(String to, Duration timeout, CompletableFuture<?> result, Runnable call) {
    PeerNode peer = peers.find(to);
    if (peer != null && peer.gate().isCongested()) {
      var unused =
          context
              .loop()
              .schedule(
                  () ->
                      result.completeExceptionally(
                          new CallTimeoutException("no answer from " + to + " in " + timeout)),
                  timeout.toNanos(),
                  TimeUnit.NANOSECONDS);
    }
    return signal(
        clientPid(),
        to,
        () -> {
          if (!result.isDone()) {
            call.run();
          }
        });
  }

  /**
   * Ends a process: immediately if called on the event loop, otherwise after everything that it has
   * sent before, and after earlier links and monitors between local processes.
   */
  void endAfterSignals(LocalProcess process, Term reason) {
    List<SendGate> gates =
        context.loop().inEventLoop()
            ? List.of()
            : peers.all().stream()
                .map(PeerNode::gate)
                .filter(gate ->
                    gate == peers.local().gate() ? !gate.isEmpty() : gate.holds(process.pid()))
                .toList();
    if (gates.isEmpty()) {
      context.run(() -> end(process, reason));
      return;
    }
    AtomicInteger left = new AtomicInteger(gates.size());
    for (SendGate gate : gates) {
      gate.queue(
          process.pid(),
          () -> {
            if (left.decrementAndGet() == 0) {
              end(process, reason);
            }
          });
    }
  }

  // --- messages, thread-safe

  boolean send(Pid from, Pid to, Term message) {
    PeerNode peer = peers.find(to.node());
    return peer == null
        ? noSuchNode()
        : sendOrQueue(peer, from, peer.sendControl(from, to), message);
  }

  boolean send(Pid from, String name, String node, Term message) {
    PeerNode peer = peers.find(node);
    return peer == null
        ? noSuchNode()
        : sendOrQueue(peer, from, peer.regSendControl(from, atom(name)), message);
  }

  boolean send(Pid from, Reference alias, Term message) {
    PeerNode peer = peers.find(alias.node());
    return peer == null
        ? noSuchNode()
        : sendOrQueue(peer, from, peer.aliasSendControl(from, alias), message);
  }

  /**
   * Returns the atom for {@code name}. Successive messages often go to the same name, and comparing
   * an atom is cheaper than creating one.
   */
  private Atom atom(String name) {
    Atom atom = lastTarget;
    if (!atom.name().equals(name)) {
      atom = Atom.of(name);
      lastTarget = atom;
    }
    return atom;
  }

  private boolean noSuchNode() {
    context.anomalies().count(Anomaly.UNDELIVERABLE);
    return false;
  }

  private boolean sendOrQueue(PeerNode peer, Pid from, TupleTerm control, Term message) {
    if (context.loop().inEventLoop()) {
      return peer.transmit(from, control, message);
    }
    try {
      return peer.gate().handOver(control, message);
    } catch (IllegalArgumentException e) {
      context.anomalies().count(Anomaly.UNDELIVERABLE);
      return true;
    }
  }
}

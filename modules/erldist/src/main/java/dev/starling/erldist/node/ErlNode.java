package dev.starling.erldist.node;

import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.callback.OffloadedFuture;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.internal.NettyVersion;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node that speaks Erlang's distribution protocol. BEAM nodes and other Java nodes treat it like
 * any other node. The node does not dial by itself: connections are made with {@link #connect}, or
 * by other nodes that have the cookie. Other nodes can send messages to the processes of this node
 * and call its registered functions. They cannot run any other code in this JVM.
 *
 * <p>One event loop runs the node. It calls all handlers, listeners and functions; none of these
 * may block. Functions attached to the stages that this class returns run on {@link
 * ErlNodeBuilder#callbackExecutor} and may block. This class is thread-safe.
 */
public final class ErlNode implements AutoCloseable {
  /** The arity of functions that accept any number of arguments. */
  public static final int ANY_ARITY = FunctionTable.ANY_ARITY;

  private static final Duration LONGEST_TIMEOUT = Duration.ofDays(365);

  private final NodeCore core;
  private final NodeTransport transport;
  private final long creation;
  private final Supplier<List<Cookie>> cookies;
  private final Executor callbackExecutor;

  ErlNode(ErlNodeBuilder options) {
    System.Logger logger = BackgroundLogger.of(ErlNode.class.getName());
    NodeLoop loop = NodeLoop.of(options.busyPolling);
    Atom name = Atom.of(options.name.toString());
    this.creation = options.creation;
    this.cookies = options.cookies;
    this.callbackExecutor = options.callbackExecutor;
    NodeContext context =
        new NodeContext(
            name,
            loop.eventLoop(),
            options.limits,
            new IdentifierSource(name, creation),
            new AnomalyCounters(logger, System::nanoTime));
    this.core = new NodeCore(context, creation, logger);
    this.transport = new NodeTransport(options, loop, core);
  }

  /**
   * Returns a builder with the required settings; all others have defaults.
   *
   * @param name {@code name@host}; without a host, the host name of this machine is added, as with
   *     {@code erl -sname}
   */
  public static ErlNodeBuilder builder(String name, Cookie cookie) {
    NettyVersion.require();
    return new ErlNodeBuilder(name, cookie);
  }

  /**
   * Adds a listener that is notified when nodes connect and disconnect. Add it before {@link
   * #start}, so that it misses none.
   */
  public void addListener(NodeListener listener) {
    core.addListener(listener);
  }

  /**
   * Starts to listen and registers the node. The result completes when other nodes can connect. It
   * completes exceptionally with an {@link java.io.IOException} if the address cannot be bound, and
   * with an {@link dev.starling.erldist.epmd.EpmdException} if the name cannot be registered; the
   * node is closed then. Can be called only once.
   */
  public CompletionStage<ErlNode> start() {
    return OffloadedFuture.of(transport.start().thenApply(started -> this), callbackExecutor);
  }

  /**
   * Unregisters the node, closes all connections, and ends all processes. Waits for completion for
   * up to five seconds, unless called on the event loop.
   */
  @Override
  public void close() {
    transport.close();
  }

  /** Returns the full node name. */
  public String name() {
    return core.context().name().name();
  }

  /** Returns the cookies that are valid now. The first is the one that this node proves. */
  public List<Cookie> cookies() {
    return cookies.get();
  }

  /** Authenticates data outside of a connection, see {@link Cookie#authenticate}. */
  public byte[] authenticate(byte[] data) {
    return cookies.get().get(0).authenticate(data);
  }

  /** Returns whether a node with a valid cookie has made {@code code} for {@code data}. */
  public boolean isAuthentic(byte[] data, byte[] code) {
    for (Cookie cookie : cookies.get()) {
      if (MessageDigest.isEqual(cookie.authenticate(data), code)) {
        return true;
      }
    }
    return false;
  }

  public long creation() {
    return creation;
  }

  /**
   * Returns the port that peers connect to.
   *
   * @throws IllegalStateException if the node does not listen yet
   */
  public int port() {
    return transport.port();
  }

  /**
   * Returns the address on which the node listens; the wildcard address means all addresses.
   *
   * @throws IllegalStateException if the node does not listen yet
   */
  public InetAddress listenAddress() {
    return transport.listenAddress();
  }

  /**
   * Suggests an address for the host of a node. It is tried if the host name cannot be resolved or
   * its addresses do not respond. Keeps the last suggestion for each of up to 1,024 hosts.
   *
   * @param node the full node name
   * @param address the address from which the node was seen
   */
  public void suggestAddress(String node, InetAddress address) {
    transport.suggestAddress(node, address);
  }

  public EventLoop eventLoop() {
    return transport.eventLoop();
  }

  public NodeStats stats() {
    return NodeStats.of(core.context().anomalies());
  }

  // --- connections

  /**
   * Connects to a node unless it is already connected. Completes exceptionally with a {@link
   * ConnectException}.
   */
  public CompletionStage<PeerInfo> connect(String node) {
    return OffloadedFuture.of(
        transport.connect(node).thenApply(Connection::peer), callbackExecutor);
  }

  /**
   * Connects to whichever node answers at {@code host:port}.
   *
   * @see dev.starling.erldist.endpoint.DistEndpoint#connectAt
   */
  public CompletionStage<PeerInfo> connectAt(String address) {
    return OffloadedFuture.of(
        transport.connectAt(address).thenApply(Connection::peer), callbackExecutor);
  }

  /**
   * Replaces the connection to a node if it has stalled and a new one works. Links and monitors end
   * with the old one, as after any lost connection.
   *
   * @see dev.starling.erldist.endpoint.DistEndpoint#reconnect
   */
  public CompletionStage<PeerInfo> reconnect(String node, Duration quiet) {
    return OffloadedFuture.of(
        transport.reconnect(node, quiet).thenApply(Connection::peer), callbackExecutor);
  }

  /**
   * Finds out whether a node accepts connections, without making one. Always completes
   * exceptionally with a {@link ConnectException}: with the failure {@code LISTENING} if the node
   * does, otherwise like {@link #connect}.
   */
  public CompletionStage<PeerInfo> probe(String node) {
    return OffloadedFuture.of(transport.probe(node).thenApply(Connection::peer), callbackExecutor);
  }

  /**
   * Closes the connection to {@code node}, or cancels the dial. The result is false if there was
   * neither.
   */
  public CompletionStage<Boolean> disconnect(String node) {
    return OffloadedFuture.of(transport.disconnect(node), callbackExecutor);
  }

  /**
   * Returns a snapshot of the connected nodes, including hidden ones, in the order in which they
   * connected. Never blocks.
   */
  public List<PeerInfo> nodes() {
    return core.peers().infos();
  }

  /**
   * Returns the connection to {@code node}, or null. Useful to monitor the number of unsent bytes.
   * The connection must be used on the event loop only.
   */
  public @Nullable Connection connection(String node) {
    return transport.connection(node);
  }

  // --- processes

  /**
   * Starts a process.
   *
   * @throws LimitExceededException at {@link NodeLimits#maxProcesses()}
   */
  public LocalProcess spawn(ProcessHandler handler) {
    return core.spawn(handler);
  }

  /**
   * Starts a process with a registered name. Also throws the exceptions of {@link
   * LocalProcess#register}.
   */
  public LocalProcess spawn(String name, ProcessHandler handler) {
    LocalProcess process = core.spawn(handler);
    try {
      process.register(name);
    } catch (IllegalArgumentException | IllegalStateException e) {
      process.exit(Atoms.NORMAL);
      throw e;
    }
    return process;
  }

  /** Starts a process that queues up to {@code capacity} messages until a thread takes them. */
  public Mailbox mailbox(int capacity) {
    return new Mailbox(core, capacity);
  }

  /**
   * Returns the process groups of a scope of Erlang's module {@code pg}, whose default scope is
   * {@code pg}. This node takes part in the scope from the first call on.
   *
   * @throws IllegalArgumentException if the scope is the registered name of another process
   */
  public ProcessGroups groups(String scope) {
    return core.groups(scope);
  }

  // --- messages

  /**
   * Sends a message. Never blocks on the event loop. On other threads, blocks while the unsent
   * bytes of the connection exceed its high-water mark, just as Erlang suspends a process that
   * sends to a busy distribution port. Interrupting the thread cancels the operation.
   *
   * @return false if the node is not connected or the thread was interrupted. True does not
   *     guarantee delivery: the connection may fail, or the process may not exist
   * @throws IllegalArgumentException on the event loop, if the message is too large or nested too
   *     deeply. On other threads, such a message is dropped and counted
   */
  public boolean send(Pid to, Term message) {
    return core.send(core.clientPid(), to, message);
  }

  /** Same as {@link #send(Pid, Term)}, to the process with a registered name on {@code node}. */
  public boolean send(String name, String node, Term message) {
    return core.send(core.clientPid(), name, node, message);
  }

  /** Same as {@code gen_server:cast}. See {@link #send(String, String, Term)}. */
  public boolean cast(String name, String node, Term request) {
    return send(name, node, TupleTerm.of(Atoms.GEN_CAST, request));
  }

  // --- calls

  /**
   * Calls a server by its registered name on {@code node}, like {@code gen_server:call}. Completes
   * exceptionally with a {@link CallException} whose subclass gives the reason, with a {@link
   * LimitExceededException} at {@link NodeLimits#maxOutstandingCalls()}, or with an {@link
   * IllegalArgumentException} if the request is too large or nested too deeply.
   */
  public CompletionStage<Term> call(String name, String node, Term request, Duration timeout) {
    Atom server = Atom.of(name);
    return calling(
        node, timeout, result -> core.calls().genCall(node, server, request, timeout, result));
  }

  /** Same as {@link #call(String, String, Term, Duration)}, for a server identified by its pid. */
  public CompletionStage<Term> call(Pid server, Term request, Duration timeout) {
    String node = server.node().name();
    return calling(
        node, timeout, result -> core.calls().genCall(node, server, request, timeout, result));
  }

  /**
   * Calls a function on {@code node}, like {@code erpc:call}. Fails like {@link #call(String,
   * String, Term, Duration)}, and with a {@link RemoteErrorException} if the function raises an
   * exception.
   */
  public CompletionStage<Term> rpc(
      String node, String module, String function, List<Term> arguments, Duration timeout) {
    Atom m = Atom.of(module);
    Atom f = Atom.of(function);
    List<Term> copy = List.copyOf(arguments);
    return calling(node, timeout, result -> core.calls().rpc(node, m, f, copy, timeout, result));
  }

  /**
   * Measures the round trip to a connected node with the message of {@code net_adm:ping}, but does
   * not connect to the node. Fails like {@link #call(String, String, Term, Duration)}.
   */
  public CompletionStage<Duration> ping(String node, Duration timeout) {
    // A ping has its own sender, and needs no order.
    CompletableFuture<Duration> result = new OffloadedFuture<>(callbackExecutor);
    checkTimeout(timeout);
    if (!core.context().run(() -> core.calls().ping(node, timeout, result))) {
      result.completeExceptionally(new NodeDownException(node));
    }
    return result;
  }

  // --- functions

  /**
   * Lets other nodes call {@code module:function} with {@code arity} arguments, through {@code
   * rpc}, {@code erpc} and similar modules. Replaces an earlier registration.
   *
   * @param body called on the event loop, so it must not block
   */
  public void registerFunction(String module, String function, int arity, TermFunction body) {
    core.functions().register(module, function, arity, FunctionTable.async(body));
  }

  /** Registers a function for all numbers of arguments that have no registration of their own. */
  public void registerFunction(String module, String function, TermFunction body) {
    registerFunction(module, function, FunctionTable.ANY_ARITY, body);
  }

  /**
   * Registers a function that returns its result asynchronously. It is called on the event loop.
   */
  public void registerAsyncFunction(
      String module, String function, int arity, AsyncTermFunction body) {
    core.functions().register(module, function, arity, body);
  }

  /** Removes a function. Later calls fail with {@code undef}. */
  public void unregisterFunction(String module, String function, int arity) {
    core.functions().unregister(module, function, arity);
  }

  private <T> CompletionStage<T> calling(
      String node, Duration timeout, Consumer<CompletableFuture<T>> call) {
    checkTimeout(timeout);
    CompletableFuture<T> result = new OffloadedFuture<>(callbackExecutor);
    if (!core.call(node, timeout, result, () -> call.accept(result))) {
      result.completeExceptionally(new NodeDownException(node));
    }
    return result;
  }

  private static void checkTimeout(Duration timeout) {
    if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(LONGEST_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "a timeout is more than zero and at most " + LONGEST_TIMEOUT + ", got " + timeout);
    }
  }
}

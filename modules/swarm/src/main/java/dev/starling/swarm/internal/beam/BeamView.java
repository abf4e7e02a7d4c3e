package dev.starling.swarm.internal.beam;

import dev.starling.core.api.BeamAddress;
import dev.starling.core.api.BeamPid;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.Value;
import dev.starling.erldist.callback.OffloadedFuture;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.ProcessGroups;
import dev.starling.erldist.node.ProcessHandler;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.Beam;
import dev.starling.swarm.BeamServer;
import dev.starling.swarm.Presence;
import dev.starling.swarm.PubSub;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.beam.Receivers.Receiver;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.events.ListenerExecutor;
import dev.starling.swarm.internal.wire.OpaqueTerms;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/** Implements {@link Beam} on an Erlang node. */
public final class BeamView implements Beam {
  private static final String DEFAULT_SCOPE = "pg";

  private final ErlNode node;
  private final Function<String, CompletionStage<Void>> connect;
  private final Runnable connectToAll;
  private final Runnable connectToBeams;
  private final ListenerExecutor executor;
  private final Receivers receivers;
  private final EventHub events;
  private final Addresses addresses;
  private final Map<String, PubSub> pubSubs = new ConcurrentHashMap<>();

  /**
   * @param connect connects to a node; the stage completes on the event loop
   * @param connectToAll connects to all members, since only connected nodes learn of the processes
   *     that join a group here
   * @param connectToBeams connects to all BEAM nodes, since only connected nodes report the members
   *     of their groups
   * @param executor runs functions that depend on the results
   */
  public BeamView(
      ErlNode node,
      Function<String, CompletionStage<Void>> connect,
      Runnable connectToAll,
      Runnable connectToBeams,
      ListenerExecutor executor,
      Receivers receivers,
      EventHub events) {
    this.node = node;
    this.connect = connect;
    this.connectToAll = connectToAll;
    this.executor = executor;
    this.connectToBeams = connectToBeams;
    this.receivers = receivers;
    this.events = events;
    this.addresses = new Addresses(node, connect, executor::executeInternal);
  }

  @Override
  public CompletionStage<Value> call(String to, String server, Value request, Duration timeout) {
    Term term = ValueCodec.toMessage(request);
    return result(
        server + " on " + to,
        OffloadedFuture.of(
                connect.apply(to).thenCompose(done -> node.call(server, to, term, timeout)),
                executor::executeInternal)
            .thenApply(ValueCodec::fromMessage));
  }

  @Override
  public CompletionStage<Void> cast(String to, String server, Value request) {
    Term term = ValueCodec.toMessage(request);
    return result(
        server + " on " + to, connect.apply(to).thenAccept(done -> node.cast(server, to, term)));
  }

  @Override
  public CompletionStage<Void> send(String to, String process, Value message) {
    Term term = ValueCodec.toMessage(message);
    return result(
        process + " on " + to, connect.apply(to).thenAccept(done -> node.send(process, to, term)));
  }

  @Override
  public CompletionStage<Value> call(BeamAddress server, Value request, Duration timeout) {
    Term term = ValueCodec.toMessage(request);
    return result(
        Addresses.describe(server),
        OffloadedFuture.of(
                addresses
                    .inOrder(server, timeout, pid -> node.call(pid, term, timeout))
                    .thenCompose(answer -> answer),
                executor::executeInternal)
            .thenApply(ValueCodec::fromMessage));
  }

  @Override
  public CompletionStage<Void> cast(BeamAddress server, Value request) {
    return send(server, Value.tuple(Value.atom("$gen_cast"), request));
  }

  @Override
  public CompletionStage<Void> send(BeamAddress process, Value message) {
    Term term = ValueCodec.toMessage(message);
    return result(
        Addresses.describe(process),
        addresses
            .inOrder(process, Addresses.LOOKUP_TIMEOUT, pid -> node.send(pid, term))
            .thenAccept(sent -> {}));
  }

  @Override
  public CompletionStage<Optional<BeamPid>> whereis(BeamAddress process) {
    return result(
        Addresses.describe(process),
        addresses
            .find(process, Addresses.LOOKUP_TIMEOUT)
            .thenApply(found -> found.map(OpaqueTerms::fromPid)));
  }

  @Override
  public BeamServer.Running serve(String name, BeamServer server) {
    return new JavaServer(name, server, receivers).start(node);
  }

  @Override
  public Presence presence(String source, String module, String pubSub) {
    return new PhoenixPresence(
        node, connect, executor, source, module, pubSub, receivers.subscriptions);
  }

  private <T> CompletionStage<T> result(String what, CompletionStage<T> stage) {
    return OffloadedFuture.of(
        stage.exceptionally(error -> {
          throw BeamErrors.failure(what, error);
        }),
        executor);
  }

  @Override
  public Subscription monitor(String to, String process, Consumer<? super Value> ended) {
    return watch(to, watcher -> watcher.monitor(process, to), ended);
  }

  @Override
  public Subscription monitor(BeamPid process, Consumer<? super Value> ended) {
    return watch(process.node(), watcher -> watcher.monitor(OpaqueTerms.toPid(process)), ended);
  }

  private Subscription watch(
      String to, Consumer<LocalProcess> start, Consumer<? super Value> ended) {
    AtomicBoolean closed = new AtomicBoolean();
    Subscription open = receivers.subscriptions.add(() -> closed.set(true));
    LocalProcess watcher =
        node.spawn(
            new ProcessHandler() {
              @Override
              public void message(LocalProcess self, Term message) {}

              @Override
              public void down(LocalProcess self, Reference monitor, Term object, Term reason) {
                Runnable call =
                    () -> {
                      if (!closed.get()) {
                        open.close();
                        receivers.guard(() -> ended.accept(ValueCodec.fromMessage(reason)));
                      }
                    };
                var unused = receivers.afterMessagesOf(to).thenRunAsync(call, executor);
                self.exit(Atom.of("normal"));
              }
            });
    var unused = connect.apply(to).whenComplete((done, error) -> start.accept(watcher));
    return () -> {
      open.close();
      watcher.exit(Atom.of("normal"));
    };
  }

  @Override
  public Subscription register(String name, Consumer<? super Value> handler) {
    return register(name, handler, missed -> {});
  }

  @Override
  public Subscription register(
      String name, Consumer<? super Value> handler, Consumer<? super EventsMissed> missed) {
    Receiver receiver = receivers.open(name, handler, missed);
    try {
      LocalProcess process = node.spawn(name, receiver);
      return receivers.subscriptions.add(() -> end(process, receiver));
    } catch (RuntimeException e) {
      receiver.close();
      throw e;
    }
  }

  @Override
  public Subscription join(String group, Consumer<? super Value> handler) {
    return join(group, handler, missed -> {});
  }

  @Override
  public Subscription join(
      String group, Consumer<? super Value> handler, Consumer<? super EventsMissed> missed) {
    Atom name = Atom.of(group);
    connectToAll.run();
    ProcessGroups groups = groups();
    Receiver receiver = receivers.open(group, handler, missed);
    LocalProcess process = node.spawn(receiver);
    groups.join(name, process);
    return receivers.subscriptions.add(() -> {
      groups.leave(name, process);
      end(process, receiver);
    });
  }

  private static void end(LocalProcess process, Receiver receiver) {
    receiver.close();
    process.exit(Atom.of("normal"));
  }

  @Override
  public List<String> members(String group) {
    return groups().members(Atom.of(group)).stream().map(pid -> pid.node().name()).toList();
  }

  @Override
  public int broadcast(String group, Value message) {
    return groups().send(Atom.of(group), ValueCodec.toMessage(message));
  }

  @Override
  public PubSub pubSub(String name) {
    connectToBeams.run();
    return pubSubs.computeIfAbsent(
        name.startsWith("Elixir.") ? name : "Elixir." + name,
        key -> new PhoenixPubSub(node, key, receivers, events, connectToAll));
  }

  /** Ends the handlers, servers and monitors of the program. */
  public void closeSubscriptions() {
    receivers.subscriptions.closeAll();
  }

  private ProcessGroups groups() {
    connectToBeams.run();
    ProcessGroups groups = node.groups(DEFAULT_SCOPE);
    groups.awaitMembers();
    return groups;
  }
}

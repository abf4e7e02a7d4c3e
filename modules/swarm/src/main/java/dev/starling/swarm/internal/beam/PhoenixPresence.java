package dev.starling.swarm.internal.beam;

import dev.starling.core.api.Value;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.callback.OffloadedFuture;
import dev.starling.erldist.internal.LogLimiter;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.ProcessHandler;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.Presence;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.events.ListenerExecutor;
import dev.starling.swarm.internal.events.Subscriptions;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Implements {@link Presence}. Phoenix announces changes only to subscribers on the node that
 * computes them, so each subscription starts a process there that passes them on.
 */
final class PhoenixPresence implements Presence {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY = Duration.ofSeconds(1);

  /**
   * Runs on the Elixir node, and gets its arguments as variables. The relay waits for {@code
   * :start}, so that it is monitored before it can fail, and ends with the process of this node. It
   * also ends with a process of the tracker, whose entries vanish without an announcement.
   */
  private static final String RELAY =
      """
      spawn(fn ->
        watched = Process.monitor(java)

        loop = fn loop ->
          receive do
            :start ->
              Stream.iterate(0, &(&1 + 1))
              |> Stream.map(&:"#{presence}_shard#{&1}")
              |> Enum.take_while(&Process.whereis/1)
              |> Enum.each(&Process.monitor/1)

              :ok = apply(Phoenix.PubSub, :subscribe, [pub_sub, topic])
              send(java, {presence.list(topic), %{}})

            %{event: "presence_diff", payload: %{joins: joins, leaves: leaves}} ->
              send(java, {joins, leaves})

            {:DOWN, ^watched, _, _, _} ->
              exit(:normal)

            {:DOWN, _, _, _tracker, reason} ->
              exit({:tracker_ended, reason})

            _ ->
              :ok
          end

          loop.(loop)
        end

        try do
          loop.(loop)
        rescue
          error -> exit(Exception.message(error))
        end
      end)
      """;

  private final Subscriptions subscriptions;
  private final ErlNode node;
  private final Function<String, CompletionStage<Void>> connect;
  private final ListenerExecutor executor;
  private final String source;
  private final String module;
  private final String pubSub;
  private final LogLimiter failures =
      new LogLimiter(BackgroundLogger.of("dev.starling.messages"), System::nanoTime);

  PhoenixPresence(
      ErlNode node,
      Function<String, CompletionStage<Void>> connect,
      ListenerExecutor executor,
      String source,
      String module,
      String pubSub,
      Subscriptions subscriptions) {
    this.subscriptions = subscriptions;
    this.node = node;
    this.connect = connect;
    this.executor = executor;
    this.source = source;
    this.module = module.startsWith("Elixir.") ? module : "Elixir." + module;
    this.pubSub = pubSub.startsWith("Elixir.") ? pubSub : "Elixir." + pubSub;
  }

  @Override
  public CompletionStage<Map<String, List<Value>>> list(String topic) {
    return OffloadedFuture.of(
        rpc(module, "list", BinaryTerm.utf8(topic))
            .thenApply(all -> Presences.byKey(Presences.parse(ValueCodec.fromMessage(all))))
            .exceptionally(error -> {
              throw BeamErrors.failure(module + " on " + source, error);
            }),
        executor);
  }

  private CompletionStage<Term> rpc(String target, String function, Term... arguments) {
    return OffloadedFuture.of(
        connect
            .apply(source)
            .thenCompose(done -> node.rpc(source, target, function, List.of(arguments), TIMEOUT)),
        executor::executeInternal);
  }

  @Override
  public Subscription subscribe(String topic, Consumer<? super Change> handler) {
    Presences presences = new Presences(executor, handler, failures);
    Follower follower = new Follower(topic, presences);
    LocalProcess process = node.spawn(follower);
    Subscription subscription =
        () -> {
          presences.close();
          process.exit(Atom.of("normal"));
        };
    try {
      follower.startRelay(process);
    } catch (RuntimeException e) {
      subscription.close();
      throw e;
    }
    return subscriptions.add(subscription);
  }

  /** Receives the changes of a topic, and replaces a relay that has ended. */
  private final class Follower implements ProcessHandler {
    private final String topic;
    private final Presences presences;

    Follower(String topic, Presences presences) {
      this.topic = topic;
      this.presences = presences;
    }

    void startRelay(LocalProcess self) {
      if (!self.isAlive()) {
        return;
      }
      Term variables =
          ListTerm.of(
              TupleTerm.of(Atom.of("java"), self.pid()),
              TupleTerm.of(Atom.of("presence"), Atom.of(module)),
              TupleTerm.of(Atom.of("pub_sub"), Atom.of(pubSub)),
              TupleTerm.of(Atom.of("topic"), BinaryTerm.utf8(topic)));
      var unused =
          rpc("Elixir.Code", "eval_string", BinaryTerm.utf8(RELAY), variables)
              .whenComplete((result, error) -> {
                if (result instanceof TupleTerm pair && pair.get(0) instanceof Pid relay) {
                  self.monitor(relay);
                  self.send(relay, Atom.of("start"));
                } else {
                  retry(self, error);
                }
              });
    }

    @Override
    public void messageFrom(String from, LocalProcess self, Term message) {
      if (from.equals(source)) {
        message(self, message);
      }
    }

    @Override
    public void message(LocalProcess self, Term message) {
      try {
        List<Value> change = ValueCodec.fromMessage(message).asList(Value.class);
        presences.change(Presences.parse(change.get(0)), Presences.parse(change.get(1)));
      } catch (RuntimeException e) {
        failures.logFailure("a change of " + module + " cannot be read", e);
      }
    }

    @Override
    public void down(LocalProcess self, Reference monitor, Term object, Term reason) {
      presences.clear();
      retry(self, new SwarmException(reason.toString()));
    }

    private void retry(LocalProcess self, Throwable error) {
      if (self.isAlive()) {
        SwarmException failure =
            BeamErrors.failure("cannot follow " + module + " on " + source, error);
        failures.logFailure(failure.getMessage() + "; trying again", failure);
        var unused =
            node.eventLoop()
                .schedule(() -> startRelay(self), RETRY.toMillis(), TimeUnit.MILLISECONDS);
      }
    }
  }
}

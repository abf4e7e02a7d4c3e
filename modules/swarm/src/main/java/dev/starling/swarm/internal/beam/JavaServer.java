package dev.starling.swarm.internal.beam;

import dev.starling.core.api.BeamPid;
import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.erldist.internal.LogLimiter;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.From;
import dev.starling.erldist.node.GenServer;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.BeamServer;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.beam.Receivers.Receiver;
import dev.starling.swarm.internal.security.Permissions;
import dev.starling.swarm.internal.wire.OpaqueTerms;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** The process of a {@link BeamServer}. Passes its messages on in order, off the event loop. */
final class JavaServer implements GenServer {
  private static final Atom GEN_CALL = Atom.of("$gen_call");

  private final String name;
  private final BeamServer server;
  private final Permissions permissions;
  private final Receivers receivers;
  private final Receiver receiver;
  private final LogLimiter failures;

  /** The node of the message that the event loop is handling. */
  private String sender = "";

  JavaServer(String name, BeamServer server, Receivers receivers) {
    this.name = name;
    this.server = server;
    this.permissions = receivers.permissions();
    this.receivers = receivers;
    this.receiver = receivers.open(name, server::handleInfo, server::missed);
    this.failures = receivers.failures();
  }

  BeamServer.Running start(ErlNode node) {
    LocalProcess process = node.spawn(this);
    Subscription open =
        receivers.subscriptions.add(() -> {
          receiver.close();
          process.unregister(name);
          process.exit(Atom.of("normal"));
        });
    BeamServer.Running running =
        new BeamServer.Running() {
          @Override
          public BeamPid pid() {
            return OpaqueTerms.fromPid(process.pid());
          }

          @Override
          public void close() {
            open.close();
          }
        };
    try {
      process.register(name);
    } catch (RuntimeException e) {
      running.close();
      throw e;
    }
    return running;
  }

  @Override
  public void messageFrom(String node, LocalProcess self, Term message) {
    sender = node;
    boolean isCall =
        message instanceof TupleTerm tuple && tuple.arity() == 3 && tuple.get(0).equals(GEN_CALL);
    if (isCall || permissions.refusal(node, Right.SEND) == null) {
      GenServer.super.messageFrom(node, self, message);
    }
  }

  @Override
  public void handleCall(LocalProcess self, From from, Term request) {
    String refusal = permissions.refusal(from.node(), Right.CALL);
    if (refusal != null) {
      from.reply(BeamErrors.errorReply(refusal));
      return;
    }
    Consumer<Throwable> failed =
        error -> {
          Throwable cause = error instanceof CompletionException ? error.getCause() : error;
          log(error);
          from.reply(BeamErrors.errorReply(String.valueOf(cause)));
        };
    enqueue(
        request,
        value ->
            server
                .handleCall(OpaqueTerms.fromPid(from.pid()), value)
                .thenAccept(reply -> from.reply(ValueCodec.toMessage(reply)))
                .exceptionally(error -> {
                  failed.accept(error);
                  return null;
                }),
        failed);
  }

  @Override
  public void handleCast(LocalProcess self, Term request) {
    enqueue(request, server::handleCast, this::log);
  }

  @Override
  public void handleInfo(LocalProcess self, Term message) {
    enqueue(message, server::handleInfo, this::log);
  }

  @Override
  public void exitSignal(LocalProcess self, Pid from, Term reason) {
    receivers.logSignal("the server " + name, from, reason, "ends");
    GenServer.super.exitSignal(self, from, reason);
  }

  @Override
  public void terminated(LocalProcess self, Term reason) {
    Receivers.logIfKilled("the server " + name, reason);
    receiver.afterwards(() -> {
      run(reason, server::terminated, this::log);
      receiver.close();
    });
  }

  private void enqueue(Term message, Consumer<Value> handler, Consumer<Throwable> failed) {
    if (!receiver.offer(sender, message, () -> run(message, handler, failed))) {
      failed.accept(new RejectedExecutionException("too many messages wait for " + name));
    }
  }

  private void run(Term message, Consumer<Value> handler, Consumer<Throwable> failed) {
    try {
      handler.accept(ValueCodec.fromMessage(message));
    } catch (Throwable t) {
      failed.accept(t);
    }
  }

  private void log(Throwable error) {
    failures.logFailure("the server " + name + " has not handled a message", error);
  }
}

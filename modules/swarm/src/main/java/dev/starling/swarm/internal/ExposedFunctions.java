package dev.starling.swarm.internal;

import dev.starling.core.api.Right;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.ErlangException;
import dev.starling.erldist.node.ErrorClass;
import dev.starling.erldist.node.RemoteCall;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.RemoteFunction;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.events.Subscriptions;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.security.Permissions;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** The functions of the program that other nodes can call. */
final class ExposedFunctions {
  final Subscriptions subscriptions = new Subscriptions();
  private final ErlNode node;
  private final Permissions permissions;
  private final Executor executor;
  private final Set<String> names = ConcurrentHashMap.newKeySet();

  /**
   * @param executor runs the functions
   */
  ExposedFunctions(ErlNode node, Permissions permissions, Executor executor) {
    this.node = node;
    this.permissions = permissions;
    this.executor = executor;
  }

  Subscription expose(String module, String function, RemoteFunction implementation) {
    String name = module + ":" + function;
    if (module.equals(BeamServers.STARLING) || !names.add(name)) {
      throw new IllegalStateException(name + " is taken");
    }
    try {
      node.registerAsyncFunction(
          module, function, ErlNode.ANY_ARITY, call -> call(module, call, implementation));
    } catch (RuntimeException e) {
      names.remove(name);
      throw e;
    }
    AtomicBoolean ended = new AtomicBoolean();
    return subscriptions.add(
        () -> {
          if (ended.compareAndSet(false, true)) {
            node.unregisterFunction(module, function, ErlNode.ANY_ARITY);
            names.remove(name);
          }
        });
  }

  private CompletionStage<Term> call(
      String module, RemoteCall call, RemoteFunction implementation) {
    String refusal =
        module.equals(HostedNode.SERVER_MODULE)
            ? permissions.silentRefusal(call.node(), Right.CALL)
            : permissions.refusal(call.node(), Right.CALL);
    if (refusal != null) {
      throw new ErlangException(ErrorClass.ERROR, BinaryTerm.utf8(refusal));
    }
    return CompletableFuture.supplyAsync(
            () -> implementation.call(call.node(), ValueCodec.fromTerms(call.arguments())),
            executor)
        .thenCompose(answer -> answer)
        .thenApply(ValueCodec::toMessage);
  }
}

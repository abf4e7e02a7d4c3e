package dev.starling.swarm.internal;

import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.ErlangException;
import dev.starling.erldist.node.ErrorClass;
import dev.starling.erldist.node.RemoteCall;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.RemoteFunction;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.events.Subscriptions;
import dev.starling.swarm.internal.events.Unfinished;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.security.Permissions;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The functions of the program that other nodes can call. */
final class ExposedFunctions {
  final Subscriptions subscriptions = new Subscriptions();
  private final ErlNode node;
  private final Permissions permissions;
  private final Executor executor;
  private final Set<String> names = ConcurrentHashMap.newKeySet();

  /**
   * The calls without an answer. Weak, since the program may drop a stage without completing it.
   */
  private final Set<Call> running =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private static final class Call {
    /** Null unless it is in the function. */
    volatile @Nullable Thread thread;

    CompletionStage<Value> run(RemoteCall request, RemoteFunction implementation) {
      thread = Thread.currentThread();
      try {
        return implementation.call(request.node(), ValueCodec.fromTerms(request.arguments()));
      } finally {
        thread = null;
      }
    }
  }

  /**
   * @param executor runs the functions
   */
  ExposedFunctions(ErlNode node, Permissions permissions, Executor executor) {
    this.node = node;
    this.permissions = permissions;
    this.executor = executor;
    declineProcessInfo();
  }

  /** The dashboards of others ask every node. That is no mistake if it has no HTTP interface. */
  private void declineProcessInfo() {
    node.registerFunction(
        HostedNode.SERVER_MODULE,
        HostedNode.PROCESS_INFO,
        call -> {
          throw new ErlangException(ErrorClass.ERROR, Atom.of("undef"));
        });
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
    return subscriptions.add(() -> {
      if (ended.compareAndSet(false, true)) {
        if (module.equals(HostedNode.SERVER_MODULE) && function.equals(HostedNode.PROCESS_INFO)) {
          declineProcessInfo();
        } else {
          node.unregisterFunction(module, function, ErlNode.ANY_ARITY);
        }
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
    Call started = new Call();
    running.add(started);
    CompletableFuture<Term> reply = new CompletableFuture<>();
    var unused =
        CompletableFuture.supplyAsync(() -> started.run(call, implementation), executor)
            .thenCompose(answer -> answer)
            .thenApply(ValueCodec::toMessage)
            .whenComplete((result, failure) -> {
              if (failure == null) {
                reply.complete(result);
              } else {
                reply.completeExceptionally(failure);
              }
              running.remove(started); // Only now, with the reply on its way.
            });
    return reply;
  }

  /** Returns the calls that have begun until now. */
  Unfinished unfinished() {
    List<Call> begun = new ArrayList<>(running);
    return () ->
        begun.stream()
            .anyMatch(call -> running.contains(call) && !Unfinished.awaitsStop(call.thread));
  }
}

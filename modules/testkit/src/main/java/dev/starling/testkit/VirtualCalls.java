package dev.starling.testkit;

import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.core.grant.Grants;
import dev.starling.erldist.callback.OffloadedFuture;
import dev.starling.swarm.RemoteFunction;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.SwarmException;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The functions that a simulated process exposes, its calls, and its requests to connect. */
final class VirtualCalls {
  /** The same as in production. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(14);

  private final SimulatedProcess process;
  private final EventHubs hubs;
  private final VirtualWaits waits;
  private final Map<String, RemoteFunction> functions = new HashMap<>();
  private final List<Pending> connects = new ArrayList<>();
  private final List<Pending> calls = new ArrayList<>();

  /** A request to a node that has no result yet. */
  private record Pending(String node, CompletableFuture<?> result) {
    void fail(String why) {
      result.completeExceptionally(new SwarmException(why));
    }
  }

  VirtualCalls(SimulatedProcess process, EventHubs hubs, VirtualWaits waits) {
    this.waits = waits;
    this.process = process;
    this.hubs = hubs;
  }

  Subscription expose(String module, String function, RemoteFunction implementation) {
    String name = module + ":" + function;
    if (module.equals("starling") || functions.putIfAbsent(name, implementation) != null) {
      throw new IllegalStateException(name + " is already registered");
    }
    return () -> functions.remove(name, implementation);
  }

  CompletableFuture<Void> connect(String node, boolean asBase) {
    CompletableFuture<Void> connected = new OffloadedFuture<>(waits);
    if (node.equals(process.node())) {
      connected.completeExceptionally(
          new SwarmException("connect: " + node + " is this node itself"));
      return connected;
    }
    add(connects, node, connected, CONNECT_TIMEOUT);
    process.input(
        CoreInput.of(CoreInput.Kind.SIGHTED, node),
        (core, now) -> {
          core.view().pin(node);
          if (!process.connectedTo().contains(node)) {
            core.connector().handleRequested(now, node);
          }
          if (asBase) {
            core.connector().keepAsBase(now, node);
          }
        });
    return connected;
  }

  CompletionStage<Value> call(
      String node, String function, List<Value> arguments, Duration timeout) {
    CompletableFuture<Value> result = new OffloadedFuture<>(waits);
    if (node.equals(process.node())) {
      add(calls, node, result, timeout);
      process.input(
          CoreInput.of(CoreInput.Kind.CALL, node),
          (core, now) -> run(node, function, arguments, (value, why) -> end(result, value, why)));
      return result;
    }
    if (process.core().peers().ownGrants() != null) {
      result.completeExceptionally(new SwarmException(Grants.NO_CALLS));
      return result;
    }
    return connect(node, false)
        .thenCompose(connected -> {
          add(calls, node, result, timeout);
          process.sendCall(node, callee -> receive(callee, function, arguments, result));
          return result;
        });
  }

  /** Runs a call at the called process, and sends the result back. */
  private void receive(
      SimulatedProcess callee,
      String function,
      List<Value> arguments,
      CompletableFuture<Value> result) {
    hubs.callsOf(callee)
        .run(
            process.node(),
            function,
            arguments,
            (value, why) -> callee.sendCall(process.node(), caller -> end(result, value, why)));
  }

  /** Calls a function of this process after the current input, since it may cause inputs itself. */
  private void run(
      String caller,
      String name,
      List<Value> arguments,
      BiConsumer<@Nullable Value, @Nullable Throwable> answer) {
    hubs.afterInput(
        process,
        () -> {
          if (!process.config().rights().allows(caller, Right.CALL)) {
            answer.accept(
                null,
                new SwarmException(
                    "not allowed: " + caller + " has no right to call on this node"));
            return;
          }
          RemoteFunction function = functions.get(name);
          CompletionStage<Value> result;
          try {
            result =
                function == null
                    ? CompletableFuture.failedFuture(new SwarmException("undef"))
                    : function.call(caller, arguments);
          } catch (RuntimeException e) {
            result = CompletableFuture.failedFuture(e);
          }
          var unused = result.whenComplete(answer);
        });
  }

  private void end(
      CompletableFuture<Value> result, @Nullable Value value, @Nullable Throwable why) {
    hubs.afterInput(
        process,
        () -> {
          if (why != null) {
            result.completeExceptionally(new SwarmException(why.toString(), why));
          } else {
            result.complete(value == null ? Value.NULL : value);
          }
        });
  }

  private void add(List<Pending> list, String node, CompletableFuture<?> result, Duration timeout) {
    Pending request = new Pending(node, result);
    if (process.isDead()) {
      request.fail(process.node() + " has ended");
      return;
    }
    list.add(request);
    process
        .world()
        .eventQueue()
        .after(
            timeout.toNanos(),
            () -> {
              list.remove(request);
              request.fail(node + ": no result within " + timeout);
            });
  }

  /** Completes what waited for a connection, and fails calls whose connection has ended. */
  void checkConnections() {
    for (Pending request : List.copyOf(connects)) {
      if (process.connectedTo().contains(request.node())) {
        connects.remove(request);
        request.result().complete(null);
      }
    }
    for (Pending call : List.copyOf(calls)) {
      if (!process.connectedTo().contains(call.node()) && !call.node().equals(process.node())) {
        calls.remove(call);
        call.fail("the connection to " + call.node() + " has ended");
      }
    }
  }

  /** Fails everything that waits, because the process has ended. */
  void end() {
    connects.forEach(request -> request.fail(process.node() + " has ended"));
    calls.forEach(request -> request.fail(process.node() + " has ended"));
  }
}

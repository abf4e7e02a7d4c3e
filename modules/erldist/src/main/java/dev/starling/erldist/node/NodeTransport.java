package dev.starling.erldist.node;

import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.endpoint.DistEndpoint;
import dev.starling.erldist.endpoint.DistEndpointBuilder;
import dev.starling.erldist.epmd.EpmdService;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Starts and closes the network part of a node: its port, its connections and its EPMD
 * registration.
 */
final class NodeTransport {
  private static final System.Logger LOGGER = BackgroundLogger.of(ErlNode.class.getName());
  private static final long CLOSE_TIMEOUT_MILLIS = 5_000;
  private static final long UNREGISTER_TIMEOUT_MILLIS = 2_000;

  private final ErlNodeBuilder options;
  private final NodeLoop loop;
  private final NodeCore core;
  private final AtomicBoolean started = new AtomicBoolean();
  private final AtomicBoolean closing = new AtomicBoolean();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private volatile @Nullable InetAddress listenAddress;
  private volatile @Nullable DistEndpoint endpoint;
  private volatile @Nullable EpmdService epmd;

  NodeTransport(ErlNodeBuilder options, NodeLoop loop, NodeCore core) {
    this.options = options;
    this.loop = loop;
    this.core = core;
  }

  EventLoop eventLoop() {
    return loop.eventLoop();
  }

  CompletionStage<Void> start() {
    if (!started.compareAndSet(false, true)) {
      throw new IllegalStateException("the node was already started");
    }
    // A thread that the common pool starts for this could hold the class loader of the caller.
    return CompletableFuture.supplyAsync(
            this::address, task -> new Thread(task, "erl-start").start())
        .thenComposeAsync(this::listen, loop.eventLoop())
        .thenComposeAsync(this::register, loop.eventLoop())
        .whenComplete((done, failure) -> {
          if (failure != null) {
            close();
          }
        });
  }

  /**
   * Chooses the listen address. Not for the event loop, because reading the network interfaces may
   * block.
   */
  private InetAddress address() {
    try {
      InetAddress address =
          options.listenAddress != null
              ? options.listenAddress
              : ListenAddress.of(options.name, core.listens());
      listenAddress = address;
      return address;
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private CompletionStage<DistEndpoint> listen(InetAddress address) {
    EpmdService service = options.epmdService(loop.eventLoop(), address);
    epmd = service;
    DistEndpointBuilder builder =
        DistEndpoint.builder(
                options.name, options.cookies.get().get(0), service, loop.eventLoop(), core)
            .cookies(options.cookies);
    options.connections.accept(builder);
    DistEndpoint built =
        builder
            .hidden(options.hidden)
            .creation(options.creation)
            .listenAddress(new InetSocketAddress(address, options.distPort))
            .build();
    endpoint = built;
    return built.start();
  }

  private CompletionStage<Void> register(DistEndpoint listening) {
    EpmdService service = epmd;
    if (closing.get() || service == null) {
      return CompletableFuture.failedStage(new IllegalStateException("the node was closed"));
    }
    return !core.listens()
        ? CompletableFuture.completedStage(null)
        : service.register(options.name.alive(), listening.port(), options.hidden);
  }

  int port() {
    DistEndpoint listening = endpoint;
    if (listening == null) {
      throw new IllegalStateException("the node does not listen yet");
    }
    return listening.port();
  }

  InetAddress listenAddress() {
    InetAddress address = listenAddress;
    if (address == null) {
      throw new IllegalStateException("the node does not listen yet");
    }
    return address;
  }

  void suggestAddress(String node, InetAddress address) {
    EpmdService service = epmd;
    if (service != null) {
      service.suggestAddress(node, address);
    }
  }

  CompletionStage<Connection> connect(String node) {
    return dial(node, DistEndpoint::connect);
  }

  CompletionStage<Connection> connectAt(String address) {
    return dial(address, DistEndpoint::connectAt);
  }

  CompletionStage<Connection> reconnect(String node, Duration quiet) {
    return dial(node, (listening, name) -> listening.reconnect(name, quiet));
  }

  CompletionStage<Connection> probe(String node) {
    return dial(node, DistEndpoint::probe);
  }

  private CompletionStage<Connection> dial(
      String node, BiFunction<DistEndpoint, String, CompletionStage<Connection>> dial) {
    DistEndpoint listening = endpoint;
    if (listening == null || closing.get()) {
      String why = listening == null ? "this node is not started" : "this node is closed";
      return CompletableFuture.failedStage(new ConnectException(node, ConnectFailure.LOCAL, why));
    }
    return dial.apply(listening, node);
  }

  CompletionStage<Boolean> disconnect(String node) {
    DistEndpoint listening = endpoint;
    return listening == null || closing.get()
        ? CompletableFuture.completedStage(false)
        : listening.disconnect(node);
  }

  @Nullable Connection connection(String node) {
    DistEndpoint listening = endpoint;
    return listening == null ? null : listening.connection(node);
  }

  /**
   * Unregisters the node first, so that other nodes do not find it while it closes. Waits for that
   * for at most {@link #UNREGISTER_TIMEOUT_MILLIS}.
   */
  void close() {
    if (closing.compareAndSet(false, true)) {
      unregister().whenCompleteAsync((done, failure) -> closeOnLoop(), loop.eventLoop());
    }
    if (!loop.eventLoop().inEventLoop()) {
      awaitClosed();
    }
  }

  private CompletionStage<Void> unregister() {
    EpmdService service = epmd;
    if (service == null) {
      return CompletableFuture.completedStage(null);
    }
    CompletableFuture<Void> unregistered = service.close().toCompletableFuture();
    // CompletableFuture.orTimeout would start a thread that never ends.
    var unused =
        loop.eventLoop()
            .schedule(
                () -> unregistered.cancel(false), UNREGISTER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    return unregistered;
  }

  private void closeOnLoop() {
    try {
      DistEndpoint listening = endpoint;
      if (listening != null) {
        listening.close();
      }
      core.shutDown();
    } finally {
      closed.complete(null);
      loop.end();
    }
  }

  private void awaitClosed() {
    try {
      closed.get(CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException e) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          options.name + " is not closed after " + CLOSE_TIMEOUT_MILLIS + " ms");
    } catch (ExecutionException e) {
      throw new AssertionError("never completed exceptionally", e);
    }
  }
}

package dev.starling.server;

import dev.starling.server.http.ApiServer;
import dev.starling.server.http.endpoint.NodeHandle;
import dev.starling.server.http.transport.HttpSocket;
import dev.starling.swarm.Handover;
import dev.starling.swarm.Swarm;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Serves the HTTP API, the dashboard and the metrics of a node. {@code docs/reference/http.md}
 * describes the API.
 *
 * <pre>{@code
 * try (Swarm swarm = Swarm.builder().name("app@10.0.0.5").start();
 *     SwarmServer server = SwarmServer.builder(swarm).http("127.0.0.1:4040").start()) {
 *   System.out.println("dashboard: " + server.url());
 * }
 * }</pre>
 *
 * <p>The server runs on its own daemon threads. All methods are thread-safe.
 */
public final class SwarmServer implements AutoCloseable {
  private final Swarm swarm;
  private final boolean ownsNode;
  private final NodeHandle handle;
  private final ApiServer http;

  private SwarmServer(Swarm swarm, boolean ownsNode, NodeHandle handle, ApiServer http) {
    this.swarm = swarm;
    this.ownsNode = ownsNode;
    this.handle = handle;
    this.http = http;
  }

  /** Returns a builder of a server for a running node. Close the server before the node. */
  public static SwarmServerBuilder builder(Swarm swarm) {
    return new SwarmServerBuilder(() -> swarm, false);
  }

  /**
   * Returns a builder of a server that also starts and closes the node:
   *
   * <pre>{@code
   * SwarmServer server = SwarmServer.builder(Swarm.builder().name("app@10.0.0.5")::start).start();
   * }</pre>
   *
   * <p>The node joins its swarm only if the HTTP port is free. While the node starts and leaves,
   * the server already answers health checks.
   *
   * @param node starts the node; called once, by {@link SwarmServerBuilder#start}
   */
  public static SwarmServerBuilder builder(Supplier<? extends Swarm> node) {
    return new SwarmServerBuilder(node, true);
  }

  /** Starts the server and the node in parallel, since both take about equally long. */
  static SwarmServer start(
      Supplier<? extends Swarm> node,
      boolean ownsNode,
      HttpSocket socket,
      ApiServer.Settings settings,
      NodeHandle handle) {
    // Not in the common pool, where the thread locals of Netty would hold the class loader.
    CompletableFuture<ApiServer> http =
        CompletableFuture.supplyAsync(
            () -> ApiServer.start(socket, settings, handle),
            task -> new Thread(task, "http-start").start());
    Swarm swarm;
    try {
      swarm = ownsNode ? handle.host(node) : node.get();
    } catch (RuntimeException e) {
      http.thenAccept(ApiServer::close).exceptionally(failure -> null).join();
      throw e;
    }
    try {
      handle.started(swarm);
      return new SwarmServer(swarm, ownsNode, handle, http.join());
    } catch (RuntimeException e) {
      handle.leaving();
      http.thenAccept(ApiServer::close).exceptionally(failure -> null).join();
      if (ownsNode) {
        swarm.close();
      }
      throw e;
    }
  }

  /** Returns the node. */
  public Swarm swarm() {
    return swarm;
  }

  /** Returns the port at which the server listens. */
  public int port() {
    return http.port();
  }

  /** Returns the address of the dashboard, such as {@code http://127.0.0.1:4040}. */
  public URI url() {
    return URI.create(http.url());
  }

  /** Returns the number of clients that currently receive events. */
  public int eventStreams() {
    return http.openStreams();
  }

  /**
   * Ends all requests and event streams, and releases the port. Also closes the node if this server
   * started it.
   */
  @Override
  public void close() {
    var unused = leave();
  }

  /**
   * Same as {@link #close}, and returns what the node could not hand over. That is nothing if this
   * server has not started the node, which then keeps running.
   */
  public Handover leave() {
    if (ownsNode) {
      handle.drain();
    }
    handle.leaving();
    try {
      return ownsNode ? swarm.leave() : Handover.COMPLETE;
    } finally {
      http.close();
    }
  }
}

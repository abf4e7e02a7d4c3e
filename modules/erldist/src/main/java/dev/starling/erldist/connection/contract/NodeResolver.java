package dev.starling.erldist.connection.contract;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.endpoint.DistEndpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Finds the socket address of a node, through EPMD or from a table of fixed ports. */
public interface NodeResolver {
  /**
   * Looks up the address of {@code node}. Called on the event loop, so it must not block. The
   * result may complete on any thread, with a resolved address, or exceptionally with a {@link
   * ConnectException} if there is none.
   */
  CompletionStage<InetSocketAddress> resolve(String node);

  /** Like {@link #resolve}, but returns all addresses that are worth a try, at least one. */
  default CompletionStage<List<InetSocketAddress>> resolveAll(String node) {
    return resolve(node).thenApply(List::of);
  }

  /**
   * Like {@link #resolveAll}, for {@link DistEndpoint#connectAt}. By default, only IP addresses are
   * understood.
   */
  default CompletionStage<List<InetSocketAddress>> resolveHost(String host, int port) {
    InetAddress literal = Addresses.literal(host);
    return CompletableFuture.completedStage(
        List.of(
            literal == null
                ? InetSocketAddress.createUnresolved(host, port)
                : new InetSocketAddress(literal, port)));
  }

  /**
   * Returns an address that is worth trying before a lookup, or null. If the node does not answer
   * there, that proves nothing, and {@link #resolve} follows. Called on the event loop.
   */
  default @Nullable InetSocketAddress guess(String node) {
    return null;
  }

  /**
   * Returns the address that the last lookup of a node has found, or null. It is tried first after
   * the node has stopped answering, which saves a lookup when the link returns. Called on the event
   * loop.
   */
  default @Nullable InetSocketAddress lastKnown(String node) {
    return null;
  }

  /** A connection to a node was established, by either side. Called on the event loop. */
  default void handleConnected(String node) {}
}

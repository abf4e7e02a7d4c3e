package dev.starling.erldist.connection;

import java.net.InetSocketAddress;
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

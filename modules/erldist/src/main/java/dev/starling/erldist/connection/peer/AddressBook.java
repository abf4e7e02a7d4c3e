package dev.starling.erldist.connection.peer;

import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.internal.HostPort;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the socket addresses of a destination, and remembers which of them has worked. A
 * destination is a node name, or {@code host:port}. Used on the event loop.
 */
final class AddressBook {
  static final int MAX_ADDRESSES = 16;
  private static final int MAX_DESTINATIONS = 4_096;
  private static final long JUST_LOST_NANOS = 1_000_000_000;

  /** Where a node was found, and whether the last try there has had no answer so far. */
  private record Success(InetSocketAddress address, String node, boolean isSilent) {}

  private final NodeResolver resolver;
  private final Map<String, Success> worked = new BoundedMap<>(MAX_DESTINATIONS, true);
  private final Map<String, Long> lostNanos = new BoundedMap<>(MAX_DESTINATIONS, true);

  AddressBook(NodeResolver resolver) {
    this.resolver = resolver;
  }

  /**
   * Returns the addresses, the one that has last worked first. May complete on any thread.
   *
   * @param takesAnyNode whether that one comes last instead while it is silent
   */
  CompletionStage<List<InetSocketAddress>> lookUp(String destination, boolean takesAnyNode) {
    Success last = worked.get(destination);
    int rank = takesAnyNode && last != null && last.isSilent() ? 1 : -1;
    Comparator<InetSocketAddress> order =
        Comparator.comparingInt(each -> last != null && each.equals(last.address()) ? rank : 0);
    try {
      return resolve(destination)
          .thenApply(all -> all.stream().sorted(order).limit(MAX_ADDRESSES).toList());
    } catch (Throwable e) {
      return CompletableFuture.failedStage(e);
    }
  }

  /** Returns the addresses in turn: those after the one that has last worked come first. */
  CompletionStage<List<InetSocketAddress>> lookUpOthers(String destination) {
    Success last = worked.get(destination);
    try {
      return resolve(destination)
          .thenApply(all -> {
            List<InetSocketAddress> turns = new ArrayList<>(all);
            Collections.rotate(turns, last == null ? 0 : -1 - all.indexOf(last.address()));
            return turns.stream().limit(MAX_ADDRESSES).toList();
          });
    } catch (Throwable e) {
      return CompletableFuture.failedStage(e);
    }
  }

  private CompletionStage<List<InetSocketAddress>> resolve(String destination) {
    if (!HostPort.isAddress(destination)) {
      return resolver.resolveAll(destination);
    }
    HostPort address = HostPort.parse(destination);
    Success last = worked.get(destination);
    CompletionStage<List<InetSocketAddress>> found =
        resolver.resolveHost(address.host(), address.port());
    return last == null ? found : found.exceptionally(noNameServer -> List.of(last.address()));
  }

  void handleWorked(String destination, InetSocketAddress address, String node) {
    worked.put(destination, new Success(address, node, false));
  }

  void setSilent(String destination, InetSocketAddress address, boolean isSilent) {
    Success last = worked.get(destination);
    if (last != null && last.address().equals(address)) {
      worked.put(destination, new Success(address, last.node(), isSilent));
    }
  }

  /** Returns the node that was last found at a destination, or null. */
  @Nullable String lastNodeAt(String destination) {
    Success last = worked.get(destination);
    return last == null ? null : last.node();
  }

  boolean hasWorked(String destination, InetSocketAddress address) {
    Success last = worked.get(destination);
    return last != null && last.address().equals(address);
  }

  void handleLost(String node) {
    lostNanos.put(node, System.nanoTime());
  }

  /** Returns whether the connection to a node has ended a moment ago. */
  boolean isJustLost(String node) {
    Long nanos = lostNanos.get(node);
    return nanos != null && System.nanoTime() - nanos < JUST_LOST_NANOS;
  }
}

package dev.starling.erldist.connection;

import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.internal.HostPort;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Looks up the socket addresses of a destination, and remembers which of them has worked. A
 * destination is a node name, or {@code host:port}. Used on the event loop.
 */
final class AddressBook {
  static final int MAX_ADDRESSES = 16;
  private static final int MAX_DESTINATIONS = 4_096;
  private static final long JUST_LOST_NANOS = 1_000_000_000;

  private final NodeResolver resolver;
  private final Map<String, InetSocketAddress> worked = new BoundedMap<>(MAX_DESTINATIONS, true);
  private final Map<String, Long> lostNanos = new BoundedMap<>(MAX_DESTINATIONS, true);

  AddressBook(NodeResolver resolver) {
    this.resolver = resolver;
  }

  /** Returns the addresses, the one that has last worked first. May complete on any thread. */
  CompletionStage<List<InetSocketAddress>> lookUp(String destination) {
    InetSocketAddress last = worked.get(destination);
    Comparator<InetSocketAddress> lastFirst = Comparator.comparing(each -> !each.equals(last));
    try {
      return resolve(destination)
          .thenApply(all -> all.stream().sorted(lastFirst).limit(MAX_ADDRESSES).toList());
    } catch (Throwable e) {
      return CompletableFuture.failedStage(e);
    }
  }

  private CompletionStage<List<InetSocketAddress>> resolve(String destination) {
    if (!HostPort.isAddress(destination)) {
      return resolver.resolveAll(destination);
    }
    HostPort address = HostPort.parse(destination);
    InetSocketAddress last = worked.get(destination);
    CompletionStage<List<InetSocketAddress>> found =
        resolver.resolveHost(address.host(), address.port());
    return last == null ? found : found.exceptionally(noNameServer -> List.of(last));
  }

  void handleWorked(String destination, InetSocketAddress address) {
    worked.put(destination, address);
  }

  boolean hasWorked(String destination, InetSocketAddress address) {
    return address.equals(worked.get(destination));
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

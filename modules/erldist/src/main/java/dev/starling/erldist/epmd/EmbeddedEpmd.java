package dev.starling.erldist.epmd;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.callback.BackgroundLogger;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The EPMD server of this process, for hosts where no other process runs one. The process that
 * listens on 127.0.0.1 holds the name table for all nodes on the host. On the node's own addresses,
 * this process answers from its table. If another process holds the table but does not listen
 * there, for example because its node uses loopback only, this process forwards lookups to it. The
 * holder of the table also answers on the {@link HostLoopbacks}. Must be used on the event loop.
 */
final class EmbeddedEpmd {
  private static final Logger LOG = BackgroundLogger.of(EmbeddedEpmd.class.getName());

  /** How often to look for addresses that are new, or that another process has released. */
  private static final long CLAIM_INTERVAL_MS = 1_000;

  /** One thread for all nodes of the process. It ends soon after the last of them. */
  private static final Executor LISTING =
      new ThreadPoolExecutor(
          0,
          1,
          2 * CLAIM_INTERVAL_MS,
          TimeUnit.MILLISECONDS,
          new LinkedBlockingQueue<>(),
          new DefaultThreadFactory("erl-addresses", true));

  private final EventLoop loop;
  private final int port;
  private final EpmdLimits limits;
  private final EpmdServer forwarder;
  private final Supplier<Collection<InetAddress>> ownAddresses;
  private final HostLoopbacks loopbacks;
  private final Set<InetAddress> claimed = new HashSet<>();

  /** Grows once this process holds the table. Written by the threads that resolve the name. */
  private final Set<InetAddress> addressesOfName = ConcurrentHashMap.newKeySet();

  private @Nullable EpmdServer table;
  private @Nullable Future<?> nextClaim;
  private boolean claiming;
  private boolean closed;

  /**
   * @param ownAddresses returns the addresses on which the node currently accepts connections,
   *     without wildcard addresses
   */
  EmbeddedEpmd(
      EventLoop loop,
      EpmdClient client,
      int port,
      Supplier<Collection<InetAddress>> ownAddresses,
      HostLoopbacks loopbacks,
      EpmdLimits limits) {
    this.loop = loop;
    this.port = port;
    this.limits = limits;
    this.forwarder = new EpmdServer(loop, new ForwardingDirectory(client, loopback()), limits);
    this.ownAddresses = ownAddresses;
    this.loopbacks = loopbacks;
    // The process that holds the table listens there.
    claimed.addAll(List.of(Addresses.LOOPBACK_IPV4, Addresses.LOOPBACK_IPV6));
  }

  /** Returns the address at which nodes on this host register. */
  InetSocketAddress loopback() {
    return new InetSocketAddress(Addresses.LOOPBACK_IPV4, port);
  }

  /** Becomes the EPMD of this host. Completes exceptionally if the port cannot be bound. */
  CompletionStage<Void> becomeHostEpmd() {
    int startOfCreations = ThreadLocalRandom.current().nextInt();
    EpmdRegistry registry = new EpmdRegistry(limits.registrations(), startOfCreations);
    EpmdServer server = new EpmdServer(loop, registry, limits);
    CompletableFuture<Void> result = new CompletableFuture<>();
    server
        .listen(loopback())
        .whenComplete((listening, failure) -> {
          if (failure != null) {
            result.completeExceptionally(failure);
            return;
          }
          if (closed) {
            server.close();
            result.completeExceptionally(new ClosedChannelException());
            return;
          }
          LOG.log(Level.DEBUG, "serving EPMD at {0}", Addresses.text(loopback()));
          table = server;
          // Nodes that use distribution over IPv6 register there. The host may not support
          // IPv6.
          server.listen(new InetSocketAddress(Addresses.LOOPBACK_IPV6, port));
          loopbacks.find(this::handleAddressesOfName);
          result.complete(null);
        });
    return result;
  }

  /** Called on another thread. */
  private void handleAddressesOfName(List<InetAddress> found) {
    addressesOfName.addAll(found);
    try {
      loop.execute(() -> listenOn(found));
    } catch (RejectedExecutionException e) {
      // The node has stopped before the name server answered.
    }
  }

  /**
   * Starts to listen on the node's own addresses, including those that it gets later. Completes
   * when this has been tried for all present addresses.
   */
  CompletionStage<Void> claimOwnAddresses() {
    if (claiming) {
      return CompletableFuture.completedStage(null);
    }
    claiming = true;
    // Not delayed: other nodes may query this EPMD as soon as they know of this node.
    return claim(ownAddresses.get());
  }

  /** Runs on another thread, because listing many addresses takes milliseconds. */
  private void claimRest() {
    var unused =
        CompletableFuture.supplyAsync(ownAddresses, LISTING)
            .handle((own, failure) -> failure == null ? own : List.<InetAddress>of())
            .thenAcceptAsync(this::claim, loop);
  }

  private CompletionStage<Void> claim(Collection<InetAddress> own) {
    if (!closed) {
      nextClaim = loop.schedule(this::claimRest, CLAIM_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }
    // The previous holder of the table may not have released them at the first attempt.
    listenOn(addressesOfName);
    return listenOn(own);
  }

  private CompletionStage<Void> listenOn(Collection<InetAddress> addresses) {
    CompletionStage<Void> tried = CompletableFuture.completedStage(null);
    if (closed) {
      return tried;
    }
    EpmdServer server = table != null ? table : forwarder;
    for (InetAddress address : addresses) {
      if (claimed.add(address)) {
        CompletionStage<Void> listening =
            server
                .listen(new InetSocketAddress(address, port))
                .exceptionally(failure -> {
                  claimed.remove(address);
                  return null;
                });
        tried = tried.thenCombine(listening, (before, now) -> null);
      }
    }
    return tried;
  }

  CompletionStage<Void> close() {
    closed = true;
    if (nextClaim != null) {
      nextClaim.cancel(false);
    }
    return table == null
        ? forwarder.close()
        : forwarder.close().thenCombine(table.close(), (one, other) -> null);
  }
}

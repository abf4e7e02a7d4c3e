package dev.starling.erldist.node;

import dev.starling.erldist.connection.contract.SocketTransport;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of a node.
 *
 * @param own the group to shut down with the node; null if the event loop was provided by the user
 */
record NodeLoop(EventLoop eventLoop, @Nullable MultiThreadIoEventLoopGroup own) {
  private static final long MAX_SHUTDOWN_MILLIS = 1_000;

  static NodeLoop of(@Nullable EventLoop shared, boolean busyPolling) {
    if (shared != null) {
      return new NodeLoop(shared, null);
    }
    MultiThreadIoEventLoopGroup group = SocketTransport.best().newNodeLoop(busyPolling);
    return new NodeLoop(group.next(), group);
  }

  void end() {
    if (own != null) {
      var unused = own.shutdownGracefully(0, MAX_SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS);
    }
  }
}

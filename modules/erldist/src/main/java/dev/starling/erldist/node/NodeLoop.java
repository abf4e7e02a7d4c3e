package dev.starling.erldist.node;

import dev.starling.erldist.connection.contract.SocketTransport;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.util.concurrent.TimeUnit;

/** The event loop of a node, and the group that ends with the node. */
record NodeLoop(EventLoop eventLoop, MultiThreadIoEventLoopGroup group) {
  private static final long MAX_SHUTDOWN_MILLIS = 1_000;

  static NodeLoop of(boolean busyPolling) {
    MultiThreadIoEventLoopGroup group = SocketTransport.best().newNodeLoop(busyPolling);
    return new NodeLoop(group.next(), group);
  }

  void end() {
    var unused = group.shutdownGracefully(0, MAX_SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS);
  }
}

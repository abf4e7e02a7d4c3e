package dev.starling.erldist.connection.loop;

import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.unix.FileDescriptor;

/**
 * Keeps the events of a closed socket from the next one with the same file descriptor.
 *
 * <p>Netty takes a batch of events from epoll, and finds the socket of each by its descriptor. A
 * node closes and opens sockets in the middle of a batch, as when a caller makes room for another.
 * The new socket would get the old one's hang-up, and stop watching for its own. When it later
 * pauses, it watches for nothing, so Netty removes it from epoll, and fails to resume it.
 *
 * <p>No event of a batch can be meant for a socket that is younger than the batch.
 */
final class FreshEvents implements IoHandler {
  private final IoHandler handler;
  private long batch;

  private FreshEvents(IoHandler handler) {
    this.handler = handler;
  }

  static IoHandlerFactory of(IoHandlerFactory handlers) {
    return executor -> new FreshEvents(handlers.newHandler(executor));
  }

  /** Returns the type of Netty's own handler. */
  Class<? extends IoHandler> type() {
    return handler.getClass();
  }

  @Override
  public int run(IoHandlerContext context) {
    batch++;
    return handler.run(context);
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    return handler.register(handle instanceof EpollIoHandle epoll ? new Socket(epoll) : handle);
  }

  @Override
  public void initialize() {
    handler.initialize();
  }

  @Override
  public void prepareToDestroy() {
    handler.prepareToDestroy();
  }

  @Override
  public void destroy() {
    handler.destroy();
  }

  @Override
  public void wakeup() {
    handler.wakeup();
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> type) {
    return handler.isCompatible(type);
  }

  @SuppressWarnings("try") // Netty's interface declares that close() throws Exception.
  private final class Socket implements EpollIoHandle {
    private final EpollIoHandle handle;
    private final long firstBatch = batch + 1;

    Socket(EpollIoHandle handle) {
      this.handle = handle;
    }

    @Override
    public void handle(IoRegistration registration, IoEvent event) {
      if (batch >= firstBatch) {
        handle.handle(registration, event);
      }
    }

    @Override
    public FileDescriptor fd() {
      return handle.fd();
    }

    @Override
    public void registered() {
      handle.registered();
    }

    @Override
    public void unregistered() {
      handle.unregistered();
    }

    @Override
    public void close() throws Exception {
      handle.close();
    }
  }
}

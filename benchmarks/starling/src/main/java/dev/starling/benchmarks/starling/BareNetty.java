package dev.starling.benchmarks.starling;

import static java.util.Objects.requireNonNull;

import dev.starling.benchmarks.workload.Messenger;
import dev.starling.benchmarks.workload.Role;
import dev.starling.benchmarks.workload.Settings;
import dev.starling.erldist.connection.contract.SocketTransport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One event loop of Netty. Messages are collected in a buffer while the socket accepts the previous
 * one.
 */
final class BareNetty implements Messenger {
  private static final int BUFFER_BYTES = 256 * Frame.BYTES;
  private static final byte[] HEADER = new byte[Frame.HEADER_BYTES];

  private final SocketTransport transport = SocketTransport.best();
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(1, transport.handlerFactory());
  private final Object lock = new Object();
  private @Nullable ChannelInitializer<Channel> initializer;
  private int peerPort;
  private volatile @Nullable Channel channel;

  /** The messages that are not yet written; guarded by {@link #lock}, as is {@link #writing}. */
  private ByteBuf waiting = Unpooled.directBuffer(BUFFER_BYTES);

  private boolean writing;

  @Override
  public void start(Settings settings, Consumer<byte[]> inbox) throws InterruptedException {
    peerPort = settings.peerPort();
    initializer =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel opened) {
            channel = opened;
            opened.pipeline().addLast(new Decoder(inbox));
          }
        };
    if (settings.role() == Role.RECEIVER) {
      SocketTransport.server(loop.next())
          .childHandler(initializer)
          .bind(InetAddress.getLoopbackAddress(), settings.port())
          .sync();
    }
  }

  private static final class Decoder extends ByteToMessageDecoder {
    private final Consumer<byte[]> inbox;

    Decoder(Consumer<byte[]> inbox) {
      this.inbox = inbox;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      while (in.readableBytes() >= Frame.BYTES) {
        byte[] message = new byte[Frame.MESSAGE_BYTES];
        in.skipBytes(Frame.HEADER_BYTES).readBytes(message);
        inbox.accept(message);
      }
    }
  }

  @Override
  public void connect() throws InterruptedException {
    SocketTransport.client(loop.next())
        .handler(requireNonNull(initializer))
        .connect(InetAddress.getLoopbackAddress(), peerPort)
        .sync();
  }

  @Override
  public void send(byte[] message) throws InterruptedException {
    synchronized (lock) {
      while (waiting.readableBytes() >= BUFFER_BYTES) {
        lock.wait();
      }
      waiting.writeBytes(HEADER).writeBytes(message);
      if (!writing) {
        writing = true;
        loop.execute(this::write);
      }
    }
  }

  private void write() {
    ByteBuf full;
    synchronized (lock) {
      writing = waiting.isReadable();
      if (!writing) {
        return;
      }
      full = waiting;
      waiting = Unpooled.directBuffer(BUFFER_BYTES);
      lock.notifyAll();
    }
    requireNonNull(channel).writeAndFlush(full).addListener(written -> write());
  }

  @Override
  public void close() {
    var unused = loop.shutdownGracefully();
  }
}

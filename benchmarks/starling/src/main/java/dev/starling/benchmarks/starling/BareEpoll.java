package dev.starling.benchmarks.starling;

import static java.util.Objects.requireNonNull;

import dev.starling.benchmarks.workload.Messenger;
import dev.starling.benchmarks.workload.Role;
import dev.starling.benchmarks.workload.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One thread that polls a socket with epoll, without ever sleeping, and sends one message at a
 * time.
 */
final class BareEpoll implements Messenger {
  private final ByteBuffer out = ByteBuffer.allocateDirect(Frame.BYTES);
  private int peerPort;
  private @Nullable Consumer<byte[]> inbox;
  private volatile @Nullable SocketChannel socket;

  @Override
  public void start(Settings settings, Consumer<byte[]> received) throws IOException {
    inbox = received;
    peerPort = settings.peerPort();
    if (settings.role() == Role.RECEIVER) {
      ServerSocketChannel server = ServerSocketChannel.open().bind(address(settings.port()));
      run(server::accept);
    }
  }

  private static InetSocketAddress address(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Override
  public void connect() throws IOException {
    SocketChannel connected = SocketChannel.open(address(peerPort));
    socket = connected;
    run(() -> connected);
  }

  private interface Source {
    SocketChannel open() throws IOException;
  }

  private void run(Source source) {
    Thread poller =
        new Thread(
            () -> {
              try (SocketChannel opened = source.open()) {
                socket = opened;
                poll(opened);
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            "epoll");
    poller.setDaemon(true);
    poller.start();
  }

  private void poll(SocketChannel opened) throws IOException {
    opened.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
    Selector selector = Selector.open();
    opened.register(selector, SelectionKey.OP_READ);
    ByteBuffer in = ByteBuffer.allocateDirect(Frame.BYTES);
    while (true) {
      if (selector.selectNow() == 0) {
        Thread.onSpinWait();
        continue;
      }
      selector.selectedKeys().clear();
      if (opened.read(in) < 0) {
        return;
      }
      if (!in.hasRemaining()) {
        byte[] message = new byte[Frame.MESSAGE_BYTES];
        in.get(Frame.HEADER_BYTES, message);
        in.clear();
        requireNonNull(inbox).accept(message);
      }
    }
  }

  /** Synchronized, because the first answer can arrive before the first call has returned. */
  @Override
  public synchronized void send(byte[] message) throws IOException {
    out.clear().put(Frame.HEADER_BYTES, message);
    while (out.hasRemaining()) {
      requireNonNull(socket).write(out);
    }
  }

  @Override
  public void close() throws IOException {
    requireNonNull(socket).close();
  }
}

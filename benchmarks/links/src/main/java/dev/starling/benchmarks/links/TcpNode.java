package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.Network.Host;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** One bare connection. A frame has its size and an id, and the size tells what it is. */
final class TcpNode implements Node {
  private static final int PORT = 7000;

  private final Host host;

  /** Fair, so that a critical message waits only for the block that is being written. */
  private final Lock writing = new ReentrantLock(true);

  private volatile Socket socket = new Socket();

  TcpNode(Host host) {
    this.host = host;
  }

  @Override
  public void open(List<String> arguments) throws IOException, InterruptedException {
    if (host == Host.BASE) {
      try (ServerSocket server = new ServerSocket(PORT)) {
        socket = server.accept();
      }
    }
    while (!socket.isConnected()) {
      try {
        socket = new Socket(Host.BASE.address(), PORT);
      } catch (ConnectException e) {
        Thread.sleep(100);
      }
    }
    socket.setTcpNoDelay(true);
    new Thread(this::read).start();
  }

  private void read() {
    try {
      DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
      while (true) {
        int size = in.readInt();
        int id = in.readInt();
        in.skipNBytes(size);
        switch (size) {
          case DATA_BYTES -> Node.say("received", 0);
          case CRITICAL_BYTES -> write(0, id);
          default -> Node.say("confirmed-" + id, 0);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void critical(int id) throws IOException {
    write(CRITICAL_BYTES, id);
  }

  @Override
  public void data() throws IOException {
    write(DATA_BYTES, 0);
  }

  private void write(int size, int id) throws IOException {
    byte[] frame = Node.random(8 + size);
    ByteBuffer.wrap(frame).putInt(size).putInt(id);
    writing.lock();
    try {
      socket.getOutputStream().write(frame);
    } finally {
      writing.unlock();
    }
  }
}

package dev.starling.erldist.connection;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/** A proxy in front of a node, whose sockets can fall silent, be reset, or be slow. */
public final class FaultyPath implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Pair> pairs = new CopyOnWriteArrayList<>();
  private volatile List<TestNode> targets;

  private volatile int bytesPerSecond = Integer.MAX_VALUE;
  private volatile boolean down;
  private volatile int closedSocket = -1;

  public FaultyPath(TestNode from, TestNode to) throws IOException {
    targets = List.of(to);
    from.ports.put(to.name, listener.getLocalPort());
    start(this::accept);
  }

  /** Returns how many sockets were opened so far. */
  public int sockets() {
    return pairs.size();
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** New sockets go to these nodes in turn. */
  public void balance(TestNode... nodes) {
    targets = List.of(nodes);
  }

  /** Closes the existing sockets in the ordinary way, and drops what is under way. */
  public void finish() throws IOException {
    for (Pair pair : pairs) {
      if (!pair.silent) {
        pair.silent = true;
        pair.near.shutdownOutput();
        pair.far.shutdownOutput();
      }
    }
  }

  /** Closes the socket of this number, counted from 0, as soon as it is accepted. */
  public void closeAtOnce(int socket) {
    closedSocket = socket;
  }

  public void limit(int rate) {
    bytesPerSecond = rate;
  }

  /** Sets whether new sockets are silent. */
  public void setDown(boolean value) {
    down = value;
  }

  /** The existing sockets lose all further bytes. */
  public void silence() {
    pairs.forEach(pair -> pair.silent = true);
  }

  public void reset() {
    pairs.forEach(Pair::reset);
  }

  @Override
  public void close() throws IOException {
    listener.close();
    reset();
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "faulty-path");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    try {
      while (true) {
        Socket near = listener.accept();
        int targetPort = targets.get(pairs.size() % targets.size()).endpoint.port();
        Pair pair = new Pair(near, new Socket(listener.getInetAddress(), targetPort));
        if (pairs.size() == closedSocket) {
          pair.silent = true;
          near.shutdownOutput();
        }
        pairs.add(pair);
        start(() -> pair.copy(pair.near, pair.far));
        start(() -> pair.copy(pair.far, pair.near));
      }
    } catch (IOException closed) {
      reset();
    }
  }

  private final class Pair {
    final Socket near;
    final Socket far;
    volatile boolean silent = down;

    Pair(Socket near, Socket far) throws IOException {
      this.near = near;
      this.far = far;
      for (Socket socket : List.of(near, far)) {
        socket.setSoLinger(true, 0);
        socket.setTcpNoDelay(true);
      }
    }

    void copy(Socket from, Socket to) {
      byte[] bytes = new byte[Math.min(8_191, bytesPerSecond / 10)];
      try {
        for (int n = from.getInputStream().read(bytes);
            n >= 0;
            n = from.getInputStream().read(bytes)) {
          LockSupport.parkNanos(1_000_000_000L / bytesPerSecond * n);
          if (!silent) {
            to.getOutputStream().write(bytes, 0, n);
          }
        }
        if (!silent) {
          to.shutdownOutput();
        }
      } catch (IOException failed) {
        if (!silent) {
          reset();
        }
      }
    }

    void reset() {
      try {
        near.close();
        far.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}

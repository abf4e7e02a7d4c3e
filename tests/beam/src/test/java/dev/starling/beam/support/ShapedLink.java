package dev.starling.beam.support;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import jdk.net.ExtendedSocketOptions;

/**
 * A link between two nodes with a delay, a rate, bounded buffers and lost pings. It can be cut for
 * a while: connections close, and new ones get no answer.
 */
public final class ShapedLink implements AutoCloseable {
  /** Payload of a TCP segment on Ethernet. */
  private static final int PACKET_BYTES = 1_448;

  private final ServerSocket listener = new ServerSocket();
  private final int target;
  private final int bufferBytes;
  private final List<Socket> sockets = new ArrayList<>();
  private volatile long delayNanos;

  /** Bytes per second in each direction; 0 for no limit. */
  private volatile long rate;

  /** Of the pings of the node that opened the connection, one of this many is lost; 0 for none. */
  private volatile int lostPingOf;

  private volatile boolean filtersPings;

  private final AtomicInteger mostQueuedBytes = new AtomicInteger();
  private boolean down;

  /**
   * Creates a link from its own port to {@code target}, both on loopback.
   *
   * @param bufferBytes size of each socket buffer; the link itself holds a quarter of it in each
   *     direction
   */
  public ShapedLink(int target, int bufferBytes) throws IOException {
    this.target = target;
    this.bufferBytes = bufferBytes;
    listener.setReceiveBufferSize(bufferBytes);
    listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    daemon(this::accept, "link-to-" + target);
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** Sets the delay of each byte in each direction. */
  public void delayMillis(long millis) {
    delayNanos = millis * 1_000_000;
  }

  public void bytesASecond(long bytes) {
    rate = bytes;
  }

  /** Returns the most that the link itself has held in one direction. */
  public int mostQueuedBytes() {
    return mostQueuedBytes.get();
  }

  /** Lets later connections lose pings. They cannot resume, because their bytes are changed. */
  public void filterPings() {
    filtersPings = true;
  }

  public void loseEachPing(int number) {
    if (!filtersPings) {
      throw new IllegalStateException("call filterPings before the nodes connect");
    }
    lostPingOf = number;
  }

  /** Closes all connections. New ones get no answer until {@link #heal}. */
  public synchronized void cut() throws IOException {
    down = true;
    closeAll();
  }

  public synchronized void heal() throws IOException {
    down = false;
    closeAll();
  }

  private synchronized void closeAll() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    sockets.clear();
  }

  private synchronized boolean keep(Socket socket) {
    sockets.add(socket);
    return down;
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket near = listener.accept();
        if (!keep(near)) {
          connect(near);
        }
      } catch (IOException e) {
        // The link was closed, or the target does not listen at the moment.
      }
    }
  }

  private void connect(Socket near) throws IOException {
    Socket far = new Socket();
    try {
      far.setReceiveBufferSize(bufferBytes);
      far.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
    } catch (IOException e) {
      near.close();
      far.close();
      throw e;
    }
    for (Socket socket : List.of(near, far)) {
      socket.setSendBufferSize(bufferBytes);
      socket.setTcpNoDelay(true);
    }
    keep(far);
    new Direction(near, far, true).start("out");
    new Direction(far, near, false).start("in");
  }

  private static void daemon(Runnable body, String name) {
    Thread thread = new Thread(body, name);
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    closeAll();
  }

  private record Packet(byte[] bytes, long dueNanos) {}

  /**
   * One direction: reads into a queue of bounded size, and writes each packet when its delay is
   * over.
   */
  private final class Direction {
    private static final Packet END = new Packet(new byte[0], 0);

    private final Socket from;
    private final Socket to;
    private final LostPings lost;
    private final BlockingQueue<Packet> queue = new LinkedBlockingQueue<>();
    private final Semaphore room = new Semaphore(bufferBytes / 4);

    Direction(Socket from, Socket to, boolean ofInitiator) {
      this.from = from;
      this.to = to;
      this.lost = ofInitiator && filtersPings ? new LostPings() : null;
    }

    void start(String name) {
      daemon(this::read, "link-read-" + name);
      daemon(this::write, "link-write-" + name);
    }

    private void read() {
      byte[] buffer = new byte[PACKET_BYTES];
      try {
        InputStream in = from.getInputStream();
        while (true) {
          room.acquireUninterruptibly(PACKET_BYTES);
          int count = in.read(buffer);
          if (count < 0) {
            break;
          }
          // Otherwise the kernel delays the acknowledgement by up to 40 ms.
          from.setOption(ExtendedSocketOptions.TCP_QUICKACK, true);
          room.release(PACKET_BYTES - count);
          mostQueuedBytes.accumulateAndGet(bufferBytes / 4 - room.availablePermits(), Math::max);
          byte[] bytes = Arrays.copyOf(buffer, count);
          queue.add(new Packet(bytes, System.nanoTime() + delayNanos));
        }
      } catch (IOException e) {
        // This socket was closed. The writer then closes the other one.
      }
      queue.add(END);
    }

    private void write() {
      try (from;
          to) {
        OutputStream out = to.getOutputStream();
        for (Packet packet = queue.take(); packet != END; packet = queue.take()) {
          await(packet.dueNanos);
          byte[] bytes = lost == null ? packet.bytes : lost.filter(packet.bytes, lostPingOf);
          out.write(bytes);
          room.release(packet.bytes.length);
          long bytesASecond = rate;
          if (bytesASecond > 0) {
            // The packet occupies the link for this time after the previous packet.
            freeNanos =
                Math.max(freeNanos, System.nanoTime() - SLACK_NANOS)
                    + packet.bytes.length * 1_000_000_000L / bytesASecond;
            await(freeNanos);
          }
        }
      } catch (IOException e) {
        // One side has closed, or the link was cut. The other side is closed, too.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    /** Threads wake up late. This much lost time is made up by sending the next packets earlier. */
    private static final long SLACK_NANOS = 2_000_000;

    private long freeNanos = System.nanoTime();

    private static void await(long dueNanos) {
      for (long left = dueNanos - System.nanoTime();
          left > 0;
          left = dueNanos - System.nanoTime()) {
        LockSupport.parkNanos(left);
      }
    }
  }
}

package dev.starling.server.http.transport;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The body of a request. A worker thread reads it, and the connection receives the next part only
 * when the worker needs it.
 *
 * <p>A client has stalled if the worker has waited two seconds for its next {@link #SMALL_BYTES}.
 * Its request then ends as soon as others need what it holds.
 */
final class RequestBody extends InputStream {
  /** The connection collects a body up to this size before the request takes a thread or place. */
  static final int SMALL_BYTES = 1 << 14;

  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long CHECK_MILLIS = 100;

  /** What follows a part. */
  private enum Next {
    MORE,
    END,
    /** The rest will not arrive. */
    FAILURE
  }

  private record Part(ByteBuffer bytes, Next next) {}

  private final Runnable receive;
  private final BlockingQueue<Part> received = new LinkedBlockingQueue<>();
  private Part part = new Part(ByteBuffer.allocate(0), Next.MORE);
  private BooleanSupplier isInTheWay = () -> false;
  private boolean gaveWay;

  // Since the client has last sent enough.
  private long waitedNanos;
  private long receivedBytes;

  /**
   * @param receive receives the next part, which is then passed to {@link #add}
   */
  RequestBody(Runnable receive) {
    this.receive = receive;
  }

  /** Sets the part that has arrived before any worker reads. */
  void begin(byte[] bytes, boolean last) {
    part = new Part(ByteBuffer.wrap(bytes), last ? Next.END : Next.MORE);
  }

  /** Sets the test of whether others need what this request holds. The worker runs it. */
  void giveWayIf(BooleanSupplier test) {
    isInTheWay = test;
  }

  /** Adds a received part. Called by the event loop. */
  void add(byte[] bytes, boolean last) {
    received.add(new Part(ByteBuffer.wrap(bytes), last ? Next.END : Next.MORE));
  }

  /** The rest of the body will not arrive. Called by the event loop. */
  void fail() {
    received.add(new Part(ByteBuffer.allocate(0), Next.FAILURE));
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    while (!part.bytes().hasRemaining()) {
      switch (part.next()) {
        case MORE -> {
          if (gaveWay) {
            throw stalled();
          }
          receive.run();
          part = take();
        }
        case END -> {
          return -1;
        }
        case FAILURE -> throw new IOException("the body is incomplete");
      }
    }
    int count = Math.min(length, part.bytes().remaining());
    part.bytes().get(target, offset, count);
    return count;
  }

  private static ApiError stalled() {
    return new ApiError(
        HttpStatus.REQUEST_TIMEOUT, "The body has stalled while other requests wait; try again.");
  }

  private Part take() {
    try {
      Part next = null;
      while (next == null) {
        if (waitedNanos >= PATIENCE_NANOS && received.isEmpty() && isInTheWay.getAsBoolean()) {
          gaveWay = true;
          throw stalled();
        }
        long startNanos = System.nanoTime();
        next = received.poll(CHECK_MILLIS, TimeUnit.MILLISECONDS);
        waitedNanos += System.nanoTime() - startNanos;
      }
      receivedBytes += next.bytes().remaining();
      if (receivedBytes >= SMALL_BYTES) {
        receivedBytes = 0;
        waitedNanos = 0;
      }
      return next;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiError(HttpStatus.SERVICE_UNAVAILABLE, "This node is ending.");
    }
  }
}

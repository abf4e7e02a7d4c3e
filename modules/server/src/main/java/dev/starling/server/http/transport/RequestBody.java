package dev.starling.server.http.transport;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The body of a request. A worker thread reads it, and the connection receives the next part only
 * when the worker needs it.
 */
final class RequestBody extends InputStream {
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

  /**
   * @param receive receives the next part, which is then passed to {@link #add}
   */
  RequestBody(Runnable receive) {
    this.receive = receive;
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

  private Part take() {
    try {
      return received.take();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiError(HttpStatus.SERVICE_UNAVAILABLE, "This node is ending.");
    }
  }
}

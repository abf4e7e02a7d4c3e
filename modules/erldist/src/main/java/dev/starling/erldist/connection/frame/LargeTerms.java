package dev.starling.erldist.connection.frame;

import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.codec.TermDecoder;
import dev.starling.erldist.codec.TermFormatException;
import dev.starling.erldist.codec.TermLimits;
import dev.starling.erldist.support.Daemons;
import dev.starling.erldist.term.Term;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes large payloads one after the other on a separate thread, because on the event loop they
 * would delay all other connections. The thread ends when it is idle.
 */
public final class LargeTerms {
  /** The event loop decodes any smaller payload in less than a millisecond. */
  public static final int LARGE_BYTES = 64 * 1024;

  private static final byte COMPRESSED = 80;
  private static final long IDLE_SECONDS = 10;

  private final MemoryBudget memory;
  private final TermDecoder decoder;
  private final Executor eventLoop;
  private final ThreadPoolExecutor thread;

  /**
   * The result of decoding a payload.
   *
   * @param term null if the payload is not a valid term
   * @param problem the reason if {@code term} is null, otherwise empty
   * @param trailingBytes number of bytes after the term; a valid payload has none
   */
  record Decoded(@Nullable Term term, String problem, int trailingBytes) {}

  /**
   * @param memory the budget for payloads that are queued or being decoded
   * @param eventLoop runs the callbacks
   */
  public LargeTerms(TermLimits limits, MemoryBudget memory, Executor eventLoop) {
    this.memory = memory;
    this.decoder = new TermDecoder(limits);
    this.eventLoop = eventLoop;
    this.thread =
        new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Daemons.named("erl-decoder"));
    thread.allowCoreThreadTimeOut(true);
  }

  /** Returns the size of a term, after decompression if it is compressed. */
  static long bytes(ByteBuf term, boolean external) {
    return isCompressed(term, external)
        ? Math.max(term.getUnsignedInt(term.readerIndex() + 2), term.readableBytes())
        : term.readableBytes();
  }

  /** Returns whether the bytes begin with a version, the tag of compressed terms, and a size. */
  static boolean isCompressed(ByteBuf term, boolean external) {
    return external
        && term.readableBytes() >= 2 + Integer.BYTES
        && term.getByte(term.readerIndex() + 1) == COMPRESSED;
  }

  /**
   * Decodes a payload and releases it.
   *
   * @param external whether a version byte precedes the term
   * @param then called on the event loop, unless the loop has shut down
   */
  void decode(ByteBuf payload, boolean external, Consumer<Decoded> then) {
    long bytes = bytes(payload, external);
    if (!memory.reserve(bytes)) {
      payload.release();
      String problem =
          "no memory for " + bytes + " bytes, " + memory.maxBytes() + " are shared by all peers";
      eventLoop.execute(() -> then.accept(new Decoded(null, problem, 0)));
      return;
    }
    Runnable task =
        () -> {
          Decoded decoded;
          try {
            decoded = decode(payload, external);
          } finally {
            payload.release();
            memory.release(bytes);
          }
          deliver(decoded, then);
        };
    try {
      thread.execute(task);
    } catch (OutOfMemoryError e) {
      // The operating system or a container allows no further thread.
      task.run();
    }
  }

  private void deliver(Decoded decoded, Consumer<Decoded> then) {
    try {
      eventLoop.execute(() -> then.accept(decoded));
    } catch (RejectedExecutionException e) {
      // The event loop has shut down, and all connections are closed.
    }
  }

  private Decoded decode(ByteBuf payload, boolean external) {
    try {
      Term term = external ? decoder.decodeExternal(payload) : decoder.decode(payload);
      return new Decoded(term, "", payload.readableBytes());
    } catch (TermFormatException e) {
      return new Decoded(null, String.valueOf(e.getMessage()), 0);
    } catch (OutOfMemoryError e) {
      return new Decoded(null, "this process has no memory for it", 0);
    } catch (Throwable t) {
      return new Decoded(null, "the decoder failed with " + t, 0);
    }
  }
}

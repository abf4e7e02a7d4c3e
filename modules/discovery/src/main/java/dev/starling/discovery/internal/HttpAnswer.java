package dev.starling.discovery.internal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * An HTTP/1.1 response on a blocking stream, decoded by Netty's codec. As a stream, it is the body;
 * reading fails if the body is incomplete. Not thread-safe.
 */
public final class HttpAnswer extends BlockInput {
  private static final int MAX_HEAD_BYTES = 1 << 16;
  private static final int READ_BYTES = 8_192;

  private final InputStream in;
  private final EmbeddedChannel decoder = new EmbeddedChannel();
  private final HttpResponse head;
  private ByteBuf content = Unpooled.EMPTY_BUFFER;
  private boolean complete;

  /** The bytes are not valid HTTP. */
  public static final class MalformedException extends IOException {
    private static final long serialVersionUID = 1L;

    MalformedException(Throwable cause) {
      super(
          cause instanceof TooLongFrameException
              ? "the head of the answer has more than " + MAX_HEAD_BYTES + " bytes"
              : "the answer is not HTTP",
          cause);
    }
  }

  /**
   * Reads the status line and the header fields.
   *
   * @throws EOFException if the stream ends before
   * @throws MalformedException if they are not HTTP
   */
  public HttpAnswer(InputStream in) throws IOException {
    this.in = in;
    // All buffers are arrays, so none has to be released.
    decoder.config().setAllocator(new UnpooledByteBufAllocator(/* preferDirect= */ false));
    HttpDecoderConfig limits =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(MAX_HEAD_BYTES)
            .setMaxHeaderSize(MAX_HEAD_BYTES)
            .setStrictLineParsing(false);
    decoder.pipeline().addLast(new HttpResponseDecoder(limits));
    this.head = readHead();
  }

  private HttpResponse readHead() throws IOException {
    while (true) {
      if (next() instanceof HttpResponse response
          && response.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
        return response;
      }
    }
  }

  public int status() {
    return head.status().code();
  }

  public String reason() {
    return head.status().reasonPhrase();
  }

  @Override
  protected int readBlock(byte[] into, int offset, int length) throws IOException {
    while (!content.isReadable()) {
      if (complete) {
        return -1;
      }
      HttpContent part = (HttpContent) next();
      content = part.content();
      complete = part instanceof LastHttpContent;
    }
    int read = Math.min(length, content.readableBytes());
    content.readBytes(into, offset, read);
    return read;
  }

  private HttpObject next() throws IOException {
    while (decoder.inboundMessages().isEmpty() && decoder.isOpen()) {
      byte[] bytes = new byte[READ_BYTES];
      int read = in.read(bytes);
      if (read < 0) {
        decoder.finish();
      } else {
        decoder.writeInbound(Unpooled.wrappedBuffer(bytes, 0, read));
      }
    }
    HttpObject next = decoder.readInbound();
    if (next == null || next.decoderResult().cause() instanceof PrematureChannelClosureException) {
      throw new EOFException("the answer is cut off");
    }
    if (next.decoderResult().isFailure()) {
      throw new MalformedException(next.decoderResult().cause());
    }
    return next;
  }
}

package dev.starling.server.http.transport;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.time.Duration;

/**
 * Collects a body that may be small, before its request takes a thread or a place. So a client that
 * stalls holds only its connection, which counts as idle. Used on the event loop.
 */
final class SmallBody {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Exchange exchange;
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final long startNanos = System.nanoTime();
  private boolean complete;

  SmallBody(Exchange exchange) {
    this.exchange = exchange;
  }

  /** Returns whether a request has a body that is small, or whose length is unknown. */
  static boolean mayFollow(HttpRequest request) {
    long length = HttpUtil.getContentLength(request, 0L);
    return HttpUtil.isTransferEncodingChunked(request)
        || (length > 0 && length <= RequestBody.SMALL_BYTES);
  }

  /** Returns whether that was enough: the body has ended, or is not small. */
  boolean add(HttpContent content) {
    bytes.writeBytes(ByteBufUtil.getBytes(content.content()));
    complete = content instanceof LastHttpContent;
    return complete || bytes.size() > RequestBody.SMALL_BYTES;
  }

  boolean isLate() {
    return System.nanoTime() - startNanos > TIMEOUT.toNanos();
  }

  void refuse(HttpStatus status, String why) {
    var _ = exchange.fail(new ApiError(status, why));
  }

  /** Returns the request with what has arrived. */
  Exchange finish() {
    exchange.beginBody(bytes.toByteArray(), complete);
    return exchange;
  }
}

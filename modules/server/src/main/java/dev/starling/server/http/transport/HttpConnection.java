package dev.starling.server.http.transport;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Date;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a client. It passes one request at a time to a worker thread, and receives the
 * next message only when somebody needs it.
 */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
  /**
   * Maximum number of bytes of a body that are received and ignored after the response was sent.
   * Many clients read the response only after they have sent the body.
   */
  private static final long MAX_IGNORED_BYTES = 1 << 24;

  /** How long a client can read the response to a malformed request before the connection ends. */
  private static final int LINGER_SECONDS = 2;

  /** What the client silently waits for. Belongs to the event loop. */
  private @Nullable CompletableFuture<?> awaited;

  private final SocketChannel channel;
  private final InetSocketAddress client;
  private final InetSocketAddress server;
  private final Consumer<Exchange> workers;

  /** Whether the connection remains open after this response. */
  private volatile boolean keepAlive;

  private volatile boolean busy;
  private volatile boolean hasCall;
  private volatile boolean ofOwner;

  // Used on the event loop only.
  private @Nullable RequestBody body;

  /** Null unless the request waits for its body. */
  private @Nullable SmallBody collecting;

  private boolean waiting;
  private boolean received;
  private boolean answered;
  private boolean malformed;
  private long ignoredBytes;

  /**
   * @param workers handle requests; called on the event loop
   */
  HttpConnection(SocketChannel channel, Consumer<Exchange> workers) {
    this.channel = channel;
    this.client = channel.remoteAddress();
    this.server = channel.localAddress();
    this.workers = workers;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    receive();
  }

  /** Receives the next message. Called by any thread. */
  private void receive() {
    if (channel.eventLoop().inEventLoop()) {
      waiting = true;
      channel.read();
    } else {
      channel.eventLoop().execute(this::receive);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (waiting) {
      // Only a part of the message has arrived.
      channel.read();
    }
  }

  /** Returns whether a request is in progress. False once the whole response is queued. */
  boolean isBusy() {
    return busy;
  }

  void markAsCall() {
    hasCall = true;
  }

  /** Returns whether its request has one of the places of waiting calls. */
  boolean hasCall() {
    return hasCall;
  }

  /** Returns whether the client is root or the user of this process. Blocks the first time. */
  boolean isOfOwner(LocalUsers users) {
    if (!ofOwner) {
      ofOwner = users.isOwner(client, server);
    }
    return ofOwner;
  }

  InetAddress host() {
    return client.getAddress();
  }

  /** Runs {@code action} on the event loop when this connection has ended. */
  void whenClosed(Runnable action) {
    var unused = channel.closeFuture().addListener(closed -> action.run());
  }

  /** Silence does not end this connection until a future is complete. */
  void keepOpenFor(CompletableFuture<?> future) {
    channel.eventLoop().execute(() -> awaited = future);
  }

  /** Cancels a future if this connection ends first. */
  void cancelWhenClosed(CompletableFuture<?> future) {
    ChannelFutureListener cancel = closed -> future.cancel(false);
    ChannelFuture end = channel.closeFuture().addListener(cancel);
    var unused =
        future.whenCompleteAsync(
            (result, failure) -> end.removeListener(cancel), channel.eventLoop());
    // Only a read notices the end. This one takes no message from the queue of that handler.
    ChannelHandlerContext queue = channel.pipeline().context(FlowControlHandler.class);
    if (queue != null) {
      queue.read();
    }
  }

  /**
   * Answers on the event loop once a call has ended. Cancels it if this connection ends first.
   *
   * @return completed when the answer was sent, or when the connection has ended
   */
  ChannelFuture after(CompletableFuture<?> call, Supplier<ChannelFuture> answer) {
    ChannelPromise sent = channel.newPromise();
    keepOpenFor(call);
    cancelWhenClosed(call);
    var unused =
        call.whenCompleteAsync(
            (result, failure) ->
                (call.isCancelled() ? close() : answer.get()).addListener(end -> sent.setSuccess()),
            channel.eventLoop());
    return sent;
  }

  boolean isSecure() {
    return channel.pipeline().get(SslHandler.class) != null;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
    waiting = false;
    if (malformed) {
      return;
    }
    if (message.decoderResult().isFailure()) {
      handleMalformed(message.decoderResult().cause());
    } else if (message instanceof HttpRequest request) {
      handleRequest(request);
    } else if (message instanceof HttpContent content) {
      handleContent(content);
    }
  }

  private void handleRequest(HttpRequest request) {
    keepAlive =
        HttpUtil.isKeepAlive(request) && request.protocolVersion().equals(HttpVersion.HTTP_1_1);
    received = false;
    answered = false;
    ignoredBytes = 0;
    RequestBody next = new RequestBody(this::receive);
    body = next;
    Exchange exchange = new Exchange(this, request, next);
    if (SmallBody.mayFollow(request)) {
      collecting = new SmallBody(exchange);
      receive();
    } else {
      dispatch(exchange);
    }
  }

  private void dispatch(Exchange exchange) {
    busy = true;
    workers.accept(exchange);
  }

  private void collect(SmallBody small, HttpContent content) {
    if (small.add(content)) {
      collecting = null;
      dispatch(small.finish());
    } else if (small.isLate()) {
      collecting = null;
      small.refuse(
          HttpStatus.REQUEST_TIMEOUT,
          "The body took longer than %s s.".formatted(SmallBody.TIMEOUT.toSeconds()));
    } else {
      // Not at once: thousands of tiny chunks would nest as many calls.
      channel.eventLoop().execute(this::receive);
    }
  }

  /** The server ends. A client whose request has not begun is told that it may repeat it. */
  void refuseUnfinishedRequest() {
    SmallBody small = collecting;
    if (small != null) {
      collecting = null;
      small.refuse(HttpStatus.SERVICE_UNAVAILABLE, "This node is ending.");
    }
  }

  /** The rest of the body is not expected, so no further request can follow. */
  void closeAfterResponse() {
    keepAlive = false;
  }

  private void handleContent(HttpContent content) {
    received = content instanceof LastHttpContent;
    if (collecting != null) {
      collect(collecting, content);
      return;
    } else if (!answered && body != null) {
      body.add(ByteBufUtil.getBytes(content.content()), received);
      return;
    }
    ignoredBytes += content.content().readableBytes();
    if (ignoredBytes > MAX_IGNORED_BYTES) {
      disconnect();
    } else {
      goOn();
    }
  }

  /** Receives the rest of this request, and then the next one. */
  private void goOn() {
    if (received && !keepAlive) {
      disconnect();
    } else {
      receive();
    }
  }

  private void handleMalformed(Throwable cause) {
    malformed = true;
    keepAlive = false;
    if (collecting != null) {
      collecting.refuse(HttpStatus.BAD_REQUEST, "The body is incomplete.");
      collecting = null;
      return;
    }
    if (body != null && !answered) {
      body.fail();
      return;
    }
    if (body != null && !received) {
      disconnect();
      return;
    }
    HttpStatus status = HttpStatus.BAD_REQUEST;
    String detail = "This is not an HTTP request, or its path is not percent-encoded (RFC 3986).";
    if (cause instanceof TooLongHttpLineException) {
      status = HttpStatus.URI_TOO_LONG;
      detail = "The path is too long.";
    } else if (cause instanceof TooLongHttpHeaderException) {
      status = HttpStatus.HEADERS_TOO_LARGE;
      detail = "The headers are too large.";
    }
    var unused = send(ProblemJson.response(status, detail));
  }

  /** Sends the start of a response whose length is unknown. */
  void begin(HttpResponse head, HttpRequest request) {
    if (request.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
      HttpUtil.setTransferEncodingChunked(head, true);
    }
    var unused = channel.write(withCommonHeaders(head));
  }

  private HttpResponse withCommonHeaders(HttpResponse head) {
    head.headers().set("Date", DateFormatter.format(Date.from(Instant.now())));
    // Tells clients that the response is not that of a proxy or of another server.
    head.headers().set("Starling-Api", "1");
    // Browsers send Sec-Fetch-Site only to localhost and over HTTPS, but obey this everywhere.
    head.headers().set("Cross-Origin-Resource-Policy", "same-origin");
    if (!keepAlive) {
      head.headers().set("Connection", "close");
    }
    return head;
  }

  /** Sends a piece of the response, and waits until the system has taken it. */
  void write(HttpContent piece) throws IOException {
    ChannelFuture written = channel.writeAndFlush(piece);
    try {
      written.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
    if (!written.isSuccess()) {
      throw new IOException("the client has closed the connection", written.cause());
    }
  }

  /**
   * Sends a whole response, and receives the next request.
   *
   * @return completed when it was sent, or when the connection has ended
   */
  ChannelFuture send(FullHttpResponse response) {
    return end(withCommonHeaders(response));
  }

  /** Sends the end of a response that {@link #begin} began; otherwise like {@link #send}. */
  ChannelFuture end(HttpObject last) {
    busy = false;
    hasCall = false;
    return channel.writeAndFlush(last).addListener(this::ended);
  }

  private void ended(Future<?> written) {
    answered = true;
    if (!written.isSuccess()) {
      disconnect();
    } else if (malformed) {
      // Closing at once would reset the connection, and the client might not see the response.
      channel.config().setAutoRead(true);
      var unused = channel.eventLoop().schedule(this::disconnect, LINGER_SECONDS, TimeUnit.SECONDS);
    } else {
      goOn();
    }
  }

  /** Closes the connection. */
  ChannelFuture close() {
    return channel.close();
  }

  /** Closes the socket immediately, without waiting to send the TLS close_notify alert. */
  void abort() {
    var unused = channel.pipeline().firstContext().close();
  }

  private void disconnect() {
    var unused = channel.close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (body != null) {
      body.fail();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent) {
      CompletableFuture<?> answer = awaited;
      if (answer == null) {
        disconnect();
      } else if (answer.isDone()) {
        // Its response may be about to leave, and gets one more period.
        awaited = null;
      }
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    // The client has reset the connection, or has violated TLS.
    disconnect();
  }
}

package dev.starling.server.http.transport;

import dev.starling.server.json.Json;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A request and its response. A response is either sent as a whole when the request was handled, or
 * in pieces through {@link #output}. Used by one thread at a time.
 */
public final class Exchange {
  private static final int PIECE_BYTES = 1 << 15;

  private final HttpConnection connection;
  private final HttpRequest request;
  private final InputStream body;

  /** Host and port, if the request names them before the path, as to a proxy; otherwise null. */
  private final @Nullable String authority;

  /** Path and query. */
  private final String target;

  private final HttpHeaders headers = new DefaultHttpHeaders();
  private HttpStatus status = HttpStatus.OK;
  private byte[] content = new byte[0];
  private @Nullable OutputStream output;

  Exchange(HttpConnection connection, HttpRequest request, InputStream body) {
    this.connection = connection;
    this.request = request;
    this.body = body;
    String uri = request.uri();
    int scheme = uri.startsWith("/") ? -1 : uri.indexOf("://");
    if (scheme < 0) {
      this.authority = null;
      this.target = uri;
    } else {
      int host = scheme + "://".length();
      int path = uri.indexOf('/', host);
      this.authority = uri.substring(host, path < 0 ? uri.length() : path);
      this.target = path < 0 ? "/" : uri.substring(path);
    }
  }

  /** Returns the name of the method, such as {@code GET}. */
  public String method() {
    return request.method().name();
  }

  /** Returns the path as it was sent, percent-encoded and without the query. */
  public String path() {
    int query = target.indexOf('?');
    return query < 0 ? target : target.substring(0, query);
  }

  /** Returns whether this is a health check, which is always served. */
  boolean isHealthCheck() {
    return path().startsWith("/health/");
  }

  /** Returns whether this request may wait for a lock. */
  boolean acquiresLock() {
    return method().equals("POST") && path().startsWith("/api/v1/locks/");
  }

  /** Cancels a future if the client closes its connection before it is completed. */
  public <T> CompletableFuture<T> cancelledIfClientLeaves(CompletableFuture<T> future) {
    connection.cancelWhenClosed(future);
    return future;
  }

  /**
   * Returns the first value of a parameter in the query; null if it is absent.
   *
   * @throws ApiError if the query is not percent-encoded
   */
  public @Nullable String queryParam(String name) {
    try {
      List<String> values = new QueryStringDecoder(target).parameters().get(name);
      return values == null ? null : values.get(0);
    } catch (IllegalArgumentException e) {
      throw new ApiError(HttpStatus.BAD_REQUEST, "The query is not percent-encoded (RFC 3986).");
    }
  }

  /** Returns the first value of a header; null if it is absent. */
  public @Nullable String header(String name) {
    return request.headers().get(name);
  }

  /** Returns the host and port that the client has requested; null if it named none. */
  @Nullable String host() {
    return authority == null ? header("Host") : authority;
  }

  public boolean isSecure() {
    return connection.isSecure();
  }

  /** Returns the body. Reading blocks until the client has sent it. */
  public InputStream body() {
    return body;
  }

  public Exchange status(HttpStatus next) {
    status = next;
    return this;
  }

  public Exchange header(String name, String value) {
    headers.set(name, value);
    return this;
  }

  public Exchange contentType(String type) {
    return header("Content-Type", type);
  }

  public Exchange result(String text) {
    return result(text.getBytes(StandardCharsets.UTF_8));
  }

  public Exchange result(byte[] bytes) {
    content = bytes;
    return this;
  }

  /** Sets the content; see {@link Json} for what is accepted. */
  public Exchange json(@Nullable Object value) {
    return contentType(Endpoint.JSON).result(Json.text(value));
  }

  /**
   * Begins the response and returns the stream for its content. Writing blocks until the client can
   * take more.
   */
  public OutputStream output() {
    OutputStream current = output;
    if (current == null) {
      connection.begin(
          new DefaultHttpResponse(HttpVersion.HTTP_1_1, status.line(), headers), request);
      current = new BufferedOutputStream(new Pieces(), PIECE_BYTES);
      output = current;
    }
    return current;
  }

  /**
   * Sends the response, or the rest of it.
   *
   * @return completed when it was sent, or when the connection has ended
   */
  public ChannelFuture end() throws IOException {
    if (output == null) {
      return send();
    }
    output.flush();
    return connection.end(LastHttpContent.EMPTY_LAST_CONTENT);
  }

  private ChannelFuture send() {
    FullHttpResponse response = status.response(content);
    response.headers().add(headers);
    return connection.send(response);
  }

  /**
   * Sends an error instead of the response. If that has begun, closes the connection, so that the
   * client notices that the response is incomplete.
   */
  public ChannelFuture fail(ApiError error) {
    if (output != null) {
      return abort();
    }
    return status(error.status())
        .json(ProblemJson.of(error.status(), error.detail(), path()))
        .contentType(ProblemJson.MEDIA_TYPE)
        .send();
  }

  /** Closes the connection without a response. */
  public ChannelFuture abort() {
    return connection.close();
  }

  private final class Pieces extends OutputStream {
    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      connection.write(new DefaultHttpContent(Unpooled.copiedBuffer(bytes, offset, length)));
    }
  }
}

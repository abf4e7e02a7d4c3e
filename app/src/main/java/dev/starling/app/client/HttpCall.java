package dev.starling.app.client;

import dev.starling.erldist.internal.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.client5.http.ClientProtocolException;
import org.apache.hc.client5.http.classic.HttpClient;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.MonitoringResponseOutOfOrderStrategy;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.io.entity.EntityTemplate;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/** An HTTP request and its response. Another thread can close it at any time. */
final class HttpCall implements AutoCloseable {
  static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /** Longer than a node tries to connect to another one, which is 14 s. */
  static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(16);

  private static final int PIECE_BYTES = 1 << 16;
  private static final int MAX_HEADERS = 200;

  /** More than any command uses at once. */
  private static final int MAX_CONNECTIONS = 256;

  private final HttpUriRequestBase request;
  private final ClassicHttpResponse answer;

  /**
   * Sends a request and waits for the head of the response.
   *
   * @param patience is added to the time for the answer
   * @throws IOException if there is no response, or it is not HTTP
   */
  HttpCall(
      HttpClient client,
      NodeUrl url,
      String method,
      String path,
      Map<String, String> requestHeaders,
      HttpEntity body,
      Duration patience)
      throws IOException {
    request = new HttpUriRequestBase(method, URI.create("/"));
    request.setPath(url.prefix() + path);
    request.setHeader("Host", url.authority());
    requestHeaders.forEach(request::setHeader);
    request.setEntity(method.equals("GET") || method.equals("OPTIONS") ? null : body);
    request.setConfig(
        RequestConfig.custom()
            .setResponseTimeout(Timeout.of(ANSWER_TIMEOUT.plus(patience)))
            .build());
    HttpHost host = new HttpHost(url.secure() ? "https" : "http", url.host(), url.port());
    try {
      answer = client.executeOpen(host, request, null);
    } catch (FailedHandshake e) {
      throw e.reason;
    } catch (NoHttpResponseException e) {
      throw new NoAnswerException();
    } catch (ClientProtocolException | MessageConstraintException e) {
      throw new NotHttpException();
    }
  }

  /**
   * Returns a client that follows no redirect, repeats no request and uses no proxy.
   *
   * @param tls null for the defaults of this JVM
   */
  static HttpClient newClient(NodeUrl url, @Nullable SSLSocketFactory tls) {
    return HttpClients.createMinimal(
        PoolingHttpClientConnectionManagerBuilder.create()
            .setTlsSocketStrategy((plain, host, port, any, context) -> secure(plain, url, tls))
            .setConnectionFactory(
                ManagedHttpClientConnectionFactory.builder()
                    // A server that refuses a large body may respond before it has read all of it.
                    .responseOutOfOrderStrategy(
                        new MonitoringResponseOutOfOrderStrategy(PIECE_BYTES))
                    .http1Config(
                        Http1Config.custom()
                            .setMaxLineLength(PIECE_BYTES)
                            .setMaxHeaderCount(MAX_HEADERS)
                            .setMaxEmptyLineCount(1)
                            .build())
                    .build())
            .setDefaultConnectionConfig(
                ConnectionConfig.custom().setConnectTimeout(Timeout.of(CONNECT_TIMEOUT)).build())
            .setMaxConnPerRoute(MAX_CONNECTIONS)
            .setMaxConnTotal(MAX_CONNECTIONS)
            .build());
  }

  static HttpEntity whole(byte[] body) {
    return new ByteArrayEntity(body, null);
  }

  /** Returns a body that is sent while it is read. A failure to read it is unchecked. */
  static HttpEntity chunked(InputStream body, LongConsumer sent) {
    return new EntityTemplate(
        -1,
        null,
        null,
        out -> {
          byte[] piece = new byte[PIECE_BYTES];
          long total = 0;
          for (int length = fill(piece, body); length > 0; length = fill(piece, body)) {
            out.write(piece, 0, length);
            total += length;
            sent.accept(total);
          }
        });
  }

  private static int fill(byte[] piece, InputStream in) {
    try {
      return in.readNBytes(piece, 0, piece.length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Copies a stream, and reports the number of bytes so far after each piece. */
  static void copy(InputStream in, OutputStream out, LongConsumer copied) throws IOException {
    byte[] piece = new byte[PIECE_BYTES];
    long total = 0;
    for (int length = in.read(piece); length >= 0; length = in.read(piece)) {
      out.write(piece, 0, length);
      total += length;
      copied.accept(total);
    }
  }

  private static SSLSocket secure(Socket plain, NodeUrl url, @Nullable SSLSocketFactory given) {
    SSLSocketFactory tls = given == null ? (SSLSocketFactory) SSLSocketFactory.getDefault() : given;
    try {
      plain.setSoTimeout((int) ANSWER_TIMEOUT.toMillis());
      SSLSocket socket = (SSLSocket) tls.createSocket(plain, url.host(), url.port(), true);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      requireValid(socket.getSession().getPeerCertificates()[0]);
      return socket;
    } catch (IOException e) {
      throw new FailedHandshake(e);
    }
  }

  /** Unchecked, since the client would try the host's next address, and report only its error. */
  private static final class FailedHandshake extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final IOException reason;

    FailedHandshake(IOException reason) {
      this.reason = reason;
    }
  }

  /** Java does not check the validity period of a certificate that is itself a trust anchor. */
  private static void requireValid(Certificate certificate) throws SSLException {
    try {
      if (certificate instanceof X509Certificate x509) {
        x509.checkValidity();
      }
    } catch (CertificateException e) {
      throw new SSLException(Causes.describe(e), e);
    }
  }

  /** The response is not HTTP. */
  static final class NotHttpException extends IOException {
    private static final long serialVersionUID = 1L;

    NotHttpException() {
      super("the server there does not speak HTTP");
    }
  }

  /** The connection was closed before a response arrived. */
  static final class NoAnswerException extends IOException {
    private static final long serialVersionUID = 1L;

    NoAnswerException() {
      super("the connection was closed without an answer");
    }
  }

  int status() {
    return answer.getCode();
  }

  /** Returns a header of the response, or an empty string. */
  String header(String name) {
    Header field = answer.getFirstHeader(name);
    return field == null ? "" : field.getValue();
  }

  Map<String, String> headers() {
    Map<String, String> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    answer.headerIterator().forEachRemaining(it -> fields.put(it.getName(), it.getValue()));
    return fields;
  }

  InputStream body() throws IOException {
    HttpEntity body = answer.getEntity();
    return body == null ? InputStream.nullInputStream() : body.getContent();
  }

  /** Ends the connection, unless the answer was read to its end. */
  @Override
  public void close() {
    request.cancel();
  }
}

package dev.starling.app.client;

import dev.starling.discovery.internal.HttpAnswer;
import dev.starling.erldist.internal.Causes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1.1 request (RFC 9112). If it has its own connection, another thread can close it at any
 * time.
 */
final class HttpCall implements AutoCloseable {
  static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

  /** Longer than a node tries to connect to another one, which is 14 s. */
  static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(16);

  private static final int PIECE_BYTES = 1 << 16;

  private final Socket socket;
  private final HttpAnswer answer;
  private final @Nullable KeptConnection kept;

  /**
   * Sends a request and waits for the head of the response.
   *
   * @param tls null for the defaults of this JVM
   * @param patience is added to the time for the answer
   * @param kept lends the connection and gets it back; null for a connection of its own
   * @throws IOException if there is no response, or it is not HTTP
   */
  HttpCall(
      NodeUrl url,
      @Nullable SSLSocketFactory tls,
      String method,
      String path,
      Map<String, String> requestHeaders,
      Content body,
      Duration patience,
      @Nullable KeptConnection kept)
      throws IOException {
    this.kept = kept;
    Socket open = kept == null ? null : kept.take();
    socket = open == null ? connect(url, tls) : open;
    try {
      socket.setSoTimeout((int) ANSWER_TIMEOUT.plus(patience).toMillis());
      StringBuilder head = new StringBuilder();
      head.append(method).append(' ').append(url.prefix()).append(path).append(" HTTP/1.1\r\n");
      head.append("Host: ").append(url.authority()).append("\r\n");
      head.append(kept == null ? "Connection: close\r\n" : "");
      requestHeaders.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
      answer = readHead(send(head.toString(), body));
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  /**
   * Sends the request. Returns the error instead of throwing it: a server that refuses a large body
   * may respond and close the connection before it has read all of it.
   */
  private @Nullable IOException send(String head, Content content) {
    try {
      OutputStream out = new BufferedOutputStream(socket.getOutputStream(), PIECE_BYTES);
      writeText(out, head);
      content.writeTo(out);
      out.flush();
      return null;
    } catch (IOException e) {
      return e;
    }
  }

  /** Writes the last header of a request, the empty line, and the body. */
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /**
   * Returns a body of known length.
   *
   * @param expected whether the method has a body, so that an empty one is announced, too
   */
  static Content whole(byte[] body, boolean expected) {
    return out -> {
      writeText(
          out,
          body.length > 0 || expected ? "Content-Length: " + body.length + "\r\n\r\n" : "\r\n");
      out.write(body);
    };
  }

  /** Returns a body that is sent while it is read. A failure to read it is unchecked. */
  static Content chunked(InputStream body, LongConsumer sent) {
    return out -> {
      writeText(out, "Transfer-Encoding: chunked\r\n\r\n");
      byte[] piece = new byte[PIECE_BYTES];
      long total = 0;
      for (int length = fill(piece, body); length > 0; length = fill(piece, body)) {
        writeText(out, Integer.toHexString(length) + "\r\n");
        out.write(piece, 0, length);
        writeText(out, "\r\n");
        total += length;
        sent.accept(total);
      }
      writeText(out, "0\r\n\r\n");
    };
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

  private static void writeText(OutputStream out, String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static Socket connect(NodeUrl url, @Nullable SSLSocketFactory tls) throws IOException {
    IOException last = null;
    for (InetAddress address : InetAddress.getAllByName(url.host())) {
      Socket plain = new Socket();
      try {
        plain.connect(new InetSocketAddress(address, url.port()), (int) CONNECT_TIMEOUT.toMillis());
      } catch (IOException e) {
        plain.close();
        last = e;
        continue;
      }
      if (!url.secure()) {
        return plain;
      }
      return secure(
          plain, url, tls == null ? (SSLSocketFactory) SSLSocketFactory.getDefault() : tls);
    }
    throw last == null ? new IOException(url.host() + " has no address") : last;
  }

  private static Socket secure(Socket plain, NodeUrl url, SSLSocketFactory tls) throws IOException {
    try {
      plain.setSoTimeout((int) ANSWER_TIMEOUT.toMillis());
      SSLSocket socket = (SSLSocket) tls.createSocket(plain, url.host(), url.port(), true);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      requireValid(socket.getSession().getPeerCertificates()[0]);
      return socket;
    } catch (IOException | RuntimeException e) {
      plain.close();
      throw e;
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

  /**
   * @param broken the failure of sending the request, which explains a failure of reading
   */
  private HttpAnswer readHead(@Nullable IOException broken) throws IOException {
    try {
      InputStream in = new BufferedInputStream(socket.getInputStream());
      in.mark(1);
      if (in.read() < 0) {
        throw new NoAnswerException();
      }
      in.reset();
      return new HttpAnswer(in);
    } catch (HttpAnswer.MalformedException | EOFException e) {
      throw new NotHttpException();
    } catch (NoAnswerException | SocketTimeoutException e) {
      throw e;
    } catch (IOException e) {
      throw broken == null ? e : broken;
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
    return answer.status();
  }

  /** Returns a header of the response, or an empty string. */
  String header(String name) {
    return answer.header(name);
  }

  Map<String, String> headers() {
    return answer.headers();
  }

  InputStream body() {
    return answer;
  }

  /** Sets the read timeout of the connection. */
  void timeout(Duration timeout) throws IOException {
    socket.setSoTimeout((int) timeout.toMillis());
  }

  @Override
  public void close() throws IOException {
    if (kept != null && isReusable()) {
      kept.keep(socket);
    } else {
      socket.close();
    }
  }

  private boolean isReusable() {
    try {
      return !header("Connection").equalsIgnoreCase("close") && answer.read() < 0;
    } catch (IOException e) {
      return false;
    }
  }
}

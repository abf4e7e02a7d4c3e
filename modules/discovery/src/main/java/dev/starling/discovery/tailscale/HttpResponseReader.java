package dev.starling.discovery.tailscale;

import dev.starling.discovery.internal.HttpAnswer;
import dev.starling.discovery.internal.OneLine;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads an HTTP/1.1 response on a connection that the server closes afterwards (RFC 9112). The
 * JDK's HTTP client does not support Unix sockets.
 */
final class HttpResponseReader {
  private static final int MAX_REASON_BYTES = 200;
  private static final int OK = 200;

  private HttpResponseReader() {}

  /**
   * Reads the status line and the header fields.
   *
   * @return the decoded body; reading it fails if the body is incomplete
   * @throws IOException if the status is not 200, or the response is not valid HTTP
   */
  static InputStream readBody(InputStream in) throws IOException {
    HttpAnswer answer = new HttpAnswer(in);
    if (answer.status() != OK) {
      String reason = OneLine.of(answer.readNBytes(MAX_REASON_BYTES));
      throw new IOException(
          "it answers " + answer.status() + " " + answer.reason() + ": " + reason);
    }
    return answer;
  }
}

package dev.starling.benchmarks.leader;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** A finished request. Its tag is empty if the answer has no {@code ETag}. */
record HttpCall(int status, String tag, String body) {
  private static final int PRECONDITION_FAILED = 412;

  /** Sends JSON, unless the body is empty. Throws for each error but a failed condition. */
  static HttpCall of(String method, String url, Map<String, String> headers, String body)
      throws IOException {
    HttpURLConnection request = (HttpURLConnection) URI.create(url).toURL().openConnection();
    request.setRequestMethod(method);
    headers.forEach(request::setRequestProperty);
    if (!body.isEmpty()) {
      request.setRequestProperty("Content-Type", "application/json");
      request.setDoOutput(true);
      request.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
    }
    int status = request.getResponseCode();
    String tag = request.getHeaderField("ETag");
    try (InputStream answer =
        status == PRECONDITION_FAILED ? request.getErrorStream() : request.getInputStream()) {
      return new HttpCall(
          status,
          tag == null ? "" : tag,
          new String(answer.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  static HttpCall get(String url) throws IOException {
    return of("GET", url, Map.of(), "");
  }

  static HttpCall post(String url, String body) throws IOException {
    return of("POST", url, Map.of(), body);
  }

  boolean isRefused() {
    return status == PRECONDITION_FAILED;
  }
}

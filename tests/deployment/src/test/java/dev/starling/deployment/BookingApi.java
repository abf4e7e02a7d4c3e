package dev.starling.deployment;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The settings with which {@code examples/bookings} is deployed, and calls of its routes. */
final class BookingApi {
  static final int LIMIT = 15;
  static final Duration WINDOW = Duration.ofSeconds(5);

  /** Longer than any fault, and short enough that the store soon stops growing. */
  static final Duration RETENTION = Duration.ofMinutes(3);

  static final List<String> SETTINGS =
      List.of(
          "--bookings.limit=" + LIMIT,
          "--bookings.window=" + WINDOW,
          "--bookings.retention=" + RETENTION,
          "--bookings.cron=*/" + Ledgers.PERIOD.toSeconds() + " * * * * *");

  static final int NO_ANSWER = 0;
  static final int OK = 200;
  static final int BOOKED = 201;
  static final int NOT_FOUND = 404;
  static final int IN_PROGRESS = 409;
  static final int NO_SEAT = 410;
  static final int LIMITED = 429;

  private static final int TIMEOUT_MILLIS = 20_000;

  record Answer(int status, boolean replayed, String body) {
    boolean isFinal() {
      return status == BOOKED || status == NO_SEAT;
    }
  }

  private BookingApi() {}

  static Answer get(Instance instance, String path) {
    return call(instance, "GET", path, Map.of());
  }

  static Answer put(Instance instance, String path) {
    return call(instance, "PUT", path, Map.of());
  }

  static Answer book(Instance instance, String show, String tenant, String key) {
    Map<String, String> headers = Map.of("Tenant", tenant, "Idempotency-Key", key);
    return call(instance, "POST", "/shows/" + show + "/bookings", headers);
  }

  private static Answer call(
      Instance instance, String method, String path, Map<String, String> headers) {
    URI uri = URI.create("http://" + instance.host().address() + ":8080" + path);
    try {
      HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      try {
        http.setRequestMethod(method);
        http.setConnectTimeout(TIMEOUT_MILLIS);
        http.setReadTimeout(TIMEOUT_MILLIS);
        http.setRequestProperty("Accept", "*/*");
        http.setRequestProperty("Connection", "close");
        headers.forEach(http::setRequestProperty);
        if (!method.equals("GET")) {
          // Otherwise the JDK repeats a failed request by itself, and the ledger misses that.
          http.setFixedLengthStreamingMode(0);
          http.setDoOutput(true);
          http.getOutputStream().close();
        }
        return read(http);
      } finally {
        http.disconnect();
      }
    } catch (IOException e) {
      return new Answer(NO_ANSWER, false, e.toString());
    }
  }

  private static Answer read(HttpURLConnection http) throws IOException {
    int status = http.getResponseCode();
    InputStream body = status < 400 ? http.getInputStream() : http.getErrorStream();
    return new Answer(
        status,
        Boolean.parseBoolean(http.getHeaderField("Idempotent-Replayed")),
        body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8));
  }
}

package dev.starling.discovery.kubernetes;

import dev.starling.discovery.internal.JsonReader;
import dev.starling.discovery.internal.OneLine;
import dev.starling.erldist.support.Daemons;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the Kubernetes API, and lists objects page by page, with the credentials of the
 * pod's service account. Thread-safe.
 */
final class KubernetesClient {
  /** Maximum number of objects per page. A pod takes about 10 KB. */
  static final int PAGE_OBJECTS = 250;

  static final int MAX_PAGES = 40;
  static final int MAX_PAGE_BYTES = 16 << 20;

  /** As in the Go client of Kubernetes. */
  static final int MAX_RETRIES = 10;

  /** So that one wrong header does not end all requests for days. */
  private static final long MAX_RETRY_AFTER_SECONDS = 60;

  private static final int OK = 200;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int SERVER_ERRORS = 500;

  private final URI server;
  private final ServiceAccount account;
  private byte[] authorities = {};
  private @Nullable HttpClient client;
  private volatile @Nullable Pause pause;

  /** A response with {@code Retry-After}, and the time before which no request is sent. */
  private record Pause(HttpResponse<byte[]> response, long untilNanos) {}

  KubernetesClient(URI server, ServiceAccount account) {
    this.server = server;
    this.account = account;
  }

  /**
   * Lists all objects at a path that have these labels.
   *
   * @param labelSelector {@code key=value}, or several separated by commas
   * @param item called for each object, to read it
   * @param limit the timeout for all pages together
   * @return the number of objects
   * @throws IOException if a request fails or a response is not a list; objects read before remain
   *     valid
   */
  int list(String path, String labelSelector, Consumer<JsonReader> item, Duration limit)
      throws IOException, InterruptedException {
    long deadlineNanos = System.nanoTime() + limit.toNanos();
    String uri = path + "?labelSelector=" + encode(labelSelector) + "&limit=" + PAGE_OBJECTS;
    String next = "";
    int count = 0;
    for (int page = 0; page < MAX_PAGES; page++) {
      String from = next.isEmpty() ? "" : "&continue=" + encode(next);
      byte[] answer = get(server.resolve(uri + from), deadlineNanos, limit);
      Page read = readPage(answer, item);
      count += read.objects;
      next = read.next;
      if (next.isEmpty()) {
        return count;
      }
    }
    throw new IOException(
        "there are more than " + MAX_PAGES * PAGE_OBJECTS + " objects at " + path);
  }

  private static String encode(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }

  /** The number of objects on a page, and the token for the next one; empty on the last page. */
  private record Page(int objects, String next) {}

  private static Page readPage(byte[] answer, Consumer<JsonReader> item) throws IOException {
    String[] next = {""};
    boolean[] list = {false};
    int[] objects = {0};
    JsonReader.readObject(
        new ByteArrayInputStream(answer),
        (json, name) -> {
          if (name.equals("items")) {
            list[0] = true;
            json.array(() -> {
              objects[0]++;
              item.accept(json);
            });
          } else if (name.equals("metadata")) {
            json.object(field -> {
              String text = json.text();
              next[0] = field.equals("continue") && text != null ? text : next[0];
            });
          }
        });
    if (!list[0]) {
      throw new IOException("the answer of the API server has no items");
    }
    return new Page(objects[0], next[0]);
  }

  private byte[] get(URI uri, long deadlineNanos, Duration limit)
      throws IOException, InterruptedException {
    HttpResponse<byte[]> response =
        send(HttpRequest.newBuilder(uri), MAX_PAGE_BYTES, deadlineNanos, limit);
    if (response.statusCode() != OK) {
      String resource = uri.getPath().substring(uri.getPath().lastIndexOf('/') + 1);
      throw refusal(response, "list " + resource);
    }
    return response.body();
  }

  /**
   * Sends a request with the present token, and returns the response whatever its status is. If the
   * server asks for a pause, repeats the request after it. If the pause lasts beyond the deadline,
   * sends nothing and returns the response that asked for it.
   *
   * @param limit the timeout from which the deadline was computed, for the error message
   * @throws IOException if there is no complete response of at most {@code maxBytes} in time
   */
  HttpResponse<byte[]> send(
      HttpRequest.Builder request, int maxBytes, long deadlineNanos, Duration limit)
      throws IOException, InterruptedException {
    for (int retries = 0; ; retries++) {
      Pause asked = pause;
      if (asked != null) {
        if (asked.untilNanos - deadlineNanos >= 0) {
          return asked.response;
        }
        TimeUnit.NANOSECONDS.sleep(asked.untilNanos - System.nanoTime());
      }
      HttpResponse<byte[]> response = sendOnce(request, maxBytes, deadlineNanos, limit);
      Pause next = pauseIn(response);
      pause = next;
      // After a server error a write may have happened, and its repetition would look like a
      // conflict.
      boolean isRepeatable =
          response.statusCode() == TOO_MANY_REQUESTS || response.request().method().equals("GET");
      if (next == null || !isRepeatable || retries == MAX_RETRIES) {
        return response;
      }
    }
  }

  private static @Nullable Pause pauseIn(HttpResponse<byte[]> response) {
    String seconds = response.headers().firstValue("Retry-After").orElse("");
    if ((response.statusCode() != TOO_MANY_REQUESTS && response.statusCode() < SERVER_ERRORS)
        || !seconds.matches("[0-9]{1,18}")) {
      return null;
    }
    long nanos =
        TimeUnit.SECONDS.toNanos(Math.min(Long.parseLong(seconds), MAX_RETRY_AFTER_SECONDS));
    return new Pause(response, System.nanoTime() + nanos);
  }

  private HttpResponse<byte[]> sendOnce(
      HttpRequest.Builder request, int maxBytes, long deadlineNanos, Duration limit)
      throws IOException, InterruptedException {
    request
        .setHeader("Authorization", "Bearer " + account.token())
        .setHeader("Accept", "application/json");
    HttpClient http = client();
    HttpRequest built = request.build();
    // sendAsync completes in the common pool, and the timeout of a request does not cover the body.
    var answer = new FutureTask<>(() -> http.send(built, _ -> new BoundedBody(maxBytes)));
    Daemons.start("starling-kubernetes-request", answer);
    try {
      return answer.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new IOException(
          "the API server at " + server + " took longer than " + limit.toMillis() + " ms", e);
    } catch (ExecutionException e) {
      throw new IOException("the API server at " + server + ": " + OneLine.of(e), e);
    } finally {
      // Aborts the request if it is still running.
      answer.cancel(true);
    }
  }

  /** Returns the HTTP client. Creates a new one if the CA certificates have changed. */
  private synchronized HttpClient client() throws IOException {
    byte[] current = account.caCertificates();
    HttpClient made = client;
    if (made == null || !Arrays.equals(current, authorities)) {
      made =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .proxy(HttpClient.Builder.NO_PROXY)
              .sslContext(account.tlsContext())
              .build();
      client = made;
      authorities = current;
    }
    return made;
  }

  /**
   * Describes an error response in one line.
   *
   * @param permission what a Role must allow, such as {@code list pods}
   */
  static IOException refusal(HttpResponse<byte[]> response, String permission) {
    int status = response.statusCode();
    return new IOException(
        "the API server answers " + status + reason(response.body()) + hint(status, permission));
  }

  private static String hint(int status, String permission) {
    return switch (status) {
      case 401 -> "; is the token of the service account one of this cluster?";
      case 403 -> "; allow the service account of this pod to " + permission + ", by a Role";
      default -> "";
    };
  }

  /** Returns the message in the {@code Status} object of an error response, in one short line. */
  private static String reason(byte[] body) {
    String[] message = {""};
    try {
      JsonReader.readObject(
          new ByteArrayInputStream(body),
          (json, name) -> {
            String text = json.text();
            message[0] = name.equals("message") && text != null ? text : message[0];
          });
    } catch (IOException e) {
      message[0] = new String(body, StandardCharsets.UTF_8);
    }
    String line = OneLine.of(message[0]);
    return line.isEmpty() ? "" : ": " + line;
  }
}

package dev.starling.app.client;

import dev.starling.server.internal.LocalToken;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.SocketException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.client5.http.classic.HttpClient;
import org.apache.hc.core5.http.HttpEntity;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * HTTP client for one running node. It takes no answer of a proxy or of another server for that of
 * a node, and gets any name or key through a proxy. Thread-safe.
 */
public final class ApiClient {
  private static final String JSON = "application/json";
  private static final byte[] NO_BODY = {};
  private static final int MAX_SHORT_BYTES = 1 << 20;

  /** Statuses that mean the same from a proxy as from a node. */
  private static final Set<Integer> OF_PROXIES = Set.of(413, 502, 503, 504);

  private final NodeUrl url;
  private final @Nullable String token;
  private final @Nullable SSLSocketFactory tls;
  private final HttpClient http;
  private final Duration patience;

  /** Has the connections that stay open; null if each request gets its own. */
  private final @Nullable HttpClient kept;

  public ApiClient(URI base, @Nullable String token) {
    this(NodeUrl.parse(base.toString()), token, null);
  }

  /**
   * Creates a client for the node at {@code url}.
   *
   * @param token bearer token; null for the one that a node on this host may have made
   * @param tls defines the trusted certificate authorities; null for the defaults of this JVM
   */
  public ApiClient(NodeUrl url, @Nullable String token, @Nullable SSLSocketFactory tls) {
    this(url, token, tls, HttpCall.newClient(url, tls), Duration.ZERO, null);
  }

  private ApiClient(
      NodeUrl url,
      @Nullable String token,
      @Nullable SSLSocketFactory tls,
      HttpClient http,
      Duration patience,
      @Nullable HttpClient kept) {
    this.url = url;
    this.token = token;
    this.tls = tls;
    this.http = http;
    this.patience = patience;
    this.kept = kept;
  }

  /** Returns a client for requests that ask the node to wait this long, at most 24 days. */
  public ApiClient waiting(Duration wait) {
    return new ApiClient(url, token, tls, http, wait, kept);
  }

  /**
   * Returns a client that keeps its connections open, since a million requests would otherwise use
   * up the ports of the machine. Its requests must be safe to repeat, because a server may close an
   * idle connection at any time.
   */
  public ApiClient keepingConnections() {
    return new ApiClient(url, token, tls, http, patience, HttpCall.newClient(url, tls));
  }

  /**
   * Sends a GET request to {@code path}.
   *
   * @throws NotReachableException if no node answers
   * @throws ApiException if the node refuses
   */
  public JsonNode get(String path) throws NotReachableException, ApiException {
    return send("GET", path, NO_BODY);
  }

  /**
   * Sends a request to {@code path}. Without a body if {@code json} is empty.
   *
   * @return the response; a missing node if it has no body
   * @throws NotReachableException if no node answers
   * @throws ApiException if the node refuses
   */
  public JsonNode send(String method, String path, byte[] json)
      throws NotReachableException, ApiException {
    return request(method, path, json).body();
  }

  /**
   * A successful response.
   *
   * @param body a missing node if there is none
   * @param headers by name, in any case
   */
  public record Response(JsonNode body, Map<String, String> headers) {
    /** Returns a header, or an empty string. */
    public String header(String name) {
      return headers.getOrDefault(name, "");
    }
  }

  /** Same as {@link #send}, and also returns the headers. */
  public Response request(String method, String path, byte[] json)
      throws NotReachableException, ApiException {
    return request(method, path, json, Map.of());
  }

  /** Same as {@link #request(String, String, byte[])}, with more headers in printable ASCII. */
  public Response request(String method, String path, byte[] json, Map<String, String> more)
      throws NotReachableException, ApiException {
    Map<String, String> headers = new LinkedHashMap<>(more);
    headers.put("Accept", JSON);
    if (json.length > 0) {
      headers.put("Content-Type", JSON);
    }
    try (HttpCall call = call(method, path, headers, json)) {
      String body = new String(call.body().readAllBytes(), StandardCharsets.UTF_8);
      return new Response(AnyJson.MAPPER.readTree(body), call.headers());
    } catch (IOException e) {
      throw notReachable(e);
    } catch (JacksonException e) {
      throw noNode();
    }
  }

  /**
   * Saves the response to a GET request in a file, which it replaces.
   *
   * @param received is told how many bytes have arrived
   * @throws NotReachableException if no node answers
   * @throws ApiException if the node refuses
   * @throws IOException if the file cannot be written
   */
  public void download(String path, Path file, LongConsumer received)
      throws NotReachableException, ApiException, IOException {
    try (OutputStream out = Files.newOutputStream(file);
        HttpCall call = open(path)) {
      HttpCall.copy(call.body(), out, received);
    }
  }

  /** Reads the body of a response while it arrives. */
  public interface BodyReader {
    void read(InputStream body) throws IOException, ApiException;
  }

  /**
   * Passes the response to a GET request to a reader.
   *
   * @throws NotReachableException if no node answers, or the connection breaks
   * @throws ApiException if the node refuses
   */
  public void read(String path, BodyReader reader) throws NotReachableException, ApiException {
    try (HttpCall call = open(path)) {
      reader.read(call.body());
    } catch (IOException e) {
      throw notReachable(e);
    }
  }

  /**
   * Sends a stream as the body of a POST request, and passes each line of JSON in the response to
   * {@code lines}.
   *
   * @param sent receives the number of bytes that were sent so far
   * @throws NotReachableException if no node answers, or the connection breaks
   * @throws ApiException if the node refuses
   * @throws java.io.UncheckedIOException if {@code body} cannot be read
   */
  public void upload(String path, InputStream body, LongConsumer sent, Consumer<JsonNode> lines)
      throws NotReachableException, ApiException {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Content-Type", "application/x-ndjson");
    try (HttpCall call =
        successful(exchange("POST", path, headers, HttpCall.chunked(body, sent)))) {
      BufferedReader response =
          new BufferedReader(new InputStreamReader(call.body(), StandardCharsets.UTF_8));
      for (String line = response.readLine(); line != null; line = response.readLine()) {
        lines.accept(AnyJson.MAPPER.readTree(line));
      }
    } catch (IOException e) {
      throw notReachable(e);
    } catch (JacksonException e) {
      throw noNode();
    }
  }

  /**
   * Checks that the node has a path, and that this client may use it.
   *
   * @throws ApiException with the status 404 if it has not
   */
  public void requirePath(String path) throws NotReachableException, ApiException {
    send("OPTIONS", path, NO_BODY);
  }

  private HttpCall open(String path) throws NotReachableException, ApiException {
    try {
      return call("GET", path, new LinkedHashMap<>(), NO_BODY);
    } catch (IOException e) {
      throw notReachable(e);
    }
  }

  /**
   * Opens the stream of events.
   *
   * @param lastEventId id of the event after which the stream starts; {@code 0} for all events that
   *     the node has kept, null for new events only
   */
  public EventStream events(@Nullable String lastEventId)
      throws NotReachableException, ApiException {
    return stream("/api/v1/events", lastEventId);
  }

  /** Same as {@link #events}, for the stream at {@code path}. */
  public EventStream stream(String path, @Nullable String lastEventId)
      throws NotReachableException, ApiException {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Accept", "text/event-stream");
    if (lastEventId != null) {
      headers.put("Last-Event-ID", lastEventId);
    }
    try {
      ApiClient patient = waiting(EventStream.SILENCE.minus(HttpCall.ANSWER_TIMEOUT));
      return new EventStream(patient.call("GET", path, headers, NO_BODY), lastEventId);
    } catch (IOException e) {
      throw notReachable(e);
    }
  }

  /** Returns the successful response of a node. */
  private HttpCall call(String method, String path, Map<String, String> headers, byte[] body)
      throws IOException, ApiException {
    return successful(exchange(method, ApiPath.parse(path).safe(), headers, HttpCall.whole(body)));
  }

  /** Returns a response if it is a success of a node; otherwise closes it. */
  private HttpCall successful(HttpCall call) throws IOException, ApiException {
    try {
      if (!isMarked(call)) {
        throw isSuccess(call) || isProblem(call) ? noNode() : foreignError(call);
      }
      if (!isSuccess(call)) {
        throw refusal(call);
      }
      return call;
    } catch (IOException | ApiException e) {
      call.close();
      throw e;
    }
  }

  private static boolean isMarked(HttpCall call) {
    return !call.header("Starling-Api").isEmpty();
  }

  private static boolean isSuccess(HttpCall call) {
    return call.status() / 100 == 2;
  }

  private static boolean isProblem(HttpCall call) {
    return call.header("Content-Type").startsWith("application/problem+json");
  }

  private HttpCall exchange(
      String method, String path, Map<String, String> headers, HttpEntity body) throws IOException {
    String userInfo = url.userInfo();
    // A node makes its own token anew at each start.
    String bearer =
        token == null && userInfo == null ? LocalToken.read(url.host(), url.port()) : token;
    if (bearer != null) {
      headers.put("Authorization", "Bearer " + bearer);
    } else if (userInfo != null) {
      byte[] credentials =
          URLDecoder.decode(userInfo.replace("+", "%2B"), StandardCharsets.UTF_8)
              .getBytes(StandardCharsets.UTF_8);
      headers.put("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
    }
    if (kept != null) {
      try {
        return new HttpCall(kept, url, method, path, headers, body, patience);
      } catch (HttpCall.NoAnswerException | SocketException | SSLException e) {
        // The server may have closed the connection since the last request.
      }
    }
    headers.put("Connection", "close");
    return new HttpCall(http, url, method, path, headers, body, patience);
  }

  private NotReachableException notReachable(IOException cause) {
    String why = FailureText.describe(cause, url);
    boolean answers = cause instanceof SSLException || cause instanceof HttpCall.NotHttpException;
    return new NotReachableException(
        answers
            ? "the request to the node at %s failed: %s".formatted(url, why)
            : "no node answers at %s: %s; start one with \"starling node\", or name another with --url"
                .formatted(url, why),
        why,
        cause,
        !FailureText.isBeforeRequest(cause));
  }

  private ApiException noNode() {
    return new ApiException("the server at " + url + " is not a Starling node");
  }

  /**
   * Describes an error that is not from a node. Callers must not read its 404 or 409 as a node's.
   */
  private ApiException foreignError(HttpCall call) {
    int status = call.status();
    String location = call.header("Location");
    if (status / 100 == 3 && !location.isEmpty()) {
      return new ApiException(
          "the server redirects to " + location + "; use this address with --url");
    }
    String advice =
        switch (status) {
          case 401, 403, 407 -> "; it refuses access";
          case 404 -> "; check the path in --url";
          case 413 -> "; raise its limit for the size of requests";
          case 502, 503, 504 -> "; it gets no answer from the node";
          default -> "";
        };
    return new ApiException(
        "a proxy or another server at %s answers with HTTP status %d%s"
            .formatted(url, status, advice),
        OF_PROXIES.contains(status) ? status : 0);
  }

  private static ApiException refusal(HttpCall call) throws IOException {
    return new ApiException(
        shortJson(call).path("detail").asString("HTTP status " + call.status()), call.status());
  }

  /** Reads a body that may come from any server; a missing node unless it is short JSON. */
  private static JsonNode shortJson(HttpCall call) throws IOException {
    try {
      return AnyJson.MAPPER.readTree(call.body().readNBytes(MAX_SHORT_BYTES));
    } catch (JacksonException e) {
      return MissingNode.getInstance();
    }
  }
}

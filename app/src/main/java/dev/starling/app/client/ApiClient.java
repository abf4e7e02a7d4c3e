package dev.starling.app.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** HTTP client for one running node. */
public final class ApiClient {
  private static final String JSON = "application/json";
  private static final byte[] NO_BODY = {};

  private final NodeUrl url;
  private final @Nullable String token;
  private final @Nullable SSLSocketFactory tls;

  public ApiClient(URI base, @Nullable String token) {
    this(NodeUrl.parse(base.toString()), token, null);
  }

  /**
   * Creates a client for the node at {@code url}.
   *
   * @param token bearer token, null for none
   * @param tls defines the trusted certificate authorities; null for the defaults of this JVM
   */
  public ApiClient(NodeUrl url, @Nullable String token, @Nullable SSLSocketFactory tls) {
    this.url = url;
    this.token = token;
    this.tls = tls;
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
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Accept", JSON);
    if (json.length > 0) {
      headers.put("Content-Type", JSON);
    }
    try (HttpCall call = call(method, path, headers, json)) {
      String body = new String(call.body().readAllBytes(), StandardCharsets.UTF_8);
      if (call.status() / 100 != 2) {
        throw refusal(call, body);
      }
      return new Response(AnyJson.MAPPER.readTree(body), call.headers());
    } catch (IOException e) {
      throw notReachable(e);
    } catch (JacksonException e) {
      throw new ApiException("the server at " + url + " is not a Starling node");
    }
  }

  /**
   * Saves the response to a GET request in a file, which it replaces.
   *
   * @throws NotReachableException if no node answers
   * @throws ApiException if the node refuses
   * @throws IOException if the file cannot be written
   */
  public void download(String path, Path file)
      throws NotReachableException, ApiException, IOException {
    download(path, file, bytes -> {});
  }

  /** Same as {@link #download(String, Path)}, and reports how many bytes have arrived. */
  public void download(String path, Path file, LongConsumer received)
      throws NotReachableException, ApiException, IOException {
    try (OutputStream out = Files.newOutputStream(file);
        HttpCall call = open(path)) {
      if (call.status() / 100 != 2) {
        throw refusal(call, new String(call.body().readAllBytes(), StandardCharsets.UTF_8));
      }
      HttpCall.copy(call.body(), out, received);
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
    try (HttpCall call = call("POST", path, headers, HttpCall.chunked(body, sent))) {
      if (call.status() / 100 != 2) {
        throw refusal(call, new String(call.body().readAllBytes(), StandardCharsets.UTF_8));
      }
      BufferedReader response =
          new BufferedReader(new InputStreamReader(call.body(), StandardCharsets.UTF_8));
      for (String line = response.readLine(); line != null; line = response.readLine()) {
        lines.accept(AnyJson.MAPPER.readTree(line));
      }
    } catch (IOException e) {
      throw notReachable(e);
    } catch (JacksonException e) {
      throw new ApiException("the server at " + url + " is not a Starling node");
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

  private HttpCall open(String path) throws NotReachableException {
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
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Accept", "text/event-stream");
    if (lastEventId != null) {
      headers.put("Last-Event-ID", lastEventId);
    }
    try {
      HttpCall call = call("GET", "/api/v1/events", headers, NO_BODY);
      if (call.status() == 200) {
        return new EventStream(call, lastEventId);
      }
      try (call) {
        throw refusal(call, new String(call.body().readAllBytes(), StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      throw notReachable(e);
    }
  }

  private HttpCall call(String method, String path, Map<String, String> headers, byte[] body)
      throws IOException {
    return call(method, path, headers, HttpCall.whole(body, !method.equals("GET")));
  }

  private HttpCall call(
      String method, String path, Map<String, String> headers, HttpCall.Content body)
      throws IOException {
    String userInfo = url.userInfo();
    if (token != null) {
      headers.put("Authorization", "Bearer " + token);
    } else if (userInfo != null) {
      byte[] credentials =
          URLDecoder.decode(userInfo.replace("+", "%2B"), StandardCharsets.UTF_8)
              .getBytes(StandardCharsets.UTF_8);
      headers.put("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
    }
    return new HttpCall(url, tls, method, path, headers, body);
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

  private static ApiException refusal(HttpCall call, String body) {
    String location = call.header("Location");
    if (call.status() / 100 == 3 && !location.isEmpty()) {
      return new ApiException(
          "the server redirects to " + location + "; use this address with --url");
    }
    String status = "HTTP status " + call.status();
    try {
      return new ApiException(
          AnyJson.MAPPER.readTree(body).path("detail").asString(status), call.status());
    } catch (JacksonException e) {
      return new ApiException(status, call.status());
    }
  }
}

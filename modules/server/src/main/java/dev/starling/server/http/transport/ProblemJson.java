package dev.starling.server.http.transport;

import dev.starling.server.json.Json;
import io.netty.handler.codec.http.FullHttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Errors as {@code application/problem+json} (RFC 9457). */
final class ProblemJson {
  static final String MEDIA_TYPE = "application/problem+json";

  private ProblemJson() {}

  /** Returns the fields of an error. */
  static Map<String, Object> of(HttpStatus status, String detail, @Nullable String path) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("type", "about:blank");
    fields.put("title", status.title());
    fields.put("status", status.code());
    fields.put("detail", detail);
    if (path != null) {
      fields.put("instance", path);
    }
    return fields;
  }

  /** Returns the response to a request that reaches no endpoint. */
  static FullHttpResponse response(HttpStatus status, String detail) {
    byte[] content = Json.text(of(status, detail, null)).getBytes(StandardCharsets.UTF_8);
    FullHttpResponse response = status.response(content);
    response.headers().set("Content-Type", MEDIA_TYPE);
    return response;
  }
}

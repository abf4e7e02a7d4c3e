package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An OpenAPI document, against which JSON is checked. Here, unlike for clients, a field that it
 * does not describe is an error.
 */
final class OpenApi {
  private final JsonNode document;
  private final SchemaRegistry schemas =
      SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
  private final Map<String, JsonNode> operations = new TreeMap<>();

  OpenApi(JsonNode served) {
    document = served.deepCopy();
    document
        .findParents("properties")
        .forEach(schema -> schema.asObject().put("additionalProperties", false));
    for (var path : document.get("paths").properties()) {
      for (var method : path.getValue().properties()) {
        if (!method.getKey().equals("parameters")) {
          operations.put(
              method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), method.getValue());
        }
      }
    }
  }

  /** Returns the operations by their routes, such as {@code GET /api/v1/maps/{name}}. */
  Map<String, JsonNode> operations() {
    return operations;
  }

  String routeOf(String method, String path) {
    return operations.keySet().stream()
        .filter(route -> (method + " " + path).matches(route.replaceAll("\\{\\w+}", "[^/]+")))
        .findAny()
        .orElseThrow(() -> new AssertionError("openapi.json lacks " + method + " " + path));
  }

  JsonNode resolve(JsonNode part) {
    return part.has("$ref") ? document.requiredAt(part.get("$ref").asString().substring(1)) : part;
  }

  void assertValid(JsonNode schema, String json) {
    ObjectNode whole = schema.deepCopy().asObject().set("components", document.get("components"));
    assertEquals(
        List.of(),
        schemas.getSchema(whole).validate(Api.MAPPER.readTree(json)),
        "openapi.json does not describe " + json);
  }
}

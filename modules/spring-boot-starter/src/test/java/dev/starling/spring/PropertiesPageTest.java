package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.support.GeneratedPage;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Generates {@code docs/reference/spring-properties.md} from the configuration metadata, which
 * Spring Boot's annotation processor makes of the {@code @param} lines of the properties.
 */
class PropertiesPageTest {
  private static final String HEAD =
      """
      These are the properties of the [Spring Boot starter](docs/guides/spring-boot.md). Most mean the
      same as an [option of `starling node`](docs/reference/cli.md#starling-node) or a method of
      `SwarmBuilder`.

      An unknown property [fails the start](docs/guides/spring-boot.md#properties). A warning about an
      unresolved placeholder names the property, but not its value.

      | property | type | meaning |
      | --- | --- | --- |
      """;

  @Test
  void thePageIsUpToDate() throws IOException {
    Map<String, String> rows = new TreeMap<>();
    for (JsonNode property : metadata().path("properties")) {
      String name = property.path("name").asString();
      if (name.startsWith("starling.")) {
        rows.put(name, row(name, property));
      }
    }
    assertTrue(rows.containsKey("starling.cookie-file"), rows::toString);

    GeneratedPage.check(
        getClass(),
        "docs/reference/spring-properties.md",
        "Spring properties",
        HEAD + String.join("", rows.values()));
  }

  private static String row(String name, JsonNode property) {
    String meaning = property.path("description").asString("");
    assertFalse(meaning.isEmpty(), name + " has no description");
    JsonNode value = property.path("defaultValue");
    if (!value.isMissingNode() && !meaning.contains("Default:")) {
      meaning += " Default: " + value.asString() + ".";
    }
    String type = property.path("type").asString().replaceAll("<.*", "").replaceAll(".*[.$]", "");
    String key = type.equals("Map") ? name + ".*" : name;
    return "| `" + key + "` | " + type + " | " + meaning + " |\n";
  }

  private static JsonNode metadata() throws IOException {
    try (InputStream metadata =
        SwarmProperties.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
      assertNotNull(metadata, "the annotation processor of Spring Boot has run");
      return JsonMapper.shared().readTree(metadata);
    }
  }
}

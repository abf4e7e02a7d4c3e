package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.spring.internal.settings.TypedProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** A secret whose placeholder is not resolved would be a text that everybody can read. */
class PlaceholdersTest {
  @RegisterExtension final Contexts contexts = new Contexts();
  @RegisterExtension final Warnings log = new Warnings();

  private static List<String> warnings(String key, String value) {
    var environment = new StandardEnvironment();
    Map<String, Object> values = Map.of(key, value);
    var sources = environment.getPropertySources();
    sources.addFirst(new MapPropertySource("store", Map.of("shop.known", "s3cret")));
    sources.addFirst(
        key.startsWith("STARLING")
            ? new SystemEnvironmentPropertySource("test-systemEnvironment", values)
            : new MapPropertySource("file", values));
    List<String> warnings = new ArrayList<>();
    var handler = new TypedProperties(BindHandler.DEFAULT, warnings::add);
    Binder binder = Binder.get(environment);
    binder.bindOrCreate("starling", Bindable.of(SwarmProperties.class), handler);
    binder.bindOrCreate("starling", Bindable.of(NodeProperties.class), handler);
    binder.bindOrCreate("starling.http", Bindable.of(HttpProperties.class), handler);
    return warnings;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "${SHOP_TOKEN}",
        "${shop.swarm.admin-token}",
        "${shop.swarm.adminToken}",
        "${shop.tokens[0]}",
        "${shop.tokens[eu/1]}",
        "${/secrets/shop/token}",
        "${sm@shop-token}",
        "${shop.first:${shop.second}}",
        "${shop.${shop.stage}.token}",
        "${shop.known}-${shop.suffix}",
        "${shop.token",
        "#{environment['shop.token']}",
        "@shop.token@"
      })
  void eachFormGetsAWarningWithoutTheValue(String value) {
    List<String> warnings = warnings("starling.http.token", value);
    assertEquals(1, warnings.size(), warnings.toString());
    String warning = warnings.get(0);
    assertTrue(warning.startsWith("starling.http.token: the value has a variable that"), warning);
    assertFalse(warning.matches("(?i).*(s3cret|shop).*"), warning);
  }

  @ParameterizedTest
  @CsvSource({
    "starling.cookie, starling.cookie",
    "STARLING_COOKIE, starling.cookie",
    "starling.formerCookie, starling.former-cookie",
    "STARLING_FORMER_COOKIE, starling.former-cookie",
    "starling.http.read_token, starling.http.read-token",
    "STARLING_HTTP_READTOKEN, starling.http.read-token",
    "starling.discovery.options.gossip-secret, starling.discovery.options.gossip-secret",
    "starling.discovery.options.query, starling.discovery.options.query"
  })
  void eachSpellingOfEachSecretIsNamed(String key, String property) {
    List<String> warnings = warnings(key, "${shop.swarm.absent}");
    assertEquals(1, warnings.size(), warnings.toString());
    assertTrue(warnings.get(0).startsWith(property + ": "), warnings.get(0));
  }

  @ParameterizedTest
  @ValueSource(strings = {"${shop.known}", "${shop.absent:other}", "a$b{c}d", "@a@b", "x#{y}"})
  void aRealSecretGetsNone(String value) {
    assertEquals(List.of(), warnings("starling.http.token", value));
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(
      strings = {
        "starling.cookie",
        "starling.former-cookie",
        "starling.http.token",
        "starling.http.read-token"
      })
  void aSecretThatIsOnlyAPlaceholderStopsTheStart(String property) {
    Throwable error =
        assertThrows(
            RuntimeException.class,
            () ->
                contexts.start(
                    "a",
                    context -> context.register(Http.class),
                    "starling.http.address=127.0.0.1:0",
                    property + "=${shop.swarm.absent}"));
    String cause = String.valueOf(NestedExceptionUtils.getMostSpecificCause(error).getMessage());
    assertTrue(cause.contains("is a placeholder"), cause);
  }

  @ImportAutoConfiguration(SwarmHttpAutoConfiguration.class)
  static class Http {}

  @Test
  @Tag("slow")
  void theStartLogsIt() {
    contexts.start("a", "starling.http.read-token=${shop.swarm.read-token}");
    assertFalse(log.with("starling.http.read-token: the value has a variable").isEmpty());
  }
}

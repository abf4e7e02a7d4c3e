package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.server.http.transport.Access;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each part of a request takes effect, or the client is told. */
class RequestInputTest {
  private static final String TOKEN = "Bearer t0ken";

  private static Swarm node;
  private static Api api;

  @BeforeAll
  static void start() throws Exception {
    node = Swarm.builder().name("input@127.0.0.1").cookie("x").epmd(EpmdMode.NONE).start();
    api = Api.of(node, "t0ken");
  }

  @AfterAll
  static void stop() {
    api.close();
    node.close();
  }

  private static HttpResponse<String> send(String method, String path, String body)
      throws Exception {
    return api.send(method, "/api/v1" + path, body, "Authorization", TOKEN);
  }

  private static String raw(String line, String header) throws Exception {
    return api.raw(line, "Host: h", "Authorization: " + TOKEN, header);
  }

  private static String warning(HttpResponse<String> response) {
    return response.headers().firstValue("Starling-Warning").orElse("");
  }

  private static Set<String> keys(String map) {
    return node.map(map, String.class, Value.class).asMap().keySet();
  }

  @Test
  void aConditionOnAnotherChangeThanThatOfAnEntryIsRefused() throws Exception {
    assertEquals(204, send("PUT", "/maps/conditions/k", "1").statusCode());
    for (String header : List.of("If-Match", "If-None-Match", "If-Unmodified-Since")) {
      for (String call :
          List.of(
              "DELETE sets/conditions/k",
              "POST maps/conditions",
              "PUT sets/conditions/k",
              "PUT overlay/entities/k")) {
        String[] parts = call.split(" ", 2);
        String body = "{\"remove\":[\"k\"]}";
        HttpResponse<String> answer =
            api.send(parts[0], "/api/v1/" + parts[1], body, "Authorization", TOKEN, header, "*");
        assertEquals(422, answer.statusCode(), call);
      }
    }
    assertEquals("1", send("GET", "/maps/conditions/k", "").body());
  }

  @Test
  void namesARepeatedPrefix() throws Exception {
    assertTrue(send("GET", "/api/v1/node", "").body().contains("has /api/v1 twice"));
  }

  @Test
  void theQueryCarriesAnyNameAndKey() throws Exception {
    Set<String> keys =
        Set.of("", ".", "..", "a/", "/", "a//b", "%2F", "+ ;?#&=", "ü😀", "\0\n\u009b");
    for (String key : keys) {
      String path = "/maps?segment=a/b&segment=" + URLEncoder.encode(key, StandardCharsets.UTF_8);
      assertEquals(204, send("PUT", path, "1").statusCode(), key);
      assertEquals("1", send("GET", path, "").body(), key);
    }
    assertEquals(keys, keys("a/b"));

    String links =
        send("GET", "/maps?segment=a/b&limit=1", "").headers().firstValue("Link").orElseThrow();
    assertTrue(links.contains("<?limit=1&segment=a%2Fb&after=>"), links);
    assertEquals(404, send("GET", "?segment=backup", "").statusCode());
    assertEquals(404, send("PUT", "/maps/m//", "1").statusCode());
    assertEquals(422, send("PUT", "/maps?segment=&segment=k", "1").statusCode());
    assertEquals(422, send("PUT", "/maps/m?segment=%FF", "1").statusCode());
  }

  @Test
  void unencodedTextIsUtf8OrElseLatin1() throws Exception {
    String utf8 =
        new String("München…😀".getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    for (String end : List.of("/" + utf8, "?segment=q" + utf8, "/Köln")) {
      String response = raw("PUT /api/v1/sets/cities" + end + " HTTP/1.1", "Content-Length: 0");
      assertTrue(response.startsWith("HTTP/1.1 204"), response);
    }
    assertEquals(
        "[\"Köln\",\"München…😀\",\"qMünchen…😀\"]", send("GET", "/sets/cities", "").body());
  }

  @Test
  void aTrailingSlashFromAProxyChangesNoOtherKey() throws Exception {
    for (String response :
        List.of(
            raw("PUT /api/v1/sets/dirs/dir/ HTTP/1.0", "Content-Length: 0"),
            raw("DELETE /api/v1/sets/dirs/dir/ HTTP/1.1", "X-Forwarded-For: 10.0.0.1"),
            raw("DELETE /api/v1/overlay/entities/dir/ HTTP/1.1", "Content-Length: 0"))) {
      assertTrue(response.startsWith("HTTP/1.1 422") && response.contains("?segment="), response);
    }
    assertEquals("[]", send("GET", "/sets/dirs/", "").body());

    assertTrue(warning(send("PUT", "/sets/dirs/dir/", "")).contains("slash"));
    assertEquals("[\"dir\"]", send("GET", "/sets/dirs", "").body());
  }

  @Test
  void aBackupHasFormatTwoAndAChecksum() throws Exception {
    String backup = send("GET", "/backup", "").body();
    assertTrue(backup.startsWith("{\"backup\":2,") && backup.contains("\"checksum\":"), backup);

    HttpResponse<String> refused = send("GET", "/backup?format=1", "");
    assertEquals(422, refused.statusCode());
    assertTrue(refused.body().contains("writes no other format"), refused.body());
  }

  @Test
  void durationsAndNamesHaveTheUsualForms() throws Exception {
    for (String query :
        List.of("ttlMs=90000", "ttl=1m30s", "TTL=PT90S", "ttl_ms=90+s", "ttl=90s&ttl=90s")) {
      HttpResponse<String> put = send("PUT", "/maps/forms/k?" + query, "1");
      assertEquals("204 ", put.statusCode() + " " + warning(put), query);
      String backup = send("GET", "/backup", "").body();
      assertTrue(backup.contains("\"ttlMs\":90000"), backup);
      assertEquals(204, send("DELETE", "/maps/forms/k?ack=ALL&ackTimeout=9s", "").statusCode());
    }
    String message = "{\"to\":\"input@127.0.0.1\",\"priority\":\"CRITICAL\",\"body\":1}";
    assertEquals(200, send("POST", "/messages", message).statusCode());
    assertEquals(200, send("GET", "/entries?limit=1e3&kind=Map", "").statusCode());
    assertEquals(422, send("GET", "/entries?limit=5s", "").statusCode());
  }

  @Test
  void refusesAChangeThatWouldLoseAGuarantee() throws Exception {
    for (String query :
        List.of(
            "ttl=90", "ttl=", "expires=5s", "ttlSeconds=5", "ttl=1s&ttlMs=5", "ack=one&ack=all")) {
      assertEquals(422, send("PUT", "/maps/refused/k?" + query, "1").statusCode(), query);
    }
    assertEquals(Set.of(), keys("refused"));
    assertEquals(422, send("POST", "/counters/refused", "{\"add\":1,\"ttlMs\":5}").statusCode());
    assertEquals("0", send("GET", "/counters/refused", "").body());
  }

  @Test
  @Tag("full")
  void everyCallReportsParametersThatItLacks() throws Exception {
    for (Endpoint endpoint : Api.endpoints(api.handle).all()) {
      String path = endpoint.path().replaceAll("\\{\\w+}", "any");
      String method = endpoint.method() == HttpMethod.GET ? "HEAD" : endpoint.method().name();
      String lacked = endpoint.parameters().contains("ttlMs") ? "expiry" : "ttlMs";

      HttpResponse<String> response =
          api.send(method, path + "?" + lacked + "=5", "", "Authorization", TOKEN);

      String told = method.equals("HEAD") ? warning(response) : response.body();
      assertTrue(told.contains("no parameter") && told.contains(lacked), path + ": " + told);
      assertTrue(response.statusCode() != 500, path);
      assertEquals(!method.equals("HEAD"), told.contains("Nothing was changed"), path);
    }
  }

  @Test
  void otherInputOnlyGetsAWarning() throws Exception {
    HttpResponse<String> busted = send("PUT", "/maps/warned/k?_=1&1700000000&a&b&c", "1");
    assertEquals(204, busted.statusCode());
    assertTrue(warning(busted).contains("\"_\"; it takes ttlMs"), warning(busted));
    assertFalse(warning(busted).contains("\"b\""), "at most three warnings");

    assertTrue(raw("GET /api/v1/maps?x=%zz HTTP/1.1", "A: b").startsWith("HTTP/1.1 200"));
    assertEquals(422, send("PUT", "/maps/warned/k?ttlMs=9000&ttlMs=1", "1").statusCode());
    assertTrue(warning(send("PUT", "/sets/warned/k", "true")).contains("body is ignored"));
    HttpResponse<String> field = send("POST", "/counters/warned", "{\"add\":2,\"a\\r\\nb\":1}");
    assertEquals("2", field.body());
    assertEquals("This call has no field \"a??b\"; it takes add.", warning(field));
  }

  @Test
  void namesAPrefixThatAProxyHasLeft() throws Exception {
    String body = api.get("/starling/api/v1/nodes", "Authorization", TOKEN).body();

    assertTrue(body.contains("the prefix /starling; a proxy must remove it"), body);
  }

  @Test
  void aNodeWithoutATokenWarnsOfAProxy() throws Exception {
    List<String> log = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger(Access.class.getName());
    logger.setFilter(entry -> log.add(entry.getMessage()));
    try (Api open = Api.started()) {
      open.raw("GET /api/v1/node HTTP/1.0", "Host: " + open.url().getAuthority());

      Await.until("the warning", () -> log.toString().contains("through a proxy"));
    } finally {
      logger.setFilter(null);
    }
  }

  @Test
  void behindAProxyOnlyTheOwnPageMayAsk() throws Exception {
    String page = "Starling-Page: 1";
    String domain = "Origin: http://swarm.example";
    try (Api open = Api.started()) {
      String get = "GET /api/v1/node HTTP/1.0";
      String host = "Host: localhost";
      for (String allowed :
          List.of(
              open.raw(get, host, "Origin: http://10.0.0.1:81", page),
              open.raw(get, host, "Origin: http://[::1]:81", "X-Forwarded-Host: [::1]:81"),
              open.raw(get, host, "Origin: https://swarm.example", "Sec-Fetch-Site: same-origin"),
              open.raw("GET /ui/main.js HTTP/1.0", host, domain),
              api.raw(get, host, domain, page, "Authorization: " + TOKEN))) {
        assertTrue(allowed.startsWith("HTTP/1.1 200"), allowed);
      }
      for (String refused :
          List.of(
              open.raw(get, host, domain, page),
              open.raw(get, host, domain, "X-Forwarded-Host: swarm.example"),
              open.raw(get, host, "Origin: http://10.0.0.2", "X-Forwarded-Host: 10.0.0.1"),
              open.raw(get, host, "Origin: http://localhost:81", "Sec-Fetch-Site: same-site"),
              open.raw("OPTIONS /api/v1/node HTTP/1.0", host, "Origin: http://10.0.0.2"),
              api.raw(get, host, domain, "Authorization: " + TOKEN))) {
        assertTrue(refused.startsWith("HTTP/1.1 403"), refused);
      }
    }
  }
}

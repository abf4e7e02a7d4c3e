package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The calls for named maps, sets and counters. */
class SharedTest {
  private static final String API = "/api/v1/";

  private Api api;

  @BeforeEach
  void start() throws Exception {
    api = Api.started();
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private void assertAnswer(int status, String body, HttpResponse<String> answer) {
    assertEquals(body, answer.body());
    assertEquals(status, answer.statusCode());
  }

  @Test
  void mapsHoldAnyValue() throws Exception {
    assertAnswer(200, "[]", api.get(API + "maps"));
    assertAnswer(200, "{}", api.get(API + "maps/none"));
    for (String value : new String[] {"{\"n\":1}", "[1,2.5]", "\"ü\"", "null"}) {
      assertAnswer(204, "", api.send("PUT", API + "maps/a%2Fb/k%2F1", value));
      assertAnswer(200, value, api.get(API + "maps/a%2Fb/k%2F1"));
    }
    assertAnswer(200, "[\"a/b\"]", api.get(API + "maps"));
    assertAnswer(200, "{\"k/1\":null}", api.get(API + "maps/a%2Fb"));
    assertAnswer(204, "", api.send("DELETE", API + "maps/a%2Fb/k%2F1"));
    assertEquals(404, api.get(API + "maps/a%2Fb/k%2F1").statusCode());
  }

  @Test
  void setsAndCounters() throws Exception {
    assertAnswer(204, "", api.send("PUT", API + "sets/tags/b"));
    assertAnswer(204, "", api.send("PUT", API + "sets/tags/a?ttlMs=60000"));
    assertAnswer(200, "[\"a\",\"b\"]", api.get(API + "sets/tags"));
    assertAnswer(204, "", api.send("DELETE", API + "sets/tags/a"));
    assertAnswer(200, "[\"tags\"]", api.get(API + "sets"));

    assertAnswer(200, "5", api.send("POST", API + "counters/hits", "{\"add\":5}"));
    assertAnswer(200, "3", api.send("POST", API + "counters/hits", "{\"add\":-2}"));
    assertAnswer(200, "3", api.get(API + "counters/hits"));
    assertAnswer(200, "{\"hits\":3}", api.get(API + "counters"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"maps", "sets"})
  void removesAListOfKeys(String kinds) throws Exception {
    String path = API + kinds + "/m";
    for (String place : List.of("/a", "/b", "/c", "?segment=", "2/a")) {
      assertEquals(204, api.send("PUT", path + place, "1").statusCode());
    }
    String all = api.get(path).body();
    String longest = "\"" + "x".repeat(188) + "\",";
    assertAnswer(200, "0", remove(path, ""));
    assertEquals(422, remove(path, "\"a\",7").statusCode());
    assertEquals(422, remove(path, "\"a\",\"" + "x".repeat(189) + "\"").statusCode());
    assertEquals(413, remove(path, longest.repeat(1_000) + "\"a\"").statusCode());
    assertEquals(all, api.get(path).body());

    assertAnswer(200, "1", remove(path, longest.repeat(999) + "\"a\""));
    assertAnswer(200, "2", remove(path, "\"a\",\"b\",\"b\",\"\""));
    assertAnswer(200, kinds.equals("maps") ? "{\"c\":1}" : "[\"c\"]", api.get(path));
    assertAnswer(200, "[\"m\",\"m2\"]", api.get(API + kinds));
  }

  private HttpResponse<String> remove(String path, String keys) throws Exception {
    return api.send("POST", path, "{\"remove\":[" + keys + "]}");
  }

  @ParameterizedTest
  @CsvSource({
    "PUT,    maps/LONG/a,           1,       422, a name has 1 to 64 bytes",
    "PUT,    maps/a/LONG,           1,       422, a key has at most 188 bytes",
    "PUT,    maps/a/%FF,            1,       422, percent-encoded",
    "PUT,    maps/a/b,              {,       400, not JSON",
    "PUT,    maps/a/b?ttlMs=soon,   1,       422, ttlMs is a number of milliseconds",
    "PUT,    maps/a/b?ttlMs=0,      1,       422, 1 ms to 3650 days",
    "DELETE, sets/a/b,              '',      404, There is no",
    "POST,   counters/a,            {},      422, 64-bit integer",
    "POST,   maps/a/b,              1,       405, takes GET or PUT or DELETE only",
    "PUT,    maps/a,                1,       405, takes GET or POST only",
    "POST,   maps/a,                {},      422, needs a list of strings",
    "POST,   sets/a,                [],      422, an object is accepted",
  })
  void invalidRequestsAreExplained(
      String method, String path, String body, int status, String words) throws Exception {
    String full = API + path.replace("LONG", "x".repeat(189));

    HttpResponse<String> answer = api.send(method, full, body);

    assertEquals(status, answer.statusCode(), answer.body());
    assertTrue(
        answer.body().toLowerCase(Locale.ROOT).contains(words.toLowerCase(Locale.ROOT)),
        answer.body());
  }
}

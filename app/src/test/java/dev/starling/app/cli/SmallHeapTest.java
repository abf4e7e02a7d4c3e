package dev.starling.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With 64 MB of heap, oversized input gets a message, and ends no node. */
@Tag("full")
final class SmallHeapTest {
  private static final int AT_ONCE = 16;

  @TempDir Path home;

  @Test
  void aNodeOutlivesManyLargeBodiesAndServesThoseThatFit() throws Exception {
    try (SmallJvm node = SmallJvm.node(home, List.of())) {
      String api = node.fact("http") + "/api/v1/";
      String keys = "{\"remove\":" + list("\"k\"", 250_000) + "}";
      assertEquals(Set.of(413), atOnce("POST", api + "maps/m", keys));
      for (String body :
          List.of(
              list("\"k\"", 500_000),
              list("\"kkkkkkkkkk\"", 100_000),
              list("99", 600_000),
              list("{}", 600_000),
              text(2_000_000),
              text(5_000_000))) {
        String message = "{\"to\":\"a@127.0.0.1\",\"priority\":\"normal\",\"body\":" + body + "}";
        assertEquals(Set.of(413), atOnce("POST", api + "messages", message), node.output());
      }
      assertEquals(Set.of(413), atOnce("PUT", api + "maps/m/k", list("99", 100_000)));
      assertEquals(Set.of(204), atOnce("PUT", api + "maps/m/k", list("99", 9_000)));
      assertEquals(Set.of(204), atOnce("PUT", api + "maps/m/k", "1" + " ".repeat(1_000_000)));
      assertEquals(
          Set.of(204), atOnce("PUT", api + "maps/m/k", '"' + "\\\",".repeat(20_000) + '"'));
    }
  }

  private static String list(String element, int count) {
    return "[" + (element + ",").repeat(count - 1) + element + "]";
  }

  private static String text(int length) {
    return '"' + "x".repeat(length) + '"';
  }

  private static Set<Integer> atOnce(String method, String url, String body) {
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    return IntStream.range(0, AT_ONCE)
        .mapToObj(i -> client.sendAsync(request, HttpResponse.BodyHandlers.discarding()))
        .toList()
        .stream()
        .map(response -> response.join().statusCode())
        .collect(Collectors.toSet());
  }

  @Test
  void inspectRefusesHugeNamesAndTooManyMaps() throws Exception {
    String entry = "{\"kind\":\"map\",\"name\":\"%s\",\"key\":\"k\",\"value\":1}";
    String huge = "n".repeat(900_000);
    assertRefused("is damaged in line 2", 1, 200, i -> entry.formatted(huge + i));
    assertRefused(
        "is damaged in line 2",
        1,
        200,
        i -> "{\"kind\":\"counter\",\"name\":\"" + huge + i + "\",\"value\":1}");
    assertRefused(
        "is incomplete",
        1,
        200,
        i -> "{\"kind\":\"entity\",\"id\":\"e\",\"value\":{\"" + i + huge + "\":1}}");
    assertRefused("more maps and sets than fit", 1, 2_000_000, i -> entry.formatted(i));
  }

  @Test
  void inspectRefusesAValueWithTooManyParts() throws Exception {
    String entry = "{\"kind\":\"map\",\"name\":\"m\",\"key\":\"k\",\"value\":%s}";
    for (String element : List.of("1", "{}", "\"k\"")) {
      String value = list(element, 1_000_000 / (element.length() + 1));
      assertRefused("is damaged in line 2", 1, 1, i -> entry.formatted(value));
    }
  }

  @Test
  void inspectRefusesAnEndlessHistory() throws Exception {
    String name = "w".repeat(240);
    assertRefused(
        "lines of history", 2, Integer.MAX_VALUE, i -> "{\"retired\":\"a@h\",\"incarnation\":1}");
    assertRefused(
        "is incomplete",
        2,
        200_000,
        i -> "{\"writer\":\"" + name + i + "@h\",\"incarnation\":1,\"changes\":1}");
  }

  @Test
  void inspectRefusesEndlessEmptyMembersOfGzip() throws Exception {
    ByteArrayOutputStream empty = new ByteArrayOutputStream();
    new GZIPOutputStream(empty).close();
    assertRefused("members in a row are empty", 200_000, i -> empty.toByteArray());
  }

  private void assertRefused(String cause, int format, int lines, IntFunction<String> line)
      throws Exception {
    String heading = "{\"backup\":" + format + "}\n";
    assertRefused(
        cause, lines, i -> ((i == 0 ? heading : "") + line.apply(i) + "\n").getBytes(UTF_8));
  }

  private void assertRefused(String cause, int parts, IntFunction<byte[]> part) throws Exception {
    try (SmallJvm inspect = new SmallJvm(home, List.of(), "inspect", "-")) {
      try (OutputStream in = new BufferedOutputStream(inspect.input())) {
        for (int i = 0; i < parts; i++) {
          in.write(part.apply(i));
        }
      } catch (IOException e) {
        // The command has stopped reading.
      }
      assertEquals(1, inspect.exitCode(), inspect.output());
      assertTrue(
          inspect.output().matches("(?s).*starling inspect: [^\n]*" + cause + "[^\n]*\n"),
          inspect.output());
    }
  }
}

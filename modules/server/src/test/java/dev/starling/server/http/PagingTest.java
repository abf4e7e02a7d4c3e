package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.server.http.endpoint.Listing;
import dev.starling.swarm.SharedSet;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Lists in pages, with filters. */
@Tag("slow")
class PagingTest {
  private static final String API = "/api/v1/";
  private static final Pattern NEXT = Pattern.compile("<([^>]*)>; rel=\"next\"");
  private static final List<String> KEYS = List.of("", "a b+c", "a/b;c", "b&after=%", "ü😀");

  private Api api;

  @BeforeEach
  void start() throws Exception {
    api = Api.started();
  }

  @AfterEach
  void stop() {
    api.close();
  }

  private void fill() {
    for (String key : KEYS) {
      Value.Dictionary value = Value.map(Map.of("text", Value.of("Of " + key)));
      List<CompletionStage<?>> writes =
          List.of(
              api.swarm.overlay().updateEntity("e" + key, value),
              api.swarm.overlay().addAnnotation("n" + key, value),
              api.swarm.map("m", String.class, Value.class).put(key, value),
              api.swarm.map("m" + key + "2", String.class, Value.class).put("k", Value.NULL),
              api.swarm.set("s", String.class).add(key),
              api.swarm.counter("c" + key).add(7));
      writes.forEach(write -> write.toCompletableFuture().join());
    }
  }

  /** Follows the header {@code Link} to the last page. */
  private List<JsonNode> pages(String path, String query) throws Exception {
    List<JsonNode> pages = new ArrayList<>();
    for (String next = query; next != null; ) {
      HttpResponse<String> page = api.get(API + path + next);
      assertEquals(200, page.statusCode(), page.body());
      pages.add(Api.MAPPER.readTree(page.body()));
      Matcher link = NEXT.matcher(page.headers().firstValue("Link").orElseThrow());
      next = link.find() ? link.group(1) : null;
      assertTrue(pages.size() < 100, "the list ends");
    }
    return pages;
  }

  private static List<String> items(JsonNode list) {
    return list.isArray()
        ? list.valueStream().map(JsonNode::toString).toList()
        : list.propertyStream().map(Object::toString).toList();
  }

  private List<String> entries(String query) throws Exception {
    return pages("entries", query).stream()
        .flatMap(page -> items(page.path("entries")).stream())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"maps", "maps/m", "sets", "sets/s", "counters"})
  void thePagesTogetherAreTheWholeList(String path) throws Exception {
    fill();
    HttpResponse<String> whole = api.get(API + path);
    assertEquals(Optional.empty(), whole.headers().firstValue("Link"));

    for (int limit : new int[] {1, 2, 5, 6}) {
      List<String> found = new ArrayList<>();
      for (JsonNode page : pages(path, "?limit=" + limit)) {
        assertTrue(page.size() >= 1 && page.size() <= limit, page.toString());
        found.addAll(items(page));
      }
      assertEquals(items(Api.MAPPER.readTree(whole.body())), found);
    }
  }

  @Test
  void entriesOfAllKindsAppearOnceWithAnyLimit() throws Exception {
    fill();
    List<String> all = entries("");

    assertEquals(6 * KEYS.size(), all.size());
    assertEquals(
        "{\"kind\":\"entity\",\"id\":\"e\",\"value\":{\"text\":\"Of \"},\"writtenAt\":0}",
        all.get(0));
    assertTrue(all.contains("{\"kind\":\"map\",\"name\":\"m2\",\"key\":\"k\",\"value\":null}"));
    assertTrue(all.contains("{\"kind\":\"counter\",\"name\":\"c\",\"value\":7}"));
    for (int limit : new int[] {1, 4, 5}) {
      assertEquals(all, entries("?limit=" + limit));
    }
    assertEquals(5, pages("overlay", "?limit=2").size());
  }

  @Test
  void filtersApplyToAllPages() throws Exception {
    fill();

    assertEquals(2, entries("?limit=1&kind=set&prefix=a").size());
    assertEquals(3, entries("?limit=1&search=OF+%C3%9C").size());
    assertEquals(5, entries("?limit=2&search=2:+k").size());
    assertEquals("[\"ma b+c2\"]", api.get(API + "maps?search=B%2BC").body());
  }

  @Test
  void aSearchFindsAValueAsTheDashboardShowsIt() throws Exception {
    Value ann = Value.map(Map.of("name", Value.of("Ann"), "home", Value.of("C:\\temp \"x\"")));
    api.swarm.map("m", String.class, Value.class).put("k", ann).toCompletableFuture().join();

    for (String shown : List.of("name+ann", "C:%5Ctemp", "%22x%22,+name", "%22name%22:%22Ann")) {
      assertEquals(1, entries("?search=" + shown).size(), shown);
    }
    assertEquals(0, entries("?search=home+ann").size());
  }

  @Test
  void aSearchExaminesABoundedPartInEachRequest() throws Exception {
    SharedSet<String> set = api.swarm.set("s", String.class);
    for (int i = 0; i <= Listing.MAX_EXAMINED; i++) {
      var unused = set.add("a" + i);
    }
    set.add("wanted").toCompletableFuture().join();

    assertEquals("[[], [\"wanted\"]]", pages("sets/s", "?search=want").toString());
    assertEquals(set.size(), Api.MAPPER.readTree(api.get(API + "sets/s").body()).size());
  }

  @ParameterizedTest
  @CsvSource({
    "maps/m?limit=0, from 1 to 10000",
    "sets?limit=10001, from 1 to 10000",
    "counters?limit=ten, from 1 to 10000",
    "entries?kind=tree, 'entity, waypoint'",
    "entries?after=nonsense, previous page",
    "overlay?after=map/%25/a, previous page"
  })
  void unusableParametersAreExplained(String path, String words) throws Exception {
    HttpResponse<String> answer = api.get(API + path);

    assertEquals(422, answer.statusCode());
    assertTrue(answer.body().contains(words), answer.body());
  }
}

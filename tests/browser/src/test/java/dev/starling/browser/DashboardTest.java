package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.RequestOptions;
import dev.starling.beam.support.Await;
import dev.starling.erldist.support.Ports;
import dev.starling.testkit.support.HttpProgram;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Tests the dashboard with three real nodes. */
@Tag("full")
class DashboardTest {
  private static final Duration BOUND = Duration.ofSeconds(90);

  @AutoClose private static LocalNode a;
  @AutoClose private static LocalNode b;
  @AutoClose private static LocalNode c;
  private final Chromium chromium = new Chromium();

  /** The first node is the oldest, and therefore the commander. */
  @BeforeAll
  static void start() throws Exception {
    int epmdPort = Ports.free();
    a = new LocalNode(() -> LocalNode.named("a", epmdPort));
    b = new LocalNode(() -> LocalNode.named("b", epmdPort));
    c = new LocalNode(() -> LocalNode.named("c", epmdPort));
    b.connect(a.swarm());
    c.connect(a.swarm());
    c.connect(b.swarm());
  }

  @AfterEach
  void checkForErrors() {
    chromium.close();
    assertEquals(List.of(), chromium.errors);
  }

  private Page open() {
    return chromium.openLive(b.url(), 1440, 1000);
  }

  private static Locator row(Page page, String node) {
    return page.locator("#nodes-rows tr[data-node='" + node + "']");
  }

  @Test
  void showsTheSwarmAsItsNodeSeesIt() {
    Page page = open();

    assertThat(page.locator("#self")).hasText("b@127.0.0.1");
    assertThat(page.locator("#commander")).hasText("a");
    assertThat(page.locator("#quorum")).hasText("not chosen");
    assertThat(page.locator("#count-healthy")).hasText("3");
    assertThat(page.locator(".g-node")).hasCount(3);
    assertThat(page.locator(".g-node.is-commander")).hasAttribute("data-node", "a@127.0.0.1");
    assertThat(page.locator(".g-node.is-self")).hasAttribute("data-node", "b@127.0.0.1");
    assertThat(row(page, "a@127.0.0.1")).containsText("commander");
    assertThat(row(page, "c@127.0.0.1")).containsText("healthy");
    assertThat(row(page, "b@127.0.0.1")).containsText("this node");
    for (String node : List.of("a@127.0.0.1", "b@127.0.0.1", "c@127.0.0.1")) {
      assertThat(row(page, node).locator("[data-label=memory]"))
          .hasText(Pattern.compile("\\d+ MB.* %"));
      assertThat(row(page, node)).containsText(Pattern.compile("up \\d+"));
    }
    assertThat(page.locator("#commander-since")).hasText(Pattern.compile("for \\d+ .*"));
    assertThat(row(page, "c@127.0.0.1").locator(".spark-line"))
        .hasAttribute("d", Pattern.compile("M.*"));
    assertThat(row(page, "c@127.0.0.1").locator("[data-label=p50]"))
        .hasText(Pattern.compile("[\\d.]+ m?s"));
    assertThat(page.locator("#chart-convergence .chart-figure")).hasText(Pattern.compile("\\d+"));
  }

  @Test
  void updatesPositionsOnTheMap() {
    Page page = open();
    Chromium.allowAnimations(page);
    c.put(
        "/api/v1/overlay/entities/scout",
        "{\"label\":\"Scout\",\"position\":[10.0,20.0],\"status\":\"moving\",\"heading\":90}");
    find(page, "scout");
    assertThat(fact(page, "Position")).hasText("10, 20");
    assertThat(fact(page, "Status")).hasText("moving");
    String before = pixels(page);

    c.put("/api/v1/overlay/entities/scout", "{\"label\":\"Scout\",\"position\":[14,26]}");

    assertThat(fact(page, "Position")).hasText("14, 26");
    Await.until("the map has changed", BOUND, () -> !pixels(page).equals(before));
  }

  @Test
  void showsAndRemovesEntriesOfMapsAndSets() {
    b.put("/api/v1/maps/prices/ACME", "{\"cents\":5}");
    Page page = open();
    Locator price = page.locator("#data-rows tr[data-id='prices: ACME']");
    assertThat(price).containsText("cents 5");

    c.put("/api/v1/maps/prices/ACME", "{\"cents\":6}");
    c.put("/api/v1/sets/tags/x", "");

    assertThat(price).containsText("cents 6");
    assertThat(page.locator("#data-rows tr[data-id='tags: x']")).containsText("set");
    price.locator("button").click();
    assertThat(page.locator("#drawer-title")).hasText("Map prices: ACME");
    page.locator("#drawer").getByText("Remove entry").click();
    page.locator("#drawer").getByText("Remove it on all nodes").click();
    assertThat(price).hasCount(0);
  }

  @Test
  void removesAnyKeyBehindNginxWithItsDefaults(@TempDir Path folder) throws Exception {
    List<String> keys = List.of("", "..", "dir%2F", "%25%2B%3B%3F%E2%80%AE");
    b.put("/api/v1/sets/odd/dir", "");
    keys.forEach(key -> b.put("/api/v1/sets/odd?segment=" + key, ""));
    int port = Ports.free();
    String server = "server { listen 127.0.0.1:%d; location /starling/ { proxy_pass %s/; } }";
    HttpProgram nginx = HttpProgram.nginx(folder, port, server.formatted(port, b.url()));
    try (nginx) {
      Page page = chromium.open("http://127.0.0.1:" + port + "/starling/");
      for (String title : List.of("odd", "odd: ..", "odd: dir/", "odd: %+;?\\u202e")) {
        Locator entry =
            page.locator("#data-rows")
                .getByText(title, new Locator.GetByTextOptions().setExact(true));
        entry.click();
        page.locator("#drawer").getByText("Remove entry").click();
        page.locator("#drawer").getByText("Remove it on all nodes").click();
        assertThat(entry).hasCount(0);
        page.keyboard().press("Escape");
      }
      assertThat(page.locator("#data-rows tr[data-id='odd: dir']")).hasCount(1);
      chromium.close();
    }
  }

  @Test
  void showsMarkupInLabelsAsText() {
    Page page = open();
    String markup = "<img src=x onerror=document.title='owned'><b>bold</b>";
    a.put(
        "/api/v1/overlay/entities/evil",
        "{\"label\":\"" + markup + "\",\"position\":[1,1],\"status\":\"<i>s</i>\"}");
    find(page, "onerror");

    assertThat(page.locator("#drawer-title")).hasText("Entity " + markup);
    assertThat(fact(page, "Status")).hasText("<i>s</i>");
    assertThat(page.locator("#drawer img, #drawer b, #drawer i, main img")).hasCount(0);
    page.locator(".chip[data-group=overlay]").click();
    assertThat(page.locator("#event-list")).containsText("evil");
    assertTrue(page.title().contains("Starling"), page.title());
  }

  @Test
  void addsWaypoints() {
    Page page = open();
    page.locator("#add-waypoint").click();
    field(page, "Label").fill("Rally <point>");
    field(page, "x (east)").fill("8.5");
    field(page, "y (north)").fill("47");
    page.locator("[data-form=waypoint] button[type=submit]").click();
    assertThat(page.locator("[data-form=waypoint] .outcome"))
        .containsText(Pattern.compile("Added as"));

    Await.until("a has the waypoint", BOUND, () -> hasWaypoint(a.get("/api/v1/overlay")));
    Await.until("c has the waypoint", BOUND, () -> hasWaypoint(c.get("/api/v1/overlay")));
    assertThat(page.locator("#map-waypoints")).hasText("1 waypoint");
  }

  private static boolean hasWaypoint(JsonNode overlay) {
    for (JsonNode waypoint : overlay.path("waypoints")) {
      if (waypoint.path("label").asString("").equals("Rally <point>")) {
        return waypoint.path("position").toString().equals("[8.5,47.0]");
      }
    }
    return false;
  }

  @Test
  void movingAnEntityKeepsItsOtherFields() {
    a.put(
        "/api/v1/overlay/entities/kept",
        "{\"position\":[1.0,2.0,30.0],\"serial\":123456789012345678901234567890,\"fuel\":45.0}");
    Page page = open();
    find(page, "kept");
    field(page, "x (east)").fill("5");
    field(page, "y (north)").fill("-6.25");
    page.locator("[data-form=move] button[type=submit]").click();
    assertThat(page.locator("[data-form=move] .outcome")).containsText("Moved.");

    Await.until(
        "a has the new position and all other fields",
        BOUND,
        () ->
            a.get("/api/v1/overlay")
                .path("entities")
                .path("kept")
                .toString()
                // On a slow machine, the entity has fallen silent by now.
                .replaceFirst("\"dashboard_move\":.*?},", "")
                .equals(
                    "{\"fuel\":45.0,\"position\":[5.0,-6.25,30.0],"
                        + "\"serial\":123456789012345678901234567890}"));
  }

  @Test
  void sendsMessages() {
    Page page = open();
    page.locator("#send-message").click();
    field(page, "To").selectOption("c@127.0.0.1");
    field(page, "Priority").selectOption("critical");
    field(page, "Body").fill("{\"order\":\"return\",\"n\":1.0}");
    page.locator("[data-form=message] button[type=submit]").click();
    assertThat(page.locator("#drawer .sent-state")).hasText("pending");

    Await.until(
        "c has the message",
        BOUND,
        () ->
            c.get("/api/v1/messages")
                .path(0)
                .path("body")
                .toString()
                .equals("{\"n\":1.0,\"order\":\"return\"}"));
  }

  @Test
  void assignsRoles() {
    Page page = open();
    page.locator("#promote").click();
    field(page, "Node").selectOption("c@127.0.0.1");
    field(page, "Role").selectOption("relay");
    page.locator("[data-form=promote] button[type=submit]").click();

    assertThat(row(page, "c@127.0.0.1")).containsText("relay");
    assertThat(page.locator(".g-node[data-node='c@127.0.0.1']"))
        .hasClass(Pattern.compile(".*role-relay.*"));
    field(page, "Role").selectOption("auto");
    page.locator("[data-form=promote] button[type=submit]").click();
    assertThat(row(page, "c@127.0.0.1")).containsText("wingmate");
    assertThat(page.locator("#event-list")).containsText("c is now wingmate, was relay");
  }

  @Test
  void canBeUsedByKeyboard() {
    b.put("/api/v1/overlay/entities/placed", "{\"position\":[1,1]}");
    Page page = open();
    page.keyboard().press("Tab");
    assertThat(page.locator(".skip")).isFocused();

    page.keyboard().press("?");
    assertThat(page.locator("#glossary")).isVisible();
    page.keyboard().type("quorum met");
    assertThat(page.locator("#glossary-list .entry:visible")).hasCount(1);
    page.keyboard().press("Escape");
    assertThat(page.locator("#glossary")).isHidden();

    page.locator("dt[data-term=quorum]").focus();
    page.keyboard().press("Shift+Tab");
    page.keyboard().press("Tab");
    assertThat(page.locator("#tip")).containsText("How many voters a commander needs");

    page.locator(".g-node[tabindex='0']").focus();
    page.keyboard().press("End");
    page.keyboard().press("Enter");
    assertThat(page.locator("#drawer-title")).isFocused();
    assertThat(page.locator("#drawer-title")).hasText("c@127.0.0.1");
    page.keyboard().press("Escape");
    assertThat(page.locator("#drawer")).isHidden();
    assertThat(page.locator(".g-node[data-node='c@127.0.0.1']")).isFocused();

    page.locator(".map-canvas").focus();
    page.keyboard().press("w");
    assertThat(field(page, "Label")).isFocused();
    page.getByText("Point at the map").focus();
    page.keyboard().press("Enter");
    assertThat(page.locator(".map-canvas")).isFocused();
    String before = field(page, "x (east)").inputValue();
    page.keyboard().press("ArrowRight");
    page.keyboard().press("Enter");
    assertThat(field(page, "x (east)")).not().hasValue(before);
  }

  @Test
  void glossaryExplainsAllMarkedTerms() {
    Page page = open();
    Object missing =
        page.evaluate(
            """
            async () => {
              const { TERMS } = await import("/ui/terms.js");
              return [...document.querySelectorAll("[data-term]")]
                .map((element) => element.dataset.term)
                .filter((term) => term !== "" && !TERMS[term]);
            }
            """);

    assertEquals(List.of(), missing);
  }

  @Test
  void followsTheSystemThemeUnlessOneIsChosen() {
    Page page = chromium.open(a.url(), 1000, 800, ColorScheme.DARK, 1);
    Object dark = background(page);
    page.locator("#theme").click();
    Object light = background(page);

    assertEquals("rgb(12, 18, 24)", dark);
    assertEquals("rgb(238, 241, 244)", light);
    page.reload();
    assertEquals(light, background(page));
  }

  private static Object background(Page page) {
    return page.evaluate("getComputedStyle(document.body).backgroundColor");
  }

  @Test
  void fitsAPhone() {
    Page page = chromium.open(a.url(), 360, 740, ColorScheme.LIGHT, 1);
    assertThat(page.locator("#nodes-rows tr")).hasCount(3);

    assertEquals(360, page.evaluate("document.documentElement.scrollWidth"));
    assertThat(row(page, "b@127.0.0.1").locator("[data-label=p99]")).isVisible();
  }

  @Test
  void showsTagsAndTopicsAsText() {
    Page page = open();
    c.put("/api/v1/node/tags?segment=%3Cb%3EZone%3C/b%3E", "\"<i>eu\"");
    b.put("/api/v1/node/tags/rack", "\"7\"");
    page.evaluate("() => { window.reader = new EventSource('api/v1/topics/<img>'); }");

    assertThat(row(page, "c@127.0.0.1").locator(".tag")).hasText("<b>Zone</b>=<i>eu");
    assertThat(row(page, "b@127.0.0.1").locator(".tag")).hasText("rack=7");
    assertThat(page.locator("#topics-rows tr > *")).hasText(new String[] {"<img>", "b"});
    page.locator("#nodes-filter").fill("zone</b>=");
    assertThat(page.locator("#nodes-rows tr")).hasCount(1);
    page.locator("#nodes-rows button").click();
    assertThat(fact(page, "Tags")).hasText("<b>Zone</b>=<i>eu");
  }

  @Test
  void asksForShardsOnlyWhileTheyAreInView() throws Exception {
    try (StubNode stub = new StubNode(Scene.pods(3))) {
      stub.shards =
          """
          [{"name":"<b>","count":8,"participants":{"a@h":[0,1,2,5],"b@h":[]},"unowned":[3,4,6,7]}]\
          """;
      Page page = chromium.open(stub.url(), 1500, 400, ColorScheme.LIGHT, 1);
      AtomicInteger asked = new AtomicInteger();
      page.onRequest(request -> asked.addAndGet(request.url().endsWith("/shards") ? 1 : 0));
      assertThat(page.locator("#shards-rows tr"))
          .hasText(new String[] {"<b>no owner4 of 83–4, 6–7", "<b>a4 of 80–2, 5", "<b>b0 of 8"});

      int before = asked.get();
      for (int second = 0; second < 3; second++) {
        page.waitForRequest(request -> request.url().contains("/node?"), () -> {});
      }
      assertEquals(before, asked.get());
      stub.shards = "[]";
      page.locator("#shards").scrollIntoViewIfNeeded();
      assertThat(page.locator("#shards-note")).containsText("No node takes part");
    }
  }

  /** Returns what is cut off or covered. */
  private static final String FLAWS =
      """
      async () => {
        for (let i = 0; i < 3; i++) await new Promise(requestAnimationFrame);
        const all = (selector) => [...document.querySelectorAll(selector)];
        const flaws = all("html, .stats, .scroller, .cell-name, .node-link:not(#data *)")
          .filter((box) => box.scrollWidth > box.clientWidth + 1)
          .map((box) => `too wide: ${box.textContent.trim().slice(0, 40)}`);
        const graph = document.querySelector(".graph").getBoundingClientRect();
        const parts = all(".g-name, .g-what, .g-shape, .g-crown, .g-line-label rect")
          .map((part) => [part.closest(".g-node, .g-link"), part.getBoundingClientRect(), part.matches("text, rect")])
          .filter(([, box]) => box.width > 0);
        for (const [one, a] of parts.filter(([, , isLabel]) => isLabel)) {
          if (a.left < graph.left || a.right > graph.right) flaws.push(`outside: ${one.textContent}`);
          for (const [other, b] of parts) {
            if (one !== other && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom) {
              flaws.push(`${one.textContent} covers ${other.textContent}`);
            }
          }
        }
        const names = all(".g-name").map((name) => name.textContent);
        return new Set(names).size === names.length ? flaws : [...flaws, `ambiguous: ${names}`];
      }\
      """;

  static List<Integer> sizes() {
    return Boolean.getBoolean("starling.long") ? List.of(3, 7, 12) : List.of(7);
  }

  @ParameterizedTest
  @MethodSource("sizes")
  void nothingIsCutOffOrCoveredWithLongNames(int size) throws Exception {
    try (StubNode stub = new StubNode(Scene.pods(size))) {
      stub.topics = "{\"%s\":[\"%s\"]}".formatted("t".repeat(64), Scene.pod(1));
      Page page = chromium.open(stub.url());
      assertThat(page.locator("#topics")).isVisible();
      for (int width : List.of(1500, 1280, 1920, 1000, 700, 360)) {
        page.setViewportSize(width, 1000);
        assertEquals(List.of(), page.evaluate(FLAWS), width + " px");
        assertThat(page.locator(".is-commander .g-name")).isVisible();
      }
      page.setViewportSize(1500, 1000);
      assertThat(page.locator(".g-line-label:visible")).not().hasCount(0);
    }
  }

  @Test
  void refusesForgedOriginAndHost() {
    Page page = chromium.open(a.url());
    RequestOptions forged = RequestOptions.create().setHeader("Origin", "http://evil.example");
    RequestOptions named = RequestOptions.create().setHeader("Host", "evil.example");

    assertEquals(403, page.request().get(a.url() + "/api/v1/node", forged).status());
    assertEquals(403, page.request().get(a.url() + "/", forged).status());
    assertEquals(403, page.request().get(a.url() + "/api/v1/node", named).status());
    // The policy of the page also prevents requests to another node.
    Object seen =
        page.evaluate(
            "url => fetch(url, {method: 'POST', mode: 'no-cors', body: '{}'}).then(() => 'sent', ()"
                + " => 'refused')",
            c.url() + "/api/v1/overlay/waypoints");
    assertEquals("refused", seen);
    chromium.errors.removeIf(error -> error.contains("Content Security Policy"));
  }

  private static void find(Page page, String text) {
    page.locator("#map-find").fill(text);
    page.locator("#map-found li").first().waitFor();
    page.keyboard().press("Enter");
    assertThat(page.locator("#drawer")).isVisible();
  }

  private static Locator field(Page page, String label) {
    return page.locator("#drawer")
        .getByLabel(label, new Locator.GetByLabelOptions().setExact(true));
  }

  private static Locator fact(Page page, String name) {
    return page.locator(".facts dt:text-is('" + name + "') + dd");
  }

  private static String pixels(Page page) {
    return (String) page.evaluate("document.querySelector('.map-canvas').toDataURL()");
  }
}

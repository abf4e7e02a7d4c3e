package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.testkit.support.Await;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Long, odd and many values stay readable, on a desk and on a phone. */
@Tag("full")
class ReadingTest {
  private final Chromium chromium = new Chromium();

  @AfterEach
  void checkForErrors() {
    chromium.finish();
  }

  private static LocalNode node() throws IOException {
    return new LocalNode(() -> LocalNode.named("a", Ports.free()));
  }

  @Test
  void idsAreWholeAndLargeOrEmptyValuesKeepTheirRows() throws Exception {
    List<String> keys =
        List.of(
            "a   b",
            "session-7f3a9c0e-71b2-4846-9d5f-3a9c0e71b2d8",
            "شاحنة رقم 17 في المستودع الشمالي");
    try (LocalNode node = node()) {
      var map = node.swarm().map("m", String.class, Value.class);
      keys.forEach(key -> map.put(key, Value.map(Map.of())).toCompletableFuture().join());
      String message =
          "{\"to\":\"a@127.0.0.1\",\"priority\":\"high\",\"body\":\"%s\"}"
              .formatted("x".repeat(40_000));
      node.call("POST", "/api/v1/messages", message);
      Page page = chromium.openLive(node.url(), 1280, 800);
      Locator ids = page.locator("#data-rows .node-link");
      assertThat(page.locator("#data-rows .data-value")).hasText(new String[] {"{}", "{}", "{}"});
      assertThat(page.locator("#inbox-rows tr")).hasCount(1);
      page.getByText(Pattern.compile("Show 40,\\d+ bytes")).click();
      assertThat(page.locator("#sent .sent-body")).containsText("xxx");

      for (int width : List.of(1280, 360)) {
        page.setViewportSize(width, 800);
        assertEquals(keys.stream().map(key -> "m: " + key).toList(), ids.allInnerTexts());
        assertEquals(
            List.of(),
            page.locator("#data-rows th, #data-rows th *, #data .scroller")
                .evaluateAll(
                    "all => all.filter(e => e.scrollWidth > e.clientWidth + 1 && e.clientWidth).map(e => e.textContent)"));
        for (String row : List.of(".event.group-message", "#inbox-rows tr", "#sent li")) {
          assertTrue(page.locator(row).boundingBox().height < 400, row + " at " + width);
        }
      }
    }
  }

  @Test
  void anEntryShowsTheLeaseThatOwnsItNow() throws Exception {
    try (LocalNode node =
        new LocalNode(() -> LocalNode.named("a", Ports.free()).quorum(Quorum.ONE))) {
      JsonNode first = node.call("POST", "/api/v1/locks/worker-1?wait=1m&ttl=1h", "");
      JsonNode next = node.call("POST", "/api/v1/locks/%3Cb%3Eworker-2?wait=1m&ttl=1h", "");
      node.put("/api/v1/maps/claims/free", "0");
      node.put("/api/v1/maps/claims/job-7?ownedBy=" + first.get("lease").asString(), "1");
      Page page = chromium.openLive(node.url(), 1280, 800);
      Locator row = page.locator("#data-rows tr[data-id='claims: job-7']");
      assertThat(row).containsText("owned by worker-1");
      assertThat(page.locator("#data-rows .data-owner:visible")).hasCount(1);
      row.locator(".node-link").click();
      Locator facts = page.locator("#drawer-body .facts");
      assertThat(facts).containsText(first.get("token").asString());

      node.put("/api/v1/maps/claims/job-7?ownedBy=" + next.get("lease").asString(), "1");
      assertThat(row).containsText("owned by <b>worker-2");
      assertThat(facts).containsText("lock <b>worker-2");
      assertThat(facts).containsText(next.get("token").asString());
      node.call("DELETE", "/api/v1/locks/%3Cb%3Eworker-2/" + next.get("lease").asString(), "");
      assertThat(row).hasCount(0);
    }
  }

  @Test
  void theDrawerFollowsAnotherDispatcherAndKeepsAllDigits() throws Exception {
    try (LocalNode node = node()) {
      String path = "/api/v1/overlay/annotations/far";
      node.put(path, "{\"label\":\"Old\",\"position\":[9007199254740993,1]}");
      node.put("/api/v1/overlay/annotations/farther", "{\"position\":[1e308,1]}");
      node.put("/api/v1/overlay/annotations/near", "{\"label\":\"Near\",\"position\":[3,4]}");
      Page page = chromium.openLive(node.url(), 1280, 800);
      assertThat(page.locator("#map-beyond")).hasText("2 too far away to show");
      page.locator(".map-canvas").click();
      assertThat(page.locator("#drawer-title")).hasText("Annotation Near");

      page.locator("#data-rows tr[data-id=far] button").click();
      assertThat(page.locator("#drawer .facts")).containsText("9007199254740993, 1");
      assertThat(page.getByLabel("x (east)")).hasValue("9007199254740993");
      page.getByLabel("y (north)").fill("5");
      node.put(path, "{\"label\":\"New\",\"position\":[9007199254740995,2]}");
      assertThat(page.locator("#drawer-title")).hasText("Annotation New");
      assertThat(page.getByLabel("x (east)")).hasValue("9007199254740995");
      assertThat(page.getByLabel("y (north)")).hasValue("5");
      page.keyboard().press("Enter");
      assertThat(page.locator("[data-form=move] .outcome")).containsText("Moved.");
      assertEquals(
          "[9007199254740995,5.0]",
          node.get("/api/v1/overlay").at("/annotations/far/position").toString());
    }
  }

  @Test
  void aPhoneHasRoomToPointAtTheMapAndScrollsPastTables() throws Exception {
    try (StubNode stub = new StubNode(Scene.service())) {
      Page page = chromium.openLive(stub.url(), 360, 640);
      page.locator("#add-waypoint").click();
      page.getByLabel("Label").fill("Depot");
      page.getByText("Point at the map").click();
      BoundingBox map = page.locator(".map-canvas").boundingBox();
      double top = Math.max(map.y, page.locator(".top").boundingBox().height);
      double bottom = Math.min(map.y + map.height, page.locator("#drawer").boundingBox().y);
      assertTrue(bottom - top > 200, top + " to " + bottom);
      page.mouse().dblclick(100, bottom - 30);
      assertThat(page.getByLabel("Label")).isVisible();
      assertThat(page.getByLabel("Label")).hasValue("Depot");
      assertThat(page.getByLabel("x (east)")).not().hasValue("0");
      page.locator("#drawer-close").click();

      // The rows are at their end, so only the page can scroll further.
      Locator rows = page.locator("#data .scroller");
      rows.evaluate(
          "e => { e.scrollTop = e.scrollHeight; e.scrollIntoView({ block: 'center' }); }");
      double before = rows.boundingBox().y;
      page.mouse().move(180, 320);
      Await.until(
          "the page scrolls",
          () -> {
            page.mouse().wheel(0, 40);
            return rows.boundingBox().y < before - 100;
          });
    }
  }

  @Test
  void locksHaveAFilterAndPagesAndOutlastTheLeader() throws Exception {
    Scene scene = Scene.service();
    try (StubNode stub = new StubNode(scene)) {
      String lock =
          "{\"name\":\"job-%03d\",\"node\":\"a@h\",\"owner\":\"\",\"token\":\"1\",\"remainingMs\":1}";
      stub.locks =
          IntStream.range(0, 600)
              .mapToObj(lock::formatted)
              .collect(Collectors.joining(",", "[", "]"));
      Page page = chromium.openLive(stub.url(), 1280, 800);
      Locator names = page.locator("#locks-rows th");
      names.last().scrollIntoViewIfNeeded();
      page.locator("#locks-next").click();
      assertThat(names.first()).hasText("job-100");
      assertThat(names.first()).isInViewport();
      page.locator("#locks-filter").fill("job-599");
      assertThat(names).hasText("job-599");

      stub.answers.put("/api/v1/topology", _ -> scene.topology().putNull("commander"));
      assertThat(page.locator("#locks-doubt"))
          .hasText(Pattern.compile("As of \\d+ s ago: there is no commander."));
      assertThat(names).hasText("job-599");

      stub.voters =
          """
          {"wanted":3,"seats":[],"leader":"b@h","advice":"no commander: b@h leads"}\
          """;
      stub.locks = "[" + lock.formatted(5_990) + "]";
      assertThat(names).hasText("job-5990");
      assertThat(page.locator("#locks-doubt")).isHidden();
      assertThat(page.locator("#commander")).hasText("none");
      assertThat(page.locator("#voters-advice")).containsText("b@h leads");
    }
  }

  @Test
  void aProblemStaysSelectedAndALinkShowsTheFiguresOfItsRating() throws Exception {
    Scene scene = Scene.service();
    try (StubNode stub = new StubNode(scene)) {
      stub.answers.put(
          "/api/v1/node",
          _ -> {
            ObjectNode node = scene.node();
            node.putArray("problems")
                .addObject()
                .put("subject", "disk")
                .put("text", "run starling recover, after " + System.nanoTime() + " errors")
                .put("since", 0);
            return node;
          });
      var links = scene.links();
      ((ObjectNode) links.get(0)).put("rttMs", 0.25).put("loss", 0.02);
      stub.answers.put("/api/v1/links", _ -> links);
      Page page = chromium.openLive(stub.url(), 1280, 800);
      assertThat(page.locator("#nodes-rows [data-node='shop@10.0.3.12'] .cell-quality"))
          .hasText("excellent0.25 ms, 2.0 % loss");

      page.locator("#problems span").first().selectText();
      for (int poll = 0; poll < 2; poll++) {
        page.waitForResponse("**/node?*", () -> {});
      }
      assertTrue(page.evaluate("String(getSelection())").toString().contains("starling recover"));
    }
  }
}

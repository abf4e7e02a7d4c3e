package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** "Live" means that the page shows what its node has now. */
@Tag("full")
class CurrentDataTest {
  private static final long SEED = Long.getLong("starling.seed", 1);
  private static final int ROUNDS = Boolean.getBoolean("starling.long") ? 10 : 2;

  private static final String SHOWN =
      """
      () => Object.fromEntries([...document.querySelectorAll("#data-rows tr")]
        .map((row) => [row.dataset.id, row.querySelector(".data-value").textContent]))
      """;

  private enum Disturbance {
    RELOAD,
    RESTART,
    NEW_TOKEN
  }

  private final Chromium chromium = new Chromium();
  private final int epmdPort = Ports.free();
  @TempDir private Path folder;

  /** It is the oldest, and serves EPMD while the other one restarts. */
  @AutoClose private Swarm peer;

  @AutoClose private LocalNode node;

  @BeforeEach
  void start() throws IOException {
    peer = LocalNode.named("peer", epmdPort).start();
    node =
        new LocalNode(
            () -> LocalNode.named("node", epmdPort).dataDirectory(folder.resolve("data")),
            folder.resolve("token"));
    node.connect(peer);
  }

  @AfterEach
  void checkForErrors() {
    chromium.finish();
  }

  private Page open() {
    return chromium.openLive(node.url() + "/#token=" + node.token(), 1280, 800);
  }

  private void enterToken(Page page) {
    page.locator("#token").fill(node.token());
    page.keyboard().press("Enter");
  }

  private static Locator connection(Page page) {
    return page.locator("#connection-words");
  }

  @Test
  void thePageEqualsTheApiAfterReloadsRestartsAndNewTokensUnderWrites() throws Exception {
    Random random = new Random(SEED);
    List<Disturbance> plan = new ArrayList<>();
    Collections.nCopies(ROUNDS, List.of(Disturbance.values())).forEach(plan::addAll);
    Collections.shuffle(plan, random);
    Page page = open();
    for (Disturbance each : plan) {
      ScheduledFuture<?> writes;
      try (ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor()) {
        writes = writer.scheduleWithFixedDelay(() -> write(random), 0, 10, TimeUnit.MILLISECONDS);
        disturb(page, each);
        assertThat(connection(page)).hasText("Live");
        assertFalse(writes.isDone(), "the writer has failed");
      }
      // The next disturbance could heal a wrong value.
      node.call("POST", "/api/v1/counters/hits?ack=all", "{\"add\":1}");
      awaitEqual(page, "after " + each + " in " + plan + ", seed " + SEED);
    }
    node.call("DELETE", "/api/v1/counters/level", "");
    awaitEqual(page, "after the removal of a counter");
  }

  private void write(Random random) {
    String key = "k" + random.nextInt(4);
    int number = random.nextInt(1_000);
    var map = peer.map("map", String.class, Integer.class);
    var set = peer.set("set", String.class);
    var _ = peer.counter("hits").add(1);
    var _ =
        switch (random.nextInt(7)) {
          case 0 -> map.put(key, number);
          case 1 -> map.remove(key);
          case 2 -> set.add(key);
          case 3 -> set.remove(key);
          case 4 -> peer.overlay().updateEntity(key, Value.map(Map.of("n", Value.of(number))));
          case 5 -> peer.overlay().removeEntity(key);
          default -> peer.counter("level").add(number - 500);
        };
  }

  private void disturb(Page page, Disturbance disturbance) throws IOException {
    switch (disturbance) {
      case RELOAD -> page.reload();
      case RESTART -> {
        Locator restarts = page.locator("#event-list").getByText("node was restarted");
        int before = restarts.count();
        node.restart();
        node.connect(peer);
        assertThat(restarts).hasCount(before + 1);
      }
      case NEW_TOKEN -> {
        node.replaceToken();
        enterToken(page);
      }
    }
  }

  private void awaitEqual(Page page, String when) throws Exception {
    try {
      Await.until(
          "the page equals the API",
          () ->
              node.swarm().counter("hits").value() == peer.counter("hits").value()
                  && entries().equals(page.evaluate(SHOWN)));
    } catch (AssertionError e) {
      throw new AssertionError(when + ": " + page.evaluate(SHOWN) + ", not " + entries(), e);
    }
  }

  /** Returns the data of the node in the words of the table. */
  private Map<String, String> entries() {
    Map<String, String> all = new TreeMap<>();
    for (JsonNode entry : node.get("/api/v1/entries").get("entries")) {
      String name = entry.path("name").asString("");
      JsonNode value = entry.get("value");
      switch (entry.get("kind").asString()) {
        case "entity" -> all.put(entry.get("id").asString(), "n " + value.get("n"));
        case "counter" -> all.put(name, value.toString());
        default -> all.put(name + ": " + entry.get("key").asString(), value.toString());
      }
    }
    return all;
  }

  @Test
  void aFormerTokenGetsNothingAndChangesNothingLater() throws Exception {
    node.put("/api/v1/maps/m/k", "1");
    Page page = open();
    page.clock().install();
    Locator value = page.locator("#data-rows .data-value");
    page.locator("#data-rows button").click();

    node.replaceToken();
    page.locator("#token-cancel").click();
    assertThat(connection(page)).hasText("Token needed");
    node.put("/api/v1/maps/m/k", "2");
    Locator remove = page.locator("[data-form=remove]");
    remove.getByText("Remove entry").click();
    remove.getByText("Remove it on all nodes").click();
    assertThat(remove.locator(".outcome")).containsText("Nothing was changed");
    page.keyboard().press("Escape");
    page.clock().fastForward(90_000);
    assertThat(value).hasText("1");

    page.getByText("Enter token…").click();
    enterToken(page);
    assertThat(connection(page)).hasText("Live");
    assertThat(value).hasText("2");
    assertThat(page.locator("#commander")).hasText("peer");
    peer.close();
    assertThat(page.locator("#commander")).hasText("node");
    assertEquals(2, node.get("/api/v1/maps/m/k").asInt());
  }

  @Test
  void aStreamThatLagsIsNotLiveAndASilentNodeGetsNoChange() {
    node.put("/api/v1/maps/m/k", "1");
    Page page = open();
    page.clock().install();
    page.route(
        "**/node?*",
        route -> {
          String ahead = route.fetch().text().replaceFirst("(\"lastEventId\":\"\\d+-)", "$1999");
          route.fulfill(new Route.FulfillOptions().setBody(ahead));
        });
    page.waitForResponse(answer -> answer.text().contains("-999"), () -> {});
    page.clock().setSystemTime(System.currentTimeMillis() + 20_000);
    for (int poll = 0; poll < 2; poll++) {
      page.waitForResponse("**/node?*", () -> {});
    }
    assertThat(connection(page)).hasText(Pattern.compile("^Showing data from \\d+ s ago$"));

    page.route("**/node?*", Route::abort);
    assertThat(page.locator("#banner")).containsText("does not answer");
    page.locator("#data-rows button").click();
    page.getByText("Remove entry").click();
    page.getByText("Remove it on all nodes").click();
    assertThat(page.locator("[data-form=remove] .outcome")).containsText("Nothing was changed");
    assertEquals(1, node.get("/api/v1/maps/m/k").asInt());
  }

  @Test
  void aMovedEntityStaysSilentUntilItReports() {
    String entity = "/api/v1/overlay/entities/truck";
    node.put(entity, "{\"position\":[1,1]}");
    Page page = open();
    Locator facts = page.locator("#drawer .facts");
    page.locator("#data-rows button").click();
    assertThat(facts).containsText("(silent)");

    page.getByLabel("x (east)").fill("2");
    page.keyboard().press("Enter");
    assertThat(facts).containsText("2, 1");
    // An assertion that waits would pass once the move itself is old.
    assertTrue(facts.textContent().contains("(silent)"));
    JsonNode note = node.get("/api/v1/overlay").at("/entities/truck/dashboard_move");
    assertTrue(note.get("at").asLong() - note.get("last_report").asLong() >= 5_000, "" + note);

    // A program that changes the shared value keeps the note of an old move.
    long minuteAgo = System.currentTimeMillis() - 60_000;
    String report =
        "{\"position\":[3,1],\"dashboard_move\":{\"at\":%s,\"last_report\":%s}}"
            .formatted(minuteAgo, minuteAgo - 300_000);
    node.put(entity, report);
    assertThat(facts).containsText("3, 1");
    assertFalse(facts.textContent().contains("(offline)"));
  }
}

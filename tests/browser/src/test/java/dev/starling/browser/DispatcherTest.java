package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.RequestOptions;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** The dashboard tells the truth about what it sends and shows. */
@Tag("full")
class DispatcherTest {
  private static final String HEBREW = "מחסן B צפון";
  private final Chromium chromium = new Chromium();

  private final int port = Ports.free();
  private final SwarmServer base =
      SwarmServer.builder(
              node("base@127.0.0.1").distPort(port).criticalDeadline(Duration.ofSeconds(3))::start)
          .http("127.0.0.1:0")
          .start();

  @AfterEach
  void close() {
    chromium.close();
    base.close();
    chromium.finish();
  }

  private static SwarmBuilder node(String name) {
    return Swarm.builder()
        .name(name)
        .cookie("browser-tests")
        .epmd(EpmdMode.NONE)
        .leaveTimeout(Duration.ofSeconds(1));
  }

  private Page open(int width) {
    Page page = chromium.open(base.url().toString(), width, 800, ColorScheme.LIGHT, 1);
    assertThat(page.locator("#connection-words")).hasText("Live");
    return page;
  }

  private void write(Page page, String method, String path, String json) {
    RequestOptions request = RequestOptions.create().setMethod(method).setData(json);
    assertTrue(page.request().fetch(base.url() + "/api/v1/" + path, request).ok(), path);
  }

  /** Clicks twice at one place, as slowly as people do. */
  private static void doubleClick(Page page, Locator button) {
    button.hover();
    for (int i = 0; i < 2; i++) {
      page.mouse().down();
      page.mouse().up();
      page.waitForTimeout(250);
    }
  }

  @Test
  void aCriticalMessageIsPendingUntilItsEndAndIsSentOnce() throws Exception {
    List<Value> received = new CopyOnWriteArrayList<>();
    CompletableFuture<Boolean> handled = new CompletableFuture<>();
    Page page = open(1280);
    Locator form = page.locator("[data-form=message]");
    Locator newest = page.locator("#drawer .sent-state").first();
    try (Swarm truck = node("truck@fleet").leaf(true).bases("127.0.0.1:" + port).start()) {
      var unused =
          truck
              .comms()
              .onMessage(message -> {
                received.add(message.body());
                handled.join();
              });
      assertThat(page.locator("#count-healthy")).hasText("2");
      page.locator("#send-message").click();
      form.getByLabel("Body").fill("{\"order\":1234567890123456789}");
      doubleClick(page, form.locator("[type=submit]"));
      assertThat(newest).hasText("pending");
      handled.complete(true);
      assertThat(newest).hasText("delivered");
      form.locator("[type=submit]").click();
      assertThat(form.getByText("Not repeated")).isVisible();

      form.getByLabel("Priority").selectOption("high");
      doubleClick(page, form.locator("[type=submit]"));
      assertThat(newest).containsText("nothing confirms");
      Await.until("both have arrived", () -> received.size() >= 2);
      assertEquals(2, received.size());

      var failing = truck.comms().onMessage(message -> message.body().as(Integer.class));
      form.getByLabel("Priority").selectOption("critical");
      form.getByLabel("Body").fill("[]");
      form.locator("[type=submit]").click();
      assertThat(newest).containsText("failed: a handler has thrown");
      failing.close();
    } finally {
      handled.complete(true);
    }
    assertThat(page.locator("#event-list")).containsText("to truck: dropped, because a handler");
    form.getByLabel("Body").fill("7");
    form.locator("[type=submit]").click();
    // The truck is unknown by now, or the deadline passes.
    Locator refusal = form.locator(".outcome[data-tone=bad]");
    assertThat(refusal.or(newest.getByText("dropped")).first()).isVisible();
  }

  @Test
  void aWaypointIsAddedOnceCanBeMovedAndIsRemovedOnlyOnPurpose() {
    Page page = open(1280);
    page.locator("#add-waypoint").click();
    Locator form = page.locator("[data-form=waypoint]");
    form.getByLabel("Label").fill("Depot");
    page.route(
        "**/waypoints",
        (Route route) -> {
          route.fetch();
          route.abort();
        },
        new Page.RouteOptions().setTimes(1));
    form.locator("[type=submit]").click();
    assertThat(form.locator(".outcome")).containsText("Outcome unknown");
    doubleClick(page, form.locator("[type=submit]"));
    assertThat(form.locator(".outcome")).containsText("Added as");
    assertEquals(1, base.swarm().overlay().waypoints().size());

    write(page, "PUT", "overlay/annotations/n", "{\"text\":\"Note\",\"position\":[1,1]}");
    for (String label : List.of("Note", "Depot")) {
      page.keyboard().press("Escape");
      page.locator("#data-rows tr:has-text('" + label + "') button").click();
      assertThat(page.locator("#drawer-title")).containsText(label);
      page.locator("[data-form=move]").getByLabel("x (east)").fill("77");
      page.locator("[data-form=move] [type=submit]").click();
      assertThat(page.locator("#data-rows tr:has-text('" + label + "')")).containsText("[77.0,");
    }

    Locator remove = page.locator("[data-form=remove] button");
    doubleClick(page, remove);
    assertEquals(1, base.swarm().overlay().waypoints().size());
    remove.click();
    assertThat(page.getByText("This item was removed.")).isVisible();
    assertThat(remove).isHidden();
  }

  @Test
  void valuesKeepTheirDigitsAndFieldsAndAreFoundAsShown() {
    Page page = open(360);
    String shown = "id 4711, n 1234567890123456789, name Ann, path C:\\temp \"x\", price 45.0";
    write(
        page,
        "PUT",
        "maps/orders/order-2027-0001",
        "{\"id\":4711,\"n\":1234567890123456789,\"name\":\"Ann\",\"path\":\"C:\\\\temp \\\"x\\\"\",\"price\":45.0}");
    write(page, "POST", "counters/big", "{\"add\":9007199254740993}");
    Locator rows = page.locator("#data-rows tr");
    assertThat(rows).hasCount(2);
    assertThat(page.locator("#data-rows")).containsText("9007199254740993");
    page.reload();
    page.locator("#data-filter").fill(shown);
    assertThat(rows.locator(".data-value")).hasText(new String[] {shown});
    assertEquals(
        true,
        rows.locator(".clamp, .node-link")
            .evaluateAll("all => all.every(e => e.scrollHeight <= e.clientHeight + 1)"));

    rows.locator("button").click();
    assertThat(page.locator("#drawer .json")).isVisible();
    assertThat(page.locator("#drawer .json")).containsText("45.0");
    assertThat(page.locator("#drawer dt:text-is('Position')")).isHidden();
  }

  @Test
  void aSearchOfALargeStoreFollowsTheWrites() {
    var users = base.swarm().set("users", String.class);
    for (int i = 0; i < 2_000; i++) {
      var unused = users.add("u" + i);
    }
    users.add("v").toCompletableFuture().join();
    Page page = open(1280);
    assertThat(page.locator("#data-pages")).isVisible();
    page.locator("#data-filter").fill("name ann");
    assertThat(page.locator("#data-note")).hasText("No entry matches.");
    write(page, "PUT", "maps/staff/1", "{\"name\":\"Ann\"}");
    assertThat(page.locator("#data-rows tr")).hasCount(1);
  }

  @Test
  void aFoundMarkIsVisibleAndItsLabelKeepsItsDirection() {
    Page page = open(1280);
    page.evaluate(
        """
        () => {
          const draw = CanvasRenderingContext2D.prototype.fillText;
          CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
            if (text.includes(" B ")) window.label = { text, x };
            draw.call(this, text, x, y);
          };
        }\
        """);
    write(
        page,
        "PUT",
        "overlay/entities/e",
        "{\"label\":\"" + HEBREW + "\",\"status\":\"7 km\",\"position\":[1,1]}");
    page.locator("#map-find").fill(HEBREW);
    page.locator("#map-found li").click();
    assertThat(page.locator("#drawer-title bdi:dir(rtl)")).hasText(HEBREW);
    assertThat(page.locator("#data-rows bdi:dir(rtl)")).hasText(HEBREW);
    page.waitForFunction(
        """
        () => window.label.x + 50 + document.querySelector(".map-canvas").getBoundingClientRect().left
          < document.querySelector("#drawer").offsetLeft\
        """);
    assertTrue(
        page.evaluate("window.label.text").toString().startsWith("\u2068" + HEBREW + "\u2069 · "));
  }

  @Test
  void theHeaderPutsTheWorstFirstAndCountsAVoterWithoutASeat() throws Exception {
    Scene scene = Scene.service();
    try (StubNode stub = new StubNode(scene)) {
      stub.answers.put(
          "/api/v1/node",
          query -> {
            ObjectNode node = scene.node();
            var problems = node.putArray("problems");
            for (String kind : List.of("candidate", "peer", "state", "quorum")) {
              problems
                  .addObject()
                  .put("kind", kind)
                  .put("code", kind)
                  .put("subject", kind)
                  .put("text", "")
                  .put("since", 0);
            }
            return node;
          });
      stub.voters =
          """
          {"wanted":3,"seats":[{"node":"a@h","state":"present"},{"node":"b@h","state":"present"}]}\
          """;
      Page page = chromium.open(stub.url());
      assertThat(page.locator("#problems b")).hasText(new String[] {"quorum", "state"});
      assertThat(page.locator("#quorum-detail")).hasText("2 of 3 voters present");
      assertThat(page.locator("#voters-advice")).containsText("if one more fails");
    }
  }

  @Test
  void aWaitingStartAndARefusalAreNamed() {
    Page page = open(1280);
    for (int status : List.of(503, 403)) {
      page.route(
          "**/api/**",
          route ->
              route.fulfill(
                  new Route.FulfillOptions()
                      .setStatus(status)
                      .setBody("{\"detail\":\"The cause.\"}")));
      page.reload();
      assertThat(page.locator("#connection-words")).hasText(status == 503 ? "Waiting" : "Refused");
      assertThat(page.locator("#banner")).containsText("No data yet: The cause; ");
    }
  }
}

package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.server.SwarmServerBuilder;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator who has only the dashboard of the base looks for vehicles and orders. */
class FleetTest {
  private static final String TRUCK = "truck7@fleet";
  private final Chromium chromium = new Chromium();

  private final int port = Ports.free();
  @TempDir private Path data;

  @AfterEach
  void closePages() {
    chromium.finish();
  }

  private static SwarmBuilder node(String name) {
    return Swarm.builder()
        .name(name)
        .cookie("browser-tests")
        .epmd(EpmdMode.NONE)
        .leaveTimeout(Duration.ofSeconds(1));
  }

  private SwarmServerBuilder base() {
    return SwarmServer.builder(node("base@127.0.0.1").distPort(port).dataDirectory(data)::start)
        .http("127.0.0.1:0");
  }

  private static void store(SwarmServer base, String body) {
    base.swarm()
        .outbox()
        .send(TRUCK, Value.of(body), Duration.ofDays(1), "key of " + body)
        .toCompletableFuture()
        .join();
  }

  @Test
  @Tag("smoke")
  void cancelsTheOrderThatBlocksAVehicle() throws Exception {
    List<Value> handled = new CopyOnWriteArrayList<>();
    try (SwarmServer base = base().start();
        Swarm truck =
            node(TRUCK).leaf(true).bases("127.0.0.1:" + port).redeliverOnFailure(true).start()) {
      truck
          .comms()
          .onMessage(message -> {
            if (!message.body().equals(Value.of("unload"))) {
              throw new IllegalArgumentException();
            }
            handled.add(message.body());
          });
      store(base, "<b>fly");
      store(base, "unload");
      Page page = chromium.open(base.url().toString());
      page.locator("#stat-problems").click();
      assertThat(page.locator("#nodes-rows tr")).containsText("2 pending");
      page.locator("#nodes-rows button").click();
      assertThat(page.locator(".leaf-problems")).containsText("handler-retrying");
      assertThat(page.locator("#drawer .sent-body"))
          .hasText(new String[] {"\"<b>fly\"", "\"unload\""});
      Locator first = page.locator("#drawer .sent li").first();
      assertThat(first.locator(".sent-blocked")).containsText("IllegalArgumentException");

      first.getByText("Cancel…").dblclick();
      assertEquals(2, base.swarm().outbox().pending().size());
      first.getByText("Cancel it").click();

      assertThat(page.locator("#drawer")).containsText("canceled, may have arrived");
      Await.until("the next order has ended", () -> base.swarm().outbox().pending().isEmpty());
      assertEquals(List.of(Value.of("unload")), handled);
      page.locator("#sent-search").fill("key of unload");
      assertThat(page.locator("#sent .sent-state")).hasText(new String[] {"delivered"});
      assertThat(page.locator("#stat-problems")).isHidden();
    }
  }

  @Test
  @Tag("full")
  void theFormStoresAnOrderOnceAlthoughItsAnswerWasLost() {
    try (SwarmServer base = base().start()) {
      Page page = chromium.open(base.url().toString());
      assertThat(page.locator("#sent")).isVisible();
      page.locator("#send-message").click();
      Locator form = page.locator("[data-form=message]");
      form.getByLabel("Name").fill(TRUCK);
      for (int orders = 1; orders <= 2; orders++) {
        form.getByLabel("Body").fill("[1.0,9007199254740993]");
        page.route(
            "**/outbox",
            (Route route) -> {
              route.fetch();
              route.abort();
            },
            new Page.RouteOptions().setTimes(1));
        form.locator("[type=submit]").click();
        assertThat(form.locator(".outcome")).containsText("Outcome unknown");
        form.locator("[type=submit]").click();
        assertThat(form.locator(".outcome")).containsText("nothing new");
        form.locator("[type=submit]").click();
        assertThat(form.getByText("Not repeated")).isVisible();
        assertEquals(orders, base.swarm().outbox().pending().size());
      }
      assertThat(page.locator("#sent .sent-body").first()).hasText("[1.0,9007199254740993]");
    }
  }

  @Test
  @Tag("full")
  void aRestartedBaseShowsAReaderTheAbsentReceiverButNoBody() {
    try (SwarmServer base = base().start()) {
      store(base, "secret");
    }
    try (SwarmServer base = base().token("wr1te-token").readToken("r3ad-token").start()) {
      Page page = chromium.open(base.url().toString(), 360, 740, ColorScheme.LIGHT, 1);
      page.locator("#token").fill("r3ad-token");
      page.keyboard().press("Enter");
      assertThat(page.locator("#stat-absent")).hasText("1 absent");
      page.locator("#nodes-rows button").first().click();
      assertThat(page.locator("#drawer .facts")).containsText("absent");
      page.locator("#drawer .sent-content button").click();
      assertThat(page.locator("#drawer")).containsText("needs the token for writing");
      assertThat(page.locator("body")).not().containsText("secret");
      assertEquals(360, page.evaluate("document.documentElement.scrollWidth"));
    }
  }

  @Test
  @Tag("full")
  void aPositionIsAsOldAsItsWriteWheneverItHasArrived() throws Exception {
    // The history of this scene has a recent event for that id.
    String entity =
        """
        {"kind":"entity","id":"mail","value":{"position":[1,2]},"writtenAt":%s}
        """
            .formatted(System.currentTimeMillis() - Duration.ofHours(80).toMillis());
    try (StubNode stub = new StubNode(Scene.service())) {
      stub.answers.put(
          "/api/v1/entries",
          query ->
              "{\"next\":null,\"entries\":[" + (query.contains("entity") ? entity : "") + "]}");
      Page page = chromium.open(stub.url());
      assertThat(page.locator("#map-offline")).hasText("1 offline");
      assertThat(page.locator("#data-rows")).containsText("3 d ago");
    }
  }

  @Test
  @Tag("full")
  void amongAThousandLeavesThoseInTroubleComeFirstAndAllCanBeFound() throws Exception {
    try (StubNode stub = StubFleet.start()) {
      Page page = chromium.open(stub.url());
      Locator names = page.locator("#nodes-rows tr:nth-child(-n+4) .family");
      assertThat(names).hasText(new String[] {"truck917", "truck642", "truck1001", "truck400"});
      assertThat(page.locator("#nodes-count")).hasText("200 of 1,002");
      assertThat(page.locator(".g-node")).hasCount(17);
      assertThat(page.locator(".g-node.has-problems")).hasCount(2);

      page.locator("#nodes-filter").fill("truck999");
      assertThat(names).hasText("truck999");
      page.locator("#nodes-filter").fill("no space");
      page.locator("#nodes-rows button").click();
      assertThat(page.locator(".leaf-problems")).containsText("<b>sd0</b>");
    }
  }
}

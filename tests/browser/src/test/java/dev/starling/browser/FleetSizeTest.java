package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.SwarmEvent;
import dev.starling.server.SwarmServer;
import dev.starling.testkit.support.FakeSwarm;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The real HTTP interface serves an imaginary fleet that is larger than the page shows. */
@Tag("full")
class FleetSizeTest {
  /** So many polls include each request that the page repeats. */
  private static final int POLLS = 6;

  private final FakeSwarm swarm = new FakeSwarm();
  @AutoClose private final Chromium chromium = new Chromium();

  @AutoClose
  private final SwarmServer server = SwarmServer.builder(swarm).http("127.0.0.1:0").start();

  private Page open() {
    return chromium.open(server.url().toString());
  }

  @Test
  void tenTimesTheVehiclesCostAtMostTwiceTheBytes() {
    long few = bytesWith(1_000);
    long many = bytesWith(10_000);
    System.out.printf(
        "bytes of the dashboard: %s with 1,000 vehicles, %s with 10,000%n", few, many);
    assertTrue(few > 0 && many <= 2 * few, few + " and " + many);
  }

  private long bytesWith(int vehicles) {
    swarm.setFleet(vehicles);
    Page page = open();
    awaitTopics(page);
    AtomicLong bytes = new AtomicLong();
    CDPSession network = page.context().newCDPSession(page);
    network.on("Network.dataReceived", data -> bytes.addAndGet(data.get("dataLength").getAsLong()));
    network.send("Network.enable");
    List<String> urls = new ArrayList<>();
    page.onRequest(request -> urls.add(request.url()));
    // Only a stream that is opened from now on is counted.
    page.reload();
    awaitTopics(page);
    bytes.set(0);
    urls.clear();
    for (int poll = 0; poll < POLLS; poll++) {
      page.waitForRequest(
          request -> request.url().contains("rows=200"), () -> changeLinks(vehicles / 100));
    }
    long fetched = bytes.get();
    assertTrue(
        urls.stream().filter(url -> url.contains("/topology")).count() <= POLLS / 2,
        "events of leaves cause further polls: " + urls);
    chromium.close();
    return fetched;
  }

  private static void awaitTopics(Page page) {
    // A panel is polled only while it is in view.
    page.locator("#topics").scrollIntoViewIfNeeded();
    assertThat(page.locator("#topics-rows")).containsText("news");
  }

  private void changeLinks(int count) {
    for (int i = 1; i <= count; i++) {
      swarm.emit(
          new SwarmEvent.LinkChanged(
              System.currentTimeMillis(),
              "truck" + i + "@fleet",
              LinkQuality.GOOD,
              LinkQuality.EXCELLENT));
    }
  }

  @Test
  void countsOrderSearchAndDetailsCoverTheWholeFleet() {
    swarm.setFleet(10_000);
    Page page = open();
    Locator names = page.locator("#nodes-rows .family");
    assertThat(page.locator("#nodes-count")).hasText("200 of 10,002");
    assertThat(page.locator("#count-healthy")).hasText("9977");
    assertThat(page.locator("#count-down")).hasText("25");
    assertThat(page.locator("#graph-count")).hasText("16 of 10,000 leaves");
    assertThat(page.locator("#topics-rows")).containsText("and 9,995 more");
    assertThat(names.nth(24)).hasText("truck10000");

    page.locator("#nodes-table [data-sort=p50]").click();
    assertThat(names.last()).hasText("truck9801");
    page.locator("#nodes-filter").fill("truck7");
    assertThat(page.locator("#nodes-empty")).containsText("911 more");
    assertThat(names.first()).hasText("truck7999");

    page.locator("#nodes-rows button").first().click();
    page.locator("#nodes-filter").fill("truck5555@");
    assertThat(names).hasText("truck5555");
    assertThat(page.getByText("This node is no longer listed.")).isHidden();
    assertThat(page.locator("#drawer .facts")).containsText("18.0 ms");

    for (int round = 0; round < 2; round++) {
      swarm.setFleet(100);
      assertThat(page.locator("#nodes-count")).hasText("0 of 102");
      assertThat(page.getByText("This node is no longer listed.")).isVisible();
      swarm.setFleet(8_000);
      assertThat(page.locator("#nodes-count")).hasText("1 of 8,002");
    }
    // The imaginary node has no locks or shards.
    assertEquals(
        List.of(),
        chromium.errors.stream()
            .filter(each -> !each.contains("Failed to load resource"))
            .toList());
  }
}

package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions.HasCountOptions;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class AbsentLeavesTest {
  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
  private static final HasCountOptions PATIENT = new HasCountOptions().setTimeout(60_000);

  private final int epmdPort = Ports.free();

  private SwarmBuilder node(String name) {
    return Swarm.builder().name(name + "@127.0.0.1").cookie("browser-tests").epmdPort(epmdPort);
  }

  private static void park(Swarm base, int number) {
    long now = System.currentTimeMillis();
    Map<String, Object> entry = new HashMap<>();
    entry.putAll(Map.of("lastContactAt", now - (600 - number) * DAY_MILLIS, "connectedAt", 1));
    entry.putAll(Map.of("base", "base@a", "version", "1", "commit", "4f2a91c0", "moreTags", 0));
    entry.put("problems", number % 3 == 1 ? List.of("disk") : List.of());
    entry.put("tags", Map.of("firmware", "2." + number % 5));
    long end = now + (number * 40L - 20) * DAY_MILLIS;
    Map<String, Object> certificate =
        new HashMap<>(
            Map.of("name", "", "issuer", "CN=ca", "serial", "1", "issuedAt", 0, "expiresAt", end));
    if (number == 2) {
      certificate.putAll(Map.of("chainIssuedAt", 0, "chainExpiresAt", now - 5 * DAY_MILLIS));
    }
    entry.put("certificate", certificate);
    var entries = base.map("vehicles", String.class, Value.class);
    entries.put("van" + number + "@fleet", Value.from(entry)).toCompletableFuture().join();
  }

  @Test
  void aBaseShowsTheRegisteredLeavesThatAreAbsentAndFetchesOnlyThose() throws Exception {
    try (SwarmServer base =
            SwarmServer.builder(
                    node("base").register("vehicles").rights(Rights.ALL.refuse("van1@fleet"))
                        ::start)
                .http("127.0.0.1:0")
                .start();
        Chromium chromium = new Chromium()) {
      Page page = chromium.open(base.url().toString());
      List<String> queries = new CopyOnWriteArrayList<>();
      page.onRequest(request -> queries.add(request.url().replaceFirst(".*/api/v1", "")));
      Locator rows = page.locator("#register-rows tr");
      try (Swarm truck = node("truck").leaf(true).tag("note", MARKUP).start()) {
        truck.connect("base@127.0.0.1").toCompletableFuture().join();
        var entries = base.swarm().map("vehicles", String.class, Value.class);
        Await.until("the truck is registered", () -> entries.size() == 1);
        page.waitForResponse(answer -> answer.url().contains("registered="), () -> {});
        assertThat(page.locator("#register")).isHidden();
      }
      assertThat(rows).hasCount(1, PATIENT);
      assertThat(rows).containsText("truck@127.0.0.1");
      assertThat(rows).containsText("note=" + MARKUP);

      page.locator("#register").scrollIntoViewIfNeeded();
      for (int number = 0; number < 520; number++) {
        park(base.swarm(), number);
      }
      page.locator("#register").scrollIntoViewIfNeeded();
      assertThat(page.locator("#register-count:has-text('521 of 521')")).hasCount(1, PATIENT);
      assertThat(rows).hasCount(100);
      assertThat(page.locator("#register-page")).hasText("Page 1 of 5");
      assertThat(page.locator("#register-note"))
          .hasText("21 more rows are neither shown nor searched.");
      assertThat(rows.first()).containsText("600 d ago");
      assertThat(rows.first()).containsText("expired 20 d ago");
      assertThat(rows.nth(1)).containsText("van1@fleet (suspended)");
      assertThat(rows.nth(2)).containsText("expired 5 d ago");
      assertEquals(
          List.of("/node?registered=500&silentForMs=0"),
          queries.stream().filter(query -> query.contains("registered")).distinct().toList());
      assertEquals(List.of(), chromium.errors);
    }
  }
}

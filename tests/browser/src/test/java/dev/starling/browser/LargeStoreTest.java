package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dashboard of a node that has more entries than the page keeps. */
class LargeStoreTest {
  private static final int ENTRIES = 3_000;

  @Test
  @Tag("long")
  void pagesAndSearchesOnTheNode() throws Exception {
    SwarmBuilder node = Swarm.builder().name("a@127.0.0.1").cookie("x").epmdPort(Ports.free());
    try (SwarmServer server = SwarmServer.builder(node::start).http("127.0.0.1:0").start();
        Chromium chromium = new Chromium()) {
      SharedMap<String, String> users = server.swarm().map("users", String.class, String.class);
      for (int i = 0; i < ENTRIES; i++) {
        var unused = users.put("u" + (1_000_000 + i), "user number " + i);
      }
      users.put("z", "<b>Needle</b>").toCompletableFuture().join();
      Page page = chromium.open(server.url().toString());
      Locator rows = page.locator("#data-rows tr");

      assertThat(page.locator("#data-count")).hasText("about 3,001 entries");
      assertThat(rows).hasCount(200);
      page.locator("#data-next").click();
      assertThat(rows.first()).containsText("u1000200");
      page.locator("#data-previous").click();
      assertThat(rows.first()).containsText("u1000000");

      page.locator("#data-filter").fill("needle");
      assertThat(rows).hasCount(1);
      assertThat(rows).containsText("<b>Needle</b>");
      users.put("z", "needle, changed").toCompletableFuture().join();
      assertThat(rows).containsText("needle, changed");
      rows.locator("button").click();
      page.locator("#drawer").getByText("Remove entry").click();
      page.locator("#drawer").getByText("Remove it on all nodes").click();
      assertThat(rows).hasCount(0);

      page.keyboard().press("Escape");

      server.swarm().counter("visits").add(4).toCompletableFuture().join();
      page.locator("#data-filter").fill("visits");
      assertThat(rows).containsText("counter4");
      rows.locator("button").click();
      page.locator("#drawer").getByText("Remove entry").click();
      page.locator("#drawer").getByText("Remove it on all nodes").click();
      assertThat(rows).hasCount(0);

      assertEquals(
          2_000,
          page.evaluate("import('./ui/store.js').then(({store}) => store.overlay.all().length)"));
      assertEquals(List.of(), chromium.errors);
    }
  }
}

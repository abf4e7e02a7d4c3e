package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Page;
import dev.starling.core.api.Rights;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class UnsentWritesTest {
  private final int epmdPort = Ports.free();

  private SwarmServer start(String name) {
    SwarmBuilder node =
        Swarm.builder()
            .name(name + "@127.0.0.1")
            .cookie("browser-tests")
            .epmdPort(epmdPort)
            .leaf(name.equals("truck"))
            .rights(Rights.parse("base@* all\ntruck@* restricted write:maps/jobs/*"));
    return SwarmServer.builder(node::start).http("127.0.0.1:0").start();
  }

  @Test
  void aVehicleShowsItsUnsentWritesAndABaseDoesNot() throws Exception {
    try (SwarmServer base = start("base");
        SwarmServer truck = start("truck");
        Chromium chromium = new Chromium()) {
      var jobs = truck.swarm().map("jobs", String.class, String.class);
      List.of("a", "b").forEach(key -> jobs.put(key, "done").toCompletableFuture().join());
      Page page = chromium.open(truck.url().toString());
      assertThat(page.locator("#unsent")).hasText("2 keys");

      truck.swarm().connect("base@127.0.0.1").toCompletableFuture().join();
      assertThat(page.locator("#unsent")).hasText("none");

      Page ofBase = chromium.open(base.url().toString());
      assertThat(ofBase.locator("#self")).containsText("base");
      assertThat(ofBase.locator("#stat-unsent")).isHidden();
      assertEquals(List.of(), chromium.errors);
    }
  }
}

package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Page;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class ProblemListTest {
  @Test
  void countsTheProblemsThatItDoesNotShow(@TempDir Path directory) throws Exception {
    SwarmBuilder node =
        Swarm.builder()
            .name("base@127.0.0.1")
            .cookie("browser-tests")
            .epmdPort(Ports.free())
            .dataDirectory(directory);
    try (SwarmServer server = SwarmServer.builder(node::start).http("127.0.0.1:0").start();
        Chromium chromium = new Chromium()) {
      var outbox = server.swarm().outbox();
      for (int truck = 1; truck <= 5; truck++) {
        outbox
            .send("truck" + truck + "@127.0.0.1", Value.of("go"), Duration.ofMillis(1))
            .toCompletableFuture()
            .join();
      }
      Page page = chromium.open(server.url().toString());
      assertThat(page.locator("#more-problems-count")).hasText("3 more problems");
      assertThat(page.locator("#problem-box li:visible")).hasCount(2);

      page.locator("#more-problems-count").press("Enter");

      assertThat(page.locator("#problem-box li:visible")).hasCount(5);
      assertEquals(List.of(), chromium.errors);
    }
  }
}

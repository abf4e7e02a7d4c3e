package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.microsoft.playwright.Page;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dashboard claims nothing about a swarm before the node has answered. */
@Tag("full")
class LoadingTest {
  private static final String NO_ENTRIES = "{\"entries\":[],\"next\":null,\"counts\":{}}";
  private static final Pattern CLAIMS =
      Pattern.compile("No shared data|\\d healthy|No node matches|No matching|(no|0) entities");

  @Test
  void eachPartSaysThatItIsLoadingUntilItsAnswerArrives() throws Exception {
    Scene scene = Scene.service();
    CompletableFuture<Object> self = new CompletableFuture<>();
    CompletableFuture<Object> entries = new CompletableFuture<>();
    try (StubNode stub = new StubNode(scene);
        Chromium chromium = new Chromium()) {
      stub.answers.put("/api/v1/node", query -> self.join());
      stub.answers.put("/api/v1/entries", query -> entries.join());
      Page page = chromium.open(stub.url());
      // A filter makes each table draw itself at once.
      page.locator("#nodes-filter").fill("shop");
      page.locator("#data-filter").fill("x");
      assertThat(page.locator("#data-table th[aria-sort]")).hasCount(1);
      assertThat(page.locator("#event-empty")).hasText("Loading…");
      assertAllLoading(page);
      page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("target", "loading.png")));

      self.complete(scene.node());
      assertThat(page.locator("#stat-healthy")).isVisible();
      assertThat(page.locator("#stat-healthy")).hasText("6 healthy");
      assertThat(page.locator("#stat-loading")).isHidden();
      assertThat(page.locator("#nodes-empty")).isHidden();
      assertThat(page.locator("#connection-words")).hasText("Connecting");
      assertThat(page.locator("#data-note")).hasText("Loading…");

      entries.complete(NO_ENTRIES);
      assertThat(page.locator("#data-note")).containsText("No shared data yet");
      assertThat(page.locator("#connection-words")).hasText("Live");
      page.locator("#nodes-filter").fill("nobody");
      assertThat(page.locator("#nodes-empty")).hasText("No node matches the filter.");
      page.locator("#event-text").fill("nothing of the kind");
      assertThat(page.locator("#event-empty")).hasText("No matching events yet.");
      assertEquals(List.of(), chromium.errors);
    } finally {
      List.of(self, entries).forEach(answer -> answer.cancel(false));
    }
  }

  @Test
  void aSwarmWithoutALeaderDoesNotLookAsIfItWereLoading() throws Exception {
    Scene scene = Scene.service();
    CompletableFuture<Object> topology = new CompletableFuture<>();
    try (StubNode stub = new StubNode(scene);
        Chromium chromium = new Chromium()) {
      stub.answers.put("/api/v1/topology", query -> topology.join());
      Page page = chromium.open(stub.url());
      assertThat(page.locator("#self")).containsText("@");
      assertThat(page.locator("#commander")).hasText("…");

      topology.complete(scene.topology().putNull("commander").putNull("term").putNull("token"));
      assertThat(page.locator("#commander")).hasText("none");
      assertThat(page.locator("#nodes-note")).isVisible();
      assertThat(page.locator("#nodes-note")).containsText("Only leaves");
      page.screenshot(
          new Page.ScreenshotOptions()
              .setFullPage(true)
              .setPath(Path.of("target", "no-leader.png")));
      assertEquals(List.of(), chromium.errors);
    } finally {
      topology.cancel(false);
    }
  }

  private static void assertAllLoading(Page page) {
    for (String note : List.of("#data-note", "#nodes-empty")) {
      assertThat(page.locator(note)).isVisible();
      assertThat(page.locator(note)).hasText("Loading…");
    }
    String text = page.locator("body").innerText();
    assertFalse(CLAIMS.matcher(text).find(), text);
  }
}

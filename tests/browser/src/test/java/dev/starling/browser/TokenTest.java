package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Page;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the dashboard of a node that requires a token. */
@Tag("full")
class TokenTest {
  @TempDir private Path folder;

  private LocalNode start() throws IOException {
    return new LocalNode(() -> LocalNode.named("guarded", Ports.free()), folder.resolve("token"));
  }

  @Test
  void takesTheTokenFromALinkAndRemovesItFromTheAddress() throws Exception {
    try (LocalNode node = start();
        Chromium chromium = new Chromium()) {
      Page page = chromium.open(node.url() + "/#token=of-an-earlier-start");
      assertThat(page.locator("#token")).isFocused();
      assertEquals(node.url() + "/", page.url());

      page.navigate(node.url() + "/#token=" + node.token());
      assertThat(page.locator("#self")).hasText("guarded@127.0.0.1");
      assertEquals(node.url() + "/", page.url());
    }
  }

  @Test
  void asksForTheTokenAndStoresItForTheTab() throws Exception {
    try (LocalNode node = start();
        Chromium chromium = new Chromium()) {
      Page page = chromium.open(node.url());
      assertThat(page.locator("#token")).isFocused();
      assertThat(page.locator("#self")).hasText("…");

      for (String wrong : List.of("wrong", "“пароль”")) {
        page.locator("#token").fill(wrong);
        page.keyboard().press("Enter");
        assertThat(page.locator("#token-dialog")).isVisible();
        assertThat(page.locator("#token-problem")).hasText("That token was refused.");
      }
      page.reload();
      assertThat(page.locator("#token-problem")).hasText("That token was refused.");
      page.keyboard().press("Escape");
      assertThat(page.locator("#connection-words")).hasText("Token needed");
      page.getByText("Enter token…").click();
      page.keyboard().type(node.token());
      page.keyboard().press("Enter");
      assertThat(page.locator("#token-dialog")).isHidden();
      assertThat(page.locator("#connection-words")).hasText("Live");
      assertThat(page.locator("#self")).hasText("guarded@127.0.0.1");

      page.reload();
      assertThat(page.locator("#connection-words")).hasText("Live");
      assertEquals(node.token(), page.evaluate("sessionStorage.getItem('starling-token')"));
      assertEquals(null, page.evaluate("localStorage.getItem('starling-token')"));

      page.locator("#token-change").click();
      page.locator("#token").fill("wrong");
      page.keyboard().press("Enter");
      assertThat(page.locator("#connection-words")).hasText("Token needed");
    }
  }
}

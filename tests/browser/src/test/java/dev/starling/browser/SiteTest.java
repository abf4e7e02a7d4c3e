package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Reads the manual as files, in the folder that {@code scripts/site.sh} has built. */
@EnabledIfSystemProperty(
    named = "starling.site",
    matches = ".+",
    disabledReason = "scripts/site.sh --test runs it")
@Tag("full")
class SiteTest {
  /** The browser indexes the whole manual, which takes long on a busy machine. */
  private static final double TIMEOUT_MILLIS = 180_000;

  /** The theme would hide each diagram in a closed shadow tree. */
  private static final String OPEN_SHADOWS =
      """
      const attach = Element.prototype.attachShadow;
      Element.prototype.attachShadow = function () { return attach.call(this, {mode: "open"}); };
      """;

  private static Chromium chromium;
  private final List<String> foreign = new ArrayList<>();
  private Page page;

  @BeforeAll
  static void startBrowser() {
    chromium = new Chromium();
    PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
  }

  @AfterAll
  static void stopBrowser() {
    chromium.close();
  }

  @BeforeEach
  void blockOtherHosts() {
    page = chromium.open("about:blank");
    page.setDefaultTimeout(TIMEOUT_MILLIS);
    page.addInitScript(OPEN_SHADOWS);
    page.route(
        Pattern.compile("^https?:"),
        route -> {
          foreign.add(route.request().url());
          route.abort();
        });
  }

  @AfterEach
  void nothingWasAskedOfOtherHosts() {
    chromium.close();
    assertEquals(List.of(), foreign);
  }

  private void open(String file) {
    page.navigate(Path.of(System.getProperty("starling.site"), file).toUri().toString());
  }

  private void follow(String link, String url) {
    page.locator(link + ":visible").first().click();
    page.waitForURL(url);
  }

  @Test
  void theNavigationLeadsToAPageAndTheJavadocAndBack() {
    open("index.html");
    follow(".md-tabs a:has-text('Reference')", "**/reference/*");
    follow(".md-nav--primary a[href='limits.html']", "**/limits.html");
    assertThat(page.locator("h1")).containsText("Limits");
    follow(".md-tabs a:has-text('Javadoc')", "**/javadoc/index.html");
    follow("a:text-is('dev.starling.swarm')", "**/package-summary.html");
    follow("a:text-is('SwarmBuilder')", "**/SwarmBuilder.html");
    follow("a:text-is('Manual')", "**/index.html");
    assertThat(page.locator(".md-tabs")).isVisible();
  }

  @Test
  void theFirstResultOfASearchHasTheWholeName() {
    open("index.html");
    Locator input = page.locator(".md-search__input");
    Locator first = page.locator(".md-search-result__item").first();
    input.click();
    assertThat(page.locator(".md-search-result__meta")).hasText("Type to start searching");
    for (String query : List.of("whileCommander", "--outbox-limit", "feed-stalled")) {
      input.fill(query);
      input.press("End"); // The theme searches when a key is released.
      assertThat(first.locator("mark").first()).containsText(query.replace("--", ""));
    }
    first.locator("a").first().click();
    assertThat(page.locator(".md-content")).containsText("feed-stalled");
  }

  @Test
  void diagramsAreDrawn() {
    open("docs/guides/concepts.html");
    assertThat(page.locator("div.mermaid svg").first()).isVisible();
    assertThat(page.locator("pre.mermaid")).hasCount(0);
  }
}

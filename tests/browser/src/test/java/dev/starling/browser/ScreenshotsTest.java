package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Takes the pictures for the documentation. Run by {@code scripts/screenshots.sh}. */
@EnabledIfSystemProperty(
    named = "starling.screenshots",
    matches = ".+",
    disabledReason = "scripts/screenshots.sh runs it")
@Tag("full")
class ScreenshotsTest {
  /** Number of samples that the charts need to look realistic. */
  private static final int SAMPLES = Integer.getInteger("starling.samples", 40);

  private final Path folder = Path.of(System.getProperty("starling.screenshots"));

  @Test
  void takesScreenshots() throws Exception {
    Files.createDirectories(folder);
    try (StubNode stub = new StubNode(Scene.patrol());
        Chromium chromium = new Chromium()) {
      Page light = open(chromium, stub, 1440, 1280, ColorScheme.LIGHT);
      Page dark = open(chromium, stub, 1440, 1280, ColorScheme.DARK);
      Page phone = open(chromium, stub, 390, 844, ColorScheme.LIGHT);
      Page wall = open(chromium, stub, 2560, 1440, ColorScheme.DARK);
      light.waitForFunction(
          "n => document.querySelector('#chart-rtt canvas').dataset.samples >= n",
          SAMPLES,
          new Page.WaitForFunctionOptions().setTimeout(180_000));
      take(light, "dashboard-light");
      take(dark, "dashboard-dark");
      take(wall, "dashboard-wall");
      take(phone, "dashboard-phone");

      light.locator("#map-find").fill("Unit 4");
      light.keyboard().press("Enter");
      assertThat(light.locator("#drawer-title")).hasText("Entity Unit 4");
      take(light, "dashboard-entity");
      light.keyboard().press("Escape");
      light.locator("#glossary-open").click();
      assertThat(light.locator("#glossary")).isVisible();
      take(light, "dashboard-glossary");
      light.keyboard().press("Escape");
      stub.close();
      assertThat(light.locator("#banner")).isVisible();
      take(light, "dashboard-lost");
    }
    try (StubNode stub = new StubNode(Scene.service());
        Chromium chromium = new Chromium()) {
      stub.shards =
          """
          [{"name":"orders","count":6,"unowned":[],"participants":{"shop@10.0.3.11":[0,1],
            "shop@10.0.3.12":[2,5],"shop@10.0.3.13":[3,4]}}]\
          """;
      stub.topics = "{\"evictions\":[\"shop@10.0.3.11\",\"shop@10.0.3.14\"]}";
      Page service = open(chromium, stub, 1440, 1280, ColorScheme.LIGHT);
      Page phone = open(chromium, stub, 390, 844, ColorScheme.LIGHT);
      service.waitForFunction("document.querySelector('#chart-rtt canvas').dataset.samples >= 5");
      take(service, "dashboard-service");
      phone.locator(".tabs a[href='#data']").click();
      take(phone, "dashboard-phone-data");
    }
    assertTrue(Files.size(folder.resolve("dashboard-light.png")) > 10_000);
  }

  @Test
  void takesScreenshotsOfAFleet() throws Exception {
    try (StubNode stub = StubFleet.start();
        Chromium chromium = new Chromium()) {
      Page page = open(chromium, stub, 1440, 1560, ColorScheme.LIGHT);
      assertThat(page.locator("#sent li")).hasCount(3);
      take(page, "dashboard-fleet");
      page.locator("#nodes-rows button").first().click();
      assertThat(page.locator("#drawer .sent li")).hasCount(2);
      take(page, "dashboard-vehicle");
    }
  }

  private static Page open(
      Chromium chromium, StubNode stub, int width, int height, ColorScheme colors) {
    Page page = chromium.open(stub.url(), width, height, colors, width < 500 ? 2 : 1);
    assertThat(page.locator("#connection-words")).hasText("Live");
    return page;
  }

  private void take(Page page, String name) {
    page.screenshot(new Page.ScreenshotOptions().setPath(folder.resolve(name + ".png")));
  }
}

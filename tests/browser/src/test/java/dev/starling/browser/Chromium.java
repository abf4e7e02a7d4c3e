package dev.starling.browser;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** Controls the installed Chromium without a window. Not thread-safe. */
final class Chromium implements AutoCloseable {
  private static final double TIMEOUT_MILLIS = 30_000;

  private final Playwright playwright;
  private final Browser browser;

  /** Errors of scripts, and violations of the pages' security policy. */
  final List<String> errors = new CopyOnWriteArrayList<>();

  Chromium() {
    PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
    playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    browser =
        playwright
            .chromium()
            .launch(
                new BrowserType.LaunchOptions()
                    .setExecutablePath(
                        Path.of(System.getProperty("starling.chromium", "/usr/bin/chromium")))
                    // Chromium's sandbox does not run as root.
                    .setArgs(List.of("--no-sandbox")));
  }

  Page open(String url) {
    return open(url, 1440, 1000, ColorScheme.LIGHT, 1);
  }

  Page open(String url, int width, int height, ColorScheme colors, double scale) {
    Page page =
        browser
            .newContext(
                new Browser.NewContextOptions()
                    .setViewportSize(width, height)
                    .setColorScheme(colors)
                    .setDeviceScaleFactor(scale))
            .newPage();
    page.setDefaultTimeout(TIMEOUT_MILLIS);
    page.onPageError(errors::add);
    page.onConsoleMessage(message -> {
      boolean isNetworkError = message.text().contains("net::ERR_");
      if (message.type().equals("error") && !isNetworkError) {
        errors.add(message.text());
      }
    });
    page.navigate(url);
    return page;
  }

  void closePages() {
    List.copyOf(browser.contexts()).forEach(BrowserContext::close);
  }

  @Override
  public void close() {
    browser.close();
    playwright.close();
  }
}

package dev.starling.browser;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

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
                    .setExecutablePath(onThePath())
                    // Its sandbox does not run as root, and an emulated GPU only costs time.
                    .setArgs(List.of("--no-sandbox", "--disable-gpu")));
  }

  private static Path onThePath() {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(folder -> Path.of(folder, "chromium"))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("there is no chromium on the PATH"));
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

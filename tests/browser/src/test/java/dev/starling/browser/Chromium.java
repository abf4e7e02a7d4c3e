package dev.starling.browser;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * The pages of one test in the installed Chromium, without a window. All tests of a JVM share the
 * browser, whose start costs more than most of them. Not thread-safe.
 */
final class Chromium implements AutoCloseable {
  private static final double TIMEOUT_MILLIS = 30_000;
  private static final Browser BROWSER = launch();

  private final List<BrowserContext> contexts = new ArrayList<>();

  /** Errors of scripts, and violations of the pages' security policy. */
  final List<String> errors = new CopyOnWriteArrayList<>();

  Chromium() {
    PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
  }

  private static Browser launch() {
    Playwright playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    Runtime.getRuntime().addShutdownHook(new Thread(playwright::close));
    return playwright
        .chromium()
        .launch(
            new BrowserType.LaunchOptions()
                .setExecutablePath(onThePath())
                // Its sandbox does not run as root, and an emulated GPU only costs time.
                .setArgs(List.of("--no-sandbox", "--disable-gpu")));
  }

  private static Path onThePath() {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(folder -> Path.of(folder, "chromium-headless-shell"))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(
            () -> new IllegalStateException("there is no chromium-headless-shell on the PATH"));
  }

  Page open(String url) {
    return open(url, 1440, 1000, ColorScheme.LIGHT, 1);
  }

  Page open(String url, int width, int height, ColorScheme colors, double scale) {
    BrowserContext context =
        BROWSER.newContext(
            new Browser.NewContextOptions()
                .setViewportSize(width, height)
                .setColorScheme(colors)
                .setDeviceScaleFactor(scale)
                // Without a graphics card, an animation keeps a core busy.
                .setReducedMotion(ReducedMotion.REDUCE));
    contexts.add(context);
    context.setDefaultTimeout(TIMEOUT_MILLIS);
    context.onWebError(error -> errors.add(error.error()));
    context.onConsoleMessage(message -> {
      boolean isNetworkError = message.text().contains("net::ERR_");
      if (message.type().equals("error") && !isNetworkError) {
        errors.add(message.text());
      }
    });
    Page page = context.newPage();
    page.navigate(url);
    return page;
  }

  /** Opens the dashboard, and waits until it is live. */
  Page openLive(String url, int width, int height) {
    Page page = open(url, width, height, ColorScheme.LIGHT, 1);
    PlaywrightAssertions.assertThat(page.locator("#connection-words")).hasText("Live");
    return page;
  }

  static void allowAnimations(Page page) {
    page.emulateMedia(new Page.EmulateMediaOptions().setReducedMotion(ReducedMotion.NO_PREFERENCE));
  }

  /** Closes the pages, and fails if they had errors other than answers with an error status. */
  void finish() {
    close();
    assertEquals(
        List.of(),
        errors.stream().filter(each -> !each.contains("Failed to load resource")).toList());
  }

  /** Closes the pages. More can be opened afterwards. */
  @Override
  public void close() {
    contexts.forEach(BrowserContext::close);
    contexts.clear();
  }
}

package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** A dispatcher sees the fate of each order. */
@Tag("full")
class OrdersTest {
  private final Chromium chromium = new Chromium();
  private final int epmdPort = Ports.free();
  @TempDir private Path data;
  @AutoClose private LocalNode base;

  @BeforeEach
  void start() throws IOException {
    base = new LocalNode(() -> LocalNode.named("base", epmdPort).dataDirectory(data));
  }

  @AfterEach
  void checkForErrors() {
    chromium.finish();
  }

  private static Locator form(Page page) {
    return page.locator("[data-form=message]");
  }

  /** Returns the outcome that the form shows. */
  private static Locator send(Page page, String body) {
    form(page).getByLabel("Body").fill(body);
    form(page).locator("[type=submit]").click();
    Locator outcome = form(page).locator(".outcome");
    assertThat(outcome).containsText(body + " to ");
    return outcome;
  }

  private static void takeNext(LocalNode receiver) {
    String id = receiver.get("/api/v1/inbox?wait=1m").at("/0/id").asString();
    receiver.call("DELETE", "/api/v1/inbox/" + id, "");
  }

  @Test
  void ordersWaitInTheInboxAndTheirOutcomesOutlastAReload() throws Exception {
    try (LocalNode truck = new LocalNode(() -> LocalNode.named("truck", epmdPort))) {
      base.connect(truck.swarm());
      Page page = chromium.openLive(base.url(), 1280, 800);
      // These leave the page two of the browser's six connections, as three more tabs would.
      page.evaluate("window.streams = [1, 2, 3].map((n) => new EventSource(`api/v1/events?${n}`))");
      page.locator("#send-message").click();
      form(page).getByLabel("Priority").selectOption("critical");
      List.of("[1]", "[2]", "[3]").forEach(body -> send(page, body));
      form(page).getByLabel("Body").fill("[4]");

      Page receiver = chromium.openLive(truck.url(), 360, 640);
      assertThat(receiver.locator("#inbox-rows [data-label=Body]"))
          .hasText(new String[] {"[1]", "[2]", "[3]"});
      receiver.close();
      assertFalse(truck.get("/api/v1/inbox").at("/0/redelivered").asBoolean());
      page.locator("#drawer .sent").scrollIntoViewIfNeeded();
      takeNext(truck);
      assertThat(page.locator("#drawer .sent-state"))
          .hasText(new String[] {"pending", "pending", "delivered"});
      assertThat(form(page).locator(".outcome")).isEmpty();
      assertThat(page.locator("#connection-words")).hasText("Live");

      page.reload();
      page.locator("#sent").scrollIntoViewIfNeeded();
      takeNext(truck);
      assertThat(page.locator("#sent .sent-body")).hasText(new String[] {"[3]", "[2]", "[1]"});
      assertThat(page.locator("#sent .sent-state"))
          .hasText(new String[] {"pending", "delivered", "delivered"});
      assertThat(page.locator("#sent .sent-cancel:visible")).hasCount(0);
    }
  }

  @Test
  void aRepeatedKeyStoresNothingAndDeliveredOrdersHavePages() throws Exception {
    Page page = chromium.openLive(base.url(), 1280, 800);
    page.locator("#send-message").click();
    form(page).getByLabel("Name").fill("base@127.0.0.1");
    form(page).getByLabel("Key").fill("order 4711");
    assertThat(send(page, "\"unload\"")).containsText("stored as");
    form(page).getByLabel("Lifetime").selectOption("7 days");
    assertThat(send(page, "\"unload\"")).containsText("pending, and keeps its lifetime of 24 h");
    takeNext(base);
    assertThat(page.locator("#drawer .sent-state")).hasText("delivered");
    assertThat(send(page, "\"unload\"")).containsText(Pattern.compile("nothing new.* delivered"));
    page.keyboard().press("Escape");

    for (int i = 1; i <= 25; i++) {
      String order = "{\"to\":\"base@127.0.0.1\",\"body\":%s,\"lifetimeMs\":86400000}".formatted(i);
      base.call("POST", "/api/v1/outbox", order);
      takeNext(base);
    }
    Locator bodies = page.locator("#sent .sent-body");
    page.locator("#sent-outcome").selectOption("delivered");
    assertThat(bodies.first()).hasText("25");
    assertThat(bodies).hasCount(25);
    page.locator("#sent-next").click();
    assertThat(bodies).hasText(new String[] {"\"unload\""});
    assertThat(page.locator("#sent .sent-key")).hasText("key order 4711");

    page.locator("#sent-search").fill("86400000");
    assertThat(page.locator("#sent")).containsText("No message matches.");
    page.locator("#sent-search").fill("UNLO");
    assertThat(bodies).hasText(new String[] {"\"unload\""});
  }

  @Test
  void anErlangNodeKeepsThePriorityStored() throws Exception {
    Scene scene = Scene.patrol();
    try (StubNode stub = new StubNode(scene)) {
      ObjectNode self = scene.node();
      self.putObject("outbox").put("enabled", true);
      stub.answers.put("/api/v1/node", _ -> self);
      Page page = chromium.openLive(stub.url(), 1280, 800);
      page.locator("#send-message").click();
      for (String receiver : List.of("tower@10.0.0.9", "osprey@10.0.0.6")) {
        form(page)
            .getByLabel("To", new Locator.GetByLabelOptions().setExact(true))
            .selectOption(receiver);
        assertThat(form(page).getByLabel("Priority")).hasValue("stored");
      }
    }
  }
}

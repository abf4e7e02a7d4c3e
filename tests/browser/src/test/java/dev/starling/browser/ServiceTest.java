package dev.starling.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dashboard of a service: replicas with the same name, and shared data without positions. */
@Tag("full")
class ServiceTest {
  @Test
  void showsATableInsteadOfAMap() throws Exception {
    try (StubNode stub = new StubNode(Scene.service());
        Chromium chromium = new Chromium()) {
      Page page = chromium.open(stub.url());
      assertThat(page.locator("#data-count")).hasText("18 entries");
      assertThat(page.locator("#tactical")).isHidden();
      assertThat(page.locator(".g-name").getByText("10.0.3.14")).isVisible();
      assertThat(page.locator("#commander")).hasText("10.0.3.11");
      assertThat(page.locator("#commander-since")).hasText(Pattern.compile("for \\d+ s"));

      page.locator("#data-filter").fill("smtp");
      assertThat(page.locator("#data-rows tr")).hasCount(1);
      assertThat(page.locator("#data-rows")).containsText("host smtp.internal, port 587");
      assertThat(page.locator("#data-rows")).containsText(" ago");
      page.locator("#data-rows button").click();
      assertThat(page.locator("#drawer-title")).hasText("Entity mail");
      assertThat(page.locator("#drawer")).not().containsText("offline");
      page.keyboard().press("Escape");

      assertThat(page.locator("#locks")).isHidden();
      stub.locks =
          """
          [{"name":"<b>job</b>","node":"a@h","owner":"cron","token":"1.2.a@h","released":true,
            "remainingMs":42000}]\
          """;
      assertThat(page.locator("#locks-rows tr > *"))
          .hasText(new String[] {"<b>job</b>", "a", "cron", "at minimum", "42 s"});
      assertThat(page.locator("#locks")).isVisible();
      page.locator("#locks").scrollIntoViewIfNeeded();
      stub.locks = "[]";
      assertThat(page.locator("#locks-note")).hasText("No lock is taken.");

      page.locator("#add-waypoint").click();
      assertThat(page.locator("#tactical")).isVisible();
      assertEquals(List.of(), chromium.errors);
    }
  }

  @Test
  void showsLeaderAndQuorumOnAPhone() throws Exception {
    try (StubNode stub = new StubNode(Scene.service());
        Chromium chromium = new Chromium()) {
      Page page = chromium.open(stub.url(), 360, 740, ColorScheme.LIGHT, 1);
      assertThat(page.locator("#quorum")).hasText("met");
      assertThat(page.locator("#self")).containsText("10.0.3.11");
      for (String shown : List.of("#commander", "#commander-since", "#quorum", "#count-healthy")) {
        var box = page.locator(shown).boundingBox();
        assertEquals(true, box.x >= 0 && box.x + box.width <= 360, shown);
      }
      assertThat(page.locator("#voters-advice")).isHidden();
      assertThat(page.locator("#data-rows tr")).hasCount(18);
      assertEquals(
          0, page.locator("#data .panel-head").evaluate("e => e.scrollHeight - e.clientHeight"));

      stub.voters =
          """
          {"wanted":3,"advice":"<b>c@h</b> is missing","seats":[{"node":"a@h","state":"present"},
           {"node":"b@h","state":"present"},{"node":"c@h","state":"missing"}]}\
          """;
      assertThat(page.locator("#voters-advice")).hasText("election <b>c@h</b> is missing");
      assertThat(page.locator("#quorum-detail")).hasText("2 of 3 voters present");
      assertThat(page.locator("#voters-rows tr[data-alarm] > *"))
          .hasText(new String[] {"c", "missing"});
      stub.voters = "{\"wanted\":0,\"seats\":[],\"advice\":\"no commander: no lease\"}";
      assertThat(page.locator("#voters-advice")).containsText("no commander: no lease");
      assertEquals(360, page.evaluate("document.documentElement.scrollWidth"));
    }
  }
}

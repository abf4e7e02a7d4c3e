package dev.starling.core.grant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GrantsTest {
  private static final String TRUCK = "truck1@fleet";

  private static Grants grants(String text, String node) {
    return Grants.of(node, RightsAccess.of(Rights.parse(text)).grantsOf(node));
  }

  @Test
  void ordinaryVariantsMeanTheSame() {
    for (String text :
        List.of(
            "truck*@fleet restricted to:base@* publish:alarms/{name}\nunlisted refuse",
            "\uFEFF truck*@FLEET\tRestricted, TO:base@*, publish:alarms/{name} # all\r\nUNLISTED\tRefuse\r\n",
            "\"truck*@fleet\": [restricted, \"to:base@*\", 'publish:alarms/{name}']\nunlisted: refuse",
            "truck*@fleet=restricted,to:base@*,publish:alarms/{name}\nunlisted=refuse",
            "truck*@fleet restricted: to:base@* publish:alarms/{name}\n\"unlisted\" = \"refuse\"",
            "unlisted refuse\n*@fleet all\ntruck1@fleet to:base@* restricted\ntruck*@fleet restricted publish:alarms/{name}")) {
      Rights rights = Rights.parse(text);
      Grants grants = grants(text, TRUCK);
      assertTrue(grants.maySendTo("base@HQ") && grants.mayPublish("alarms/truck1"), text);
      assertFalse(
          grants.maySendTo("base2@hq")
              || grants.mayPublish("alarms/truck10")
              || grants.maySubscribe("alarms/truck1"),
          text);
      assertEquals(Set.of(), rights.of(TRUCK));
      assertFalse(rights.mayRelay(TRUCK) || RightsAccess.of(rights).refuses(TRUCK));
      assertTrue(RightsAccess.of(rights).refuses("guest@home"), text);
    }
  }

  @Test
  void mistakesNameTheirLine() {
    for (String line :
        List.of(
            "t*@* restricted tag:{name}",
            "t@h restricted publish:a{name}",
            "t@h restricted publish:{host}",
            "t@h restricted write",
            "t@h restricted to: base@*",
            "t@h restricted to:base",
            "t@h restricted read:maps/limits",
            "t@h restricted write:counters/a",
            "t@h restricted quota:lots",
            "t@h to:base@*",
            "unlisted",
            "unlisted permit")) {
      Exception refusal =
          assertThrows(IllegalArgumentException.class, () -> Rights.parse("\n" + line), line);
      assertTrue(String.valueOf(refusal.getMessage()).startsWith("line 2: "), line);
    }
  }

  @Test
  void aNameIsTakenLiterally() {
    String text = "*@fleet restricted publish:jobs/{name}/*";
    assertTrue(grants(text, TRUCK).mayPublish("jobs/truck1/a/b"));
    assertFalse(grants(text, "*@fleet").mayPublish("jobs/truck1/a"));
    assertFalse(grants(text, "truck1/a@fleet").mayPublish("jobs/truck1/a/b"));
  }

  @Test
  void theLargestQuotaCounts() {
    assertEquals(1 << 20, grants("*@* restricted", TRUCK).quotaBytes());
    assertEquals(2 << 20, grants("*@* restricted quota:2MiB quota:4k", TRUCK).quotaBytes());
  }

  @Test
  void aLeafTrustsItsBasesUnlessItsRightsNameThem() {
    Rights minimal = Rights.NONE.restrict(TRUCK).refuseUnlisted();
    assertTrue(RightsAccess.of(minimal).appliedBy(TRUCK).mayRelay("base@hq"));
    assertTrue(RightsAccess.of(RightsAccess.of(minimal).appliedBy("office@hq")).refuses("base@hq"));
    assertTrue(
        RightsAccess.of(RightsAccess.of(minimal.grant("depot@*", Right.values())).appliedBy(TRUCK))
            .refuses("base@hq"));
  }

  @Test
  void aPatternOfReceiversNeedsSomeAllowedMatch() {
    Grants grants = grants("*@fleet restricted to:base*@hq to:db@one", TRUCK);
    assertTrue(Stream.of("base@*", "*@HQ", "base1@hq", "*@one").allMatch(grants::maySendToSome));
    assertFalse(Stream.of("office@*", "*@two", "db@hq").anyMatch(grants::maySendToSome));
  }
}

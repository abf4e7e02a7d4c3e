package dev.starling.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.grant.RightsAccess;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RightsTest {
  @Test
  void readsPatternsAndRights() {
    Rights rights =
        Rights.parse(
            """
            # servers
            app-*@10.0.*.5        all
            sensor-*@*            send     # they report
            *@Ops.example.com     write call
            sensor-7@10.0.1.5     write
            """);

    assertEquals(Set.of(Right.values()), rights.of("app-1@10.0.1.5"));
    assertEquals(Set.of(), rights.of("app-1@10.0.1.55"));
    assertEquals(Set.of(), rights.of("my-app-1@10.0.1.5"));
    assertEquals(Set.of(), rights.of("app-1@1000.1.5"), "a dot stands for itself");
    assertEquals(Set.of(Right.SEND), rights.of("sensor-1@anywhere"));
    assertEquals(Set.of(Right.SEND, Right.WRITE), rights.of("sensor-7@10.0.1.5"));
    assertEquals(Set.of(Right.WRITE, Right.CALL), rights.of("x@OPS.example.com"));
    assertEquals(Set.of(), rights.of("App-1@10.0.1.5"));
    assertEquals(Set.of(Right.values()), Rights.ALL.of("any@host"));
  }

  @Test
  void aRefusalOverridesAllOtherLinesExceptOnTheNodeItself() {
    for (Rights rights :
        List.of(
            Rights.parse("b*@depot refuse\n*@* all"),
            Rights.parse("*@* all\n\"b*@Depot\": [REFUSE] # for a week"),
            Rights.ALL.refuse("b*@depot"))) {
      assertEquals(Set.of(), rights.of("b1@DEPOT"));
      assertFalse(rights.mayRelay("b1@depot"));
      assertEquals(Set.of(Right.values()), rights.of("a@depot"));
      Rights own = RightsAccess.of(rights).appliedBy("b1@depot");
      assertEquals(Set.of(Right.values()), own.of("b1@depot"));
      assertEquals(Set.of(), own.of("b2@depot"));
    }
    assertThrows(IllegalArgumentException.class, () -> Rights.ALL.refuse("truck7"));
  }

  @Test
  void theWordRefuseKeepsItsEarlierMeanings() {
    RightsAccess<Rights> rights =
        RightsAccess.of(
            Rights.parse(
                """
                unlisted refuse
                refuse@refuse all # refuse
                van@fleet restricted tag:refuse read:maps/a=refuse/*
                """));
    assertEquals(List.of(), rights.suspensions());
    assertFalse(rights.refuses("refuse@refuse") || rights.refuses("van@fleet"));
  }

  @Test
  void saysWhatIsWrong() {
    assertRefused("a@b all refuse", "line 1: \"refuse\" needs a line of its own");
    assertRefused("a@b restricted tag:a, refuse", "line 1: \"refuse\" needs a line of its own");
    assertRefused("a@b all\nc@d rite", "line 2: \"rite\" is no right; accepted: all, lead, write,");
    assertRefused("10.0.0.5 all", "line 1: \"10.0.0.5\" matches no node name; accepted: name@host");
    assertRefused("unlisted refuse\na@b all\nunlisted allow", "line 3: \"unlisted refuse\" and");
  }

  private static void assertRefused(String text, String message) {
    Exception refused = assertThrows(IllegalArgumentException.class, () -> Rights.parse(text));
    assertTrue(refused.getMessage().startsWith(message), refused.getMessage());
  }
}

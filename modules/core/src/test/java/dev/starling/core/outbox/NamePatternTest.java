package dev.starling.core.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.starling.core.grant.Glob;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamePatternTest {
  @ParameterizedTest
  @CsvSource({
    "base@*, base@a, true",
    "base@*, base2@a, false",
    "base*@*, base@a, true",
    "base@*, Base@a, false",
    "*@*.EU, b@x.eu.eu, true",
    "*@*.eu, b@x.eu.org, false",
    "*@1.*, b@10.0, false",
    "ab*ba@h, aba@h, false",
    "b*, b1, true",
    "b*, b1@h, false",
    "b**@*, b1, true"
  })
  void aStarStandsForCharactersOfOnePart(String pattern, String node, boolean matches) {
    assertEquals(matches, Glob.ofNodes(pattern).matchesNode(node));
  }

  @Test
  void manyStarsEnd() {
    assertFalse(Glob.ofNodes("*a".repeat(100) + "b@h").matchesNode("a".repeat(250) + "@h"));
  }
}

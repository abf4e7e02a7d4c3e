package dev.starling.core.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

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
    assertEquals(matches, NamePattern.matches(pattern, node));
  }

  @Test
  void manyStarsEnd() {
    assertFalse(NamePattern.matches("*a".repeat(100) + "b@h", "a".repeat(250) + "@h"));
  }
}

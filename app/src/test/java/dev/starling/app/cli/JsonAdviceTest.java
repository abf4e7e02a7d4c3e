package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the commands that take JSON say about other text. */
class JsonAdviceTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"send a@h", "outbox send a@h --lifetime=1h", "topic pub t", "map put m k"})
  void showsTheTextAsAString(String command) {
    assertAdvice("'\"return to the depot\"'", command, "return to the depot");
    assertTrue(run(command, "--help").out().contains("'\"hello\"'"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"entity put a", "annotation put a", "waypoint add"})
  void showsTheTextInAnObject(String command) {
    assertAdvice("'{\"label\":\"the depot\"}'", command, "the depot");
    assertTrue(run(command, "--help").out().contains("'{\"label\":\"Alpha\"}'"));
  }

  @Test
  void theAdviceIsOneWordOfTheShell() {
    assertAdvice("'\"it'\\''s \\\"$HOME\\\"\\n\\\\\"'", "send a@h", "it's \"$HOME\"\n\\");
    assertAdvice("'\"3 crates\"'", "send a@h", "3 crates");
    assertAdvice("'\"\"'", "send a@h", "");
    assertAdvice("'\"your text\"'", "send a@h", "long ".repeat(100));
  }

  @Test
  void aBrokenObjectIsNotTakenForText() {
    String error = run("send a@h", "{label:Alpha}").err();

    assertTrue(error.contains("column 2") && error.contains("'{\"label\":\"Alpha\"}'"), error);
  }

  private static void assertAdvice(String word, String command, String text) {
    Run refused = run(command, text);
    assertEquals(2, refused.exitCode());
    assertTrue(refused.err().endsWith(" " + word + "\n"), refused.err());
    assertFalse(refused.err().contains("column"), refused.err());
  }

  private static Run run(String command, String last) {
    return Run.of((command.replace(' ', '|') + "|" + last).split("\\|", -1));
  }
}

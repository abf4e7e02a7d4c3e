package dev.starling.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class CommanderTest {
  private static final Token TOKEN = new Token(7, 3, "b@h");

  @Test
  void tokensAreOrderedByTermThenBirthThenNode() {
    List<Token> higher =
        List.of(new Token(8, 1, "a@h"), new Token(7, 4, "a@h"), new Token(7, 3, "c@h"));
    for (Token each : higher) {
      assertTrue(TOKEN.compareTo(each) < 0 && each.compareTo(TOKEN) > 0, each.toString());
      assertNotEquals(TOKEN, each);
      assertNotEquals(new Commander(1, TOKEN), new Commander(1, each));
    }
  }

  @Test
  void equalOnesHaveTheSameHashCode() {
    Token same = Token.parse(TOKEN.toString());
    assertEquals(TOKEN, same);
    assertEquals(TOKEN.hashCode(), same.hashCode());
    assertEquals(new Commander(1, TOKEN), new Commander(1, same));
    assertEquals(new Commander(1, TOKEN).hashCode(), new Commander(1, same).hashCode());
    assertNotEquals(new Commander(1, TOKEN), new Commander(2, TOKEN));
  }
}

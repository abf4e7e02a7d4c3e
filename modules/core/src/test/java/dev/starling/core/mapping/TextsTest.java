package dev.starling.core.mapping;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextsTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 511, 512, 8_000})
  void countsTheBytesOfShortAndLongTexts(int length) {
    String ascii = "?".repeat(length);

    assertEquals(length, Texts.utf8Length(ascii));
    assertEquals(length + 2, Texts.utf8Length(ascii + "é"));
    assertEquals(length + 3, Texts.utf8Length("€" + ascii));
    assertEquals(length + 4, Texts.utf8Length(ascii + Character.toString(0x1f426)));
    assertEquals(-1, Texts.utf8Length(ascii + Character.highSurrogate(0x1f426)));
  }
}

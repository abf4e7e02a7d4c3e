package dev.starling.core.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.value.OverlayLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

class EnvelopeSizeTest {
  @Test
  void theComputedSizeOfAHeadEqualsTheMeasuredOne() {
    for (int bits = 0; bits < Long.SIZE; bits++) {
      long power = 1L << bits;
      String speaker = bits % 2 == 0 ? null : "a@h";
      Envelope mark = new Envelope("größe", speaker, power, -power, power - 1, bits, List.of());
      assertEquals(OverlayLimits.size(mark.toValue()), mark.headBytes());
    }
  }
}

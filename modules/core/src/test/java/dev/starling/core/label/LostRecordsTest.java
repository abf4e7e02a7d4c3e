package dev.starling.core.label;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LostRecordsTest {
  @Test
  void oneComparisonReplacesTooManyNames() {
    LostRecords lost = new LostRecords();
    for (int round = 0; round < 2; round++) {
      IntStream.range(0, LostRecords.MAX_NAMES).forEach(i -> lost.add("t" + i));
      assertFalse(lost.takeUnnamed());
      lost.add("one more");
      assertTrue(lost.takeUnnamed());
      assertFalse(lost.take("t0"));
    }
  }
}

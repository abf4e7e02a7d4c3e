package dev.starling.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.OverlayException.Reason;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation") // ValueMemory is deprecated only for applications.
class ValueSizeTest {
  private static final List<UnaryOperator<Value>> CONTAINERS =
      List.of(
          Value::list,
          Value::tuple,
          value -> Value.map(Map.of("k", value)),
          key -> Value.map(List.of(key), List.of(Value.NULL)));

  @Test
  void allContainersCountForTheNesting() {
    for (UnaryOperator<Value> container : CONTAINERS) {
      OverlayLimits.DEFAULT.checkValue(nested(Value.NULL, container, 32));
      assertRefused(Reason.TOO_LARGE, nested(Value.NULL, container, 33));
      assertRefused(Reason.TOO_LARGE, nested(Value.NULL, container, 65_537));
    }
  }

  @Test
  void findsInvalidTextInAllContainers() {
    for (UnaryOperator<Value> container : CONTAINERS) {
      assertRefused(Reason.BAD_VALUE, nested(Value.of("\ud800"), container, 3));
    }
  }

  @Test
  void theSizeOfRepeatedMapsDoesNotOverflow() {
    Value huge = nested(Value.NULL, value -> Value.map(Map.of("a", value, "b", value)), 32);
    assertRefused(Reason.TOO_LARGE, huge);
    assertEquals(Integer.MAX_VALUE, ValueMemory.bytes(huge));
  }

  @Test
  void aMapRefusesNull() {
    assertThrows(NullPointerException.class, () -> Value.map(Collections.singletonMap("k", null)));
  }

  private static Value nested(Value innermost, UnaryOperator<Value> container, int depth) {
    Value value = innermost;
    for (int i = 0; i < depth; i++) {
      value = container.apply(value);
    }
    return value;
  }

  private static void assertRefused(Reason reason, Value value) {
    assertEquals(
        reason,
        assertThrows(OverlayException.class, () -> OverlayLimits.DEFAULT.checkValue(value))
            .reason());
  }
}

package dev.starling.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.OverlayException.Reason;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.ValueMemory;
import java.math.BigInteger;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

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
  void aMapReturnsAndMeasuresIntegersOfEverySizeAsAListDoes() {
    long mapBytes = OverlayLimits.size(Value.map(Map.of("k", Value.list())));
    for (int bits = 0; bits <= 72; bits++) {
      BigInteger power = BigInteger.ONE.shiftLeft(bits);
      for (BigInteger number : List.of(power, power.not(), power.negate(), power.negate().not())) {
        Value integer = new Value.Int(number);
        Value.Dictionary alone = Value.map(Map.of("k", integer));
        Value.Dictionary several = Value.map(Map.of("k", integer, "l", Value.of("text")));
        assertEquals(Map.of(Value.of("k"), integer), alone.entries());
        assertEquals(integer, several.entries().get(Value.of("k")));
        assertEquals(
            mapBytes - OverlayLimits.size(Value.list()) + OverlayLimits.size(integer),
            OverlayLimits.size(alone));
      }
    }
    assertRefused(Reason.BAD_VALUE, Value.map(Map.of("\ud800", Value.of(1))));
    assertRefused(Reason.TOO_LARGE, nested(Value.map(Map.of("k", Value.of(1))), Value::list, 32));
  }

  @Test
  void mapsShareEqualShortTexts() {
    Value.Dictionary one = Value.map(Map.of("state", Value.of("on".repeat(2))));
    Value.Dictionary other = Value.map(Map.of("mode", Value.of("on".repeat(2))));
    assertSame(one.text("state"), other.text("mode"));
    // These have the same hash code.
    assertEquals("Aa", Value.map(Map.of("k", Value.of("Aa"))).text("k"));
    assertEquals("BB", Value.map(Map.of("k", Value.of("BB"))).text("k"));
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

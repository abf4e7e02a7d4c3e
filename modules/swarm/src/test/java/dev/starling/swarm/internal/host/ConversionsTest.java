package dev.starling.swarm.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Codec;
import dev.starling.core.api.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Test;

class ConversionsTest {
  sealed interface Order {}

  record Unload() implements Order {}

  static final class Left {
    record Stop(int left) implements Order {}
  }

  static final class Right {
    record Stop(int right) implements Order {}
  }

  @Test
  void subtypesWithOneSimpleNameGetNoTagThatWouldMakeThemUnreadable() {
    Order order = new Left.Stop(1);

    assertEquals(Value.from(order), Conversions.toValue(order));
    assertEquals(order, Conversions.toValue(order, Order.class).as(Order.class));
  }

  sealed interface Shape {}

  record Circle(int radius) implements Shape {}

  record Ring(int radius, int hole) implements Shape {}

  @Test
  void aRecordIsTaggedWhereTheCodecOfItsInterfaceTagsIt() {
    for (Shape shape : List.of(new Circle(2), new Ring(2, 1))) {
      assertEquals(Codec.of(Shape.class).encode(shape), Conversions.toValue(shape));
    }
    assertEquals(Value.from(new Circle(2)), Conversions.toValue(new Circle(2)));
  }

  @Test
  void warningsAreLimitedInNumberAndLength() {
    List<String> lines = new ArrayList<>();
    Logger logger = Logger.getLogger(ConversionsTest.class.getName());
    logger.setFilter(entry -> !lines.add(new SimpleFormatter().formatMessage(entry)));
    Conversions conversions = new Conversions(System.getLogger(logger.getName()));

    for (int i = 0; i < 1_000; i++) {
      conversions.warn(Order.class, Unload.class, List.of(i + "x".repeat(10_000)));
    }

    assertEquals(100, lines.size());
    assertTrue(lines.stream().allMatch(line -> line.length() < 1_000));
    logger.setFilter(null);
  }
}

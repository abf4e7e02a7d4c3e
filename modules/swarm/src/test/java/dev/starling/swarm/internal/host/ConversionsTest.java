package dev.starling.swarm.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Codec;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  static final class Old {
    sealed interface Task {}

    record Rest() implements Old.Task {}

    record Drive(String to) implements Old.Task {}
  }

  static final class Grown {
    sealed interface Task {}

    record Rest(Optional<Integer> minutes) implements Grown.Task {}

    record Drive(String to) implements Grown.Task {}
  }

  @Test
  void aMapWithoutATagOrAFieldOfARecordIsNotTakenForThatRecord() {
    for (Class<?> type : List.of(Old.Task.class, Grown.Task.class)) {
      for (Object map :
          List.of(Map.of("To", "depot"), Map.of("type", "Drive", "destination", "depot"))) {
        Value value = Value.from(map);
        String error = assertThrows(ValueException.class, () -> value.as(type)).getMessage();
        assertTrue(error.contains("Rest, Drive") && error.contains("@type"), error);
      }
    }
  }

  @Test
  void aRecordThatRequiresNothingIsKnownByAFieldByItsTagOrByAnEmptyMap() {
    assertEquals(new Old.Rest(), Value.from(Map.of()).as(Old.Task.class));
    assertEquals(
        new Old.Rest(), Value.from(Map.of("@type", "Rest", "by", "ann")).as(Old.Task.class));
    assertEquals(
        new Grown.Rest(Optional.of(5)),
        Value.from(Map.of("minutes", 5, "by", "ann")).as(Grown.Task.class));
  }

  @Test
  void aRecordWithoutComponentsIsTaggedAlsoOverAStoredEmptyMap() {
    Value tagged = Value.from(Map.of("@type", "Rest"));
    Codec<Old.Task> tasks = Codec.of(Old.Task.class);

    assertEquals(tagged, Conversions.toValue(new Old.Rest()));
    assertEquals(Value.list(tagged), Conversions.toValue(List.of(new Old.Rest())));
    assertEquals(tagged, tasks.encode(new Old.Rest()));
    assertEquals(tagged, tasks.encodeOver(Value.from(Map.of()), new Old.Rest()));
  }

  sealed interface Signal {
    record Stop() implements Signal {}
  }

  enum Stop implements Signal {
    NOW
  }

  @Test
  void aRecordWithoutComponentsGetsNoTagThatNamesAnotherSubtypeToo() {
    Signal stop = new Signal.Stop();

    assertEquals(stop, Conversions.toValue(stop).as(Signal.class));
    assertEquals(stop, Codec.of(Signal.class).encode(stop).as(Signal.class));
  }

  @Test
  void aRecordWithOnlyOptionalComponentsReachesAReaderThatHasNoneOfThem() {
    Grown.Task rest = new Grown.Rest(Optional.of(5));

    assertEquals(new Old.Rest(), Conversions.toValue(rest).as(Old.Task.class));
    assertEquals(new Old.Rest(), Codec.of(Grown.Task.class).encode(rest).as(Old.Task.class));
  }

  @Test
  void theIdOfAWaypointDoesNotHideARecordWithoutComponents() {
    var fields =
        new HashMap<>(((Value.Dictionary) Conversions.toWaypoint(new Old.Rest())).entries());
    fields.put(Value.of("id"), Value.of("w1"));

    assertEquals(new Old.Rest(), new Value.Dictionary(fields).as(Old.Task.class));
  }
}

package dev.starling.testkit.outbox;

import static dev.starling.testkit.support.OutboxFleet.BASE;
import static dev.starling.testkit.support.OutboxFleet.DAY;
import static dev.starling.testkit.support.OutboxFleet.TRUCK;
import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.Codec;
import dev.starling.core.api.OutboxException.Reason;
import dev.starling.core.api.Priority;
import dev.starling.core.api.TypeRef;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.OutboxFleet;
import dev.starling.testkit.support.SealedOrders;
import dev.starling.testkit.support.SealedOrders.Envelope;
import dev.starling.testkit.support.SealedOrders.New;
import dev.starling.testkit.support.SealedOrders.Old;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The record that is sent or stored is the one that another node reads. */
@Tag("full")
class SealedValuesTest {
  private static final Pattern ONLY_NEW =
      Pattern.compile("OFF|Park|Halt|Honk|Tow|Race|Choice|Note");

  private final OutboxFleet fleet = new OutboxFleet();
  private final List<Value> published = new ArrayList<>();
  private final Swarm base;
  private final Swarm truck;

  SealedValuesTest() {
    fleet.swarm.start(BASE);
    fleet.listen(TRUCK);
    base = fleet.swarm.node(BASE);
    truck = fleet.swarm.node(TRUCK);
    var unused = truck.topic("orders", Value.class).subscribe(published::add);
    fleet.pass(20);
  }

  static LongStream seeds() {
    long first = Long.getLong("starling.firstSeed", 0);
    long count = Long.getLong("starling.seeds", Boolean.getBoolean("starling.long") ? 200 : 3);
    return LongStream.range(first, first + count);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachWayGivesAnEqualValueOrRefuses(long seed) {
    Random random = new Random(seed);
    for (int i = 0; i < 20; i++) {
      New.Order order = SealedOrders.random(random, 3);
      List<New.Order> list = SealedOrders.several(random, 2);
      check(order, Codec.of(New.Order.class), Codec.of(Old.Order.class));
      check(list, new TypeRef<List<New.Order>>() {}, new TypeRef<List<Old.Order>>() {});
      check(
          new Envelope<>(order, list),
          new TypeRef<Envelope<New.Order>>() {},
          new TypeRef<Envelope<Old.Order>>() {});
      check(
          Map.of("next", order),
          new TypeRef<Map<String, New.Order>>() {},
          new TypeRef<Map<String, Old.Order>>() {});
      checkDeclared(
          order,
          stored(base.map("by class", String.class, New.Order.class), order),
          Codec.of(New.Order.class),
          Codec.of(Old.Order.class));
    }
  }

  private <T> void check(T sent, Codec<T> codec, Codec<?> older) {
    for (Value value : undeclared(sent)) {
      checkDeclared(sent, value, codec, older);
    }
    assertEqualOrRefused(sent, () -> codec.decode(Value.from(sent)));
    assertEqualOrRefused(sent, () -> codec.decode(Value.elixir(sent)));
    for (Value value : declared(sent, codec)) {
      checkDeclared(sent, value, codec, older);
    }
  }

  private static void checkDeclared(Object sent, Value value, Codec<?> codec, Codec<?> older) {
    assertEquals(sent, codec.decode(value), value::toString);
    if (ONLY_NEW.matcher(sent.toString()).find()) {
      assertThrows(ValueException.class, () -> older.decode(value), sent::toString);
    } else {
      assertEquals(sent.toString(), older.decode(value).toString());
    }
  }

  private static void assertEqualOrRefused(Object sent, Supplier<Object> read) {
    try {
      assertEquals(sent, read.get());
    } catch (ValueException refused) {
      // These two conversions add no tag.
    }
  }

  /** Returns what the truck gets from each method that takes an {@code Object}. */
  private List<Value> undeclared(Object sent) {
    List<Value> values = new ArrayList<>();
    values.add(received(() -> base.comms().send(TRUCK, sent, Priority.CRITICAL)));
    values.add(received(() -> base.comms().send(TRUCK, sent, Priority.HIGH, ofMinutes(1))));
    values.add(received(() -> base.outbox().send(TRUCK, sent, DAY)));
    values.add(received(() -> base.outbox().send(TRUCK, sent, DAY, "k" + fleet.handled.size())));
    values.add(stored(base.map("untyped", String.class, Object.class), sent));
    if (sent instanceof Record || sent instanceof Map) {
      fleet.result(base.overlay().updateEntity("e", sent));
      fleet.result(base.overlay().addWaypoint(sent));
      fleet.pass(2);
      values.add(truck.overlay().snapshot().entities().get("e"));
      Map.Entry<String, Value.Dictionary> waypoint =
          truck.overlay().snapshot().waypoints().entrySet().iterator().next();
      if (sent instanceof Record) { // A map would show the generated id.
        values.add(waypoint.getValue());
      }
      fleet.result(base.overlay().removeWaypoint(waypoint.getKey()));
    }
    return values;
  }

  /** Each write replaces the value of the last round, which is often another subtype. */
  private <T> List<Value> declared(T sent, Codec<T> codec) {
    int count = published.size();
    String type = codec.toString().replace(SealedOrders.class.getName(), "");
    var unused = base.topic("orders", codec).publish(sent);
    fleet.await(() -> published.size() > count);
    return List.of(
        published.get(count),
        received(() -> base.outbox().send(TRUCK, codec.encode(sent), DAY)),
        stored(base.map("typed " + type, String.class, codec), sent),
        stored(base.map("own " + type, String.class, own(codec::encode, codec::decode)), sent));
  }

  private static <T> Codec<T> own(Function<T, Value> encode, Function<Value, T> decode) {
    return new Codec<>() {
      @Override
      public Value encode(T object) {
        return encode.apply(object);
      }

      @Override
      public T decode(Value value) {
        return decode.apply(value);
      }
    };
  }

  private Value received(Supplier<?> send) {
    int count = fleet.handled.size();
    var unused = send.get();
    fleet.await(() -> fleet.handled.size() > count);
    return fleet.handled.get(count).body();
  }

  private <T> Value stored(SharedMap<String, T> map, T value) {
    fleet.result(map.put("k", value));
    fleet.pass(2);
    return truck.map(map.name(), String.class, Value.class).get("k").orElseThrow();
  }

  @Test
  void whatFitsNoOtherSubtypeKeepsItsForm() {
    record Plain(New.Halt declared, int count) {}
    for (Object sent : List.of(new Plain(new New.Halt(), 1), List.of(New.Light.OFF))) {
      undeclared(sent).stream()
          .filter(value -> !(value instanceof Value.Dictionary map && map.find("id").isPresent()))
          .forEach(value -> assertEquals(Value.from(sent), value));
    }
    assertEquals(Value.map(Map.of()), Value.from(new New.Halt()));
  }

  @Test
  void theOnlyOrderWithoutFieldsIsTaggedToo() {
    for (Value value : undeclared(new Old.Unload())) {
      assertEquals("Unload", value.as(Map.class).get("@type"));
    }
  }

  @Test
  void aMapOfAnInterfaceAlsoTagsWhatItCannotReadBack() {
    New.Order order = new New.Note<>(new New.Honk(3));

    Value value = stored(base.map("m", String.class, New.Order.class), order);

    assertThrows(ValueException.class, () -> value.as(Old.Order.class));
  }

  @Test
  void aRecordThatReplacesAnotherSubtypeDoesNotKeepItsTag() {
    fleet.result(base.overlay().updateEntity("e", new New.Halt()));
    Value.Dictionary stored = base.overlay().snapshot().entities().get("e");

    assertEquals(new New.Honk(3), stored.with(new New.Honk(3)).as(New.Order.class));
  }

  @Test
  void aRepeatMatchesWithAndWithoutItsTag() {
    Object halt = new New.Halt();
    String plain = fleet.result(fleet.outbox().send(TRUCK, Value.from(halt), DAY, "plain"));
    String tagged = fleet.result(fleet.outbox().send(TRUCK, halt, DAY, "tagged"));
    for (int restarts = 0; restarts < 2; restarts++) {
      fleet.restartBase();
      assertEquals(plain, fleet.result(fleet.outbox().send(TRUCK, halt, DAY, "plain")));
      assertEquals(tagged, fleet.result(fleet.outbox().send(TRUCK, halt, DAY, "tagged")));
      assertEquals(
          tagged, fleet.result(fleet.outbox().send(TRUCK, Value.from(halt), DAY, "tagged")));
      assertEquals(
          Reason.BAD_VALUE,
          fleet.refusal(fleet.outbox().send(TRUCK, new New.Honk(3), DAY, "tagged")));
    }
  }
}

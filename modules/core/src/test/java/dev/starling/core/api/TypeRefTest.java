package dev.starling.core.api;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.crdt.HybridClock;
import dev.starling.crdt.LwwRegister;
import dev.starling.crdt.OrSet;
import dev.starling.crdt.Replica;
import java.net.URI;
import java.time.Period;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What a codec writes it can read, and it keeps what a newer program has added. */
class TypeRefTest {
  private record Price(String currency, long cents) {}

  private record Box<T>(T content, List<T> more) {}

  private sealed interface Event {}

  private record Deposit(long cents) implements Event {}

  private record Withdrawal(long cents) implements Event {}

  private record Transfer(long cents, String to) implements Event {}

  private sealed interface Admin extends Event {}

  private record Rename(String name) implements Admin {}

  private enum State implements Admin {
    CLOSED
  }

  private sealed interface Result<E, T> {}

  private record Ok<T, E>(T value) implements Result<E, T> {}

  private record Failed<E, T>(E error) implements Result<E, T> {}

  private static <T> void assertReadBack(Codec<T> codec, T object) {
    assertEquals(object, codec.decode(codec.encode(object)));
  }

  private static <T> void assertRefused(Codec<T> codec, T object, String cure) {
    String message = assertThrows(ValueException.class, () -> codec.encode(object)).getMessage();
    assertTrue(message.contains(cure), message);
  }

  @Test
  void genericTypes() {
    Price price = new Price("EUR", 5);
    assertReadBack(new TypeRef<Map<Long, List<Price>>>() {}, Map.of(7L, List.of(price)));
    assertReadBack(
        new TypeRef<Box<Box<Price>>>() {}, new Box<>(new Box<>(price, List.of(price)), List.of()));
    assertReadBack(new TypeRef<Optional<Price>>() {}, Optional.empty());
    assertReadBack(new TypeRef<Result<String, Price>>() {}, new Ok<>(price));
    assertReadBack(new TypeRef<Result<Long, Price>>() {}, new Failed<>(1L));
    assertReadBack(new TypeRef<TreeMap<String, Long>>() {}, new TreeMap<>(Map.of("a", 1L)));
    assertReadBack(new TypeRef<ArrayList<Long>>() {}, new ArrayList<>(Arrays.asList(1L, null)));
  }

  @Test
  void arraysAndFurtherScalars() {
    record Place(URI uri, ZoneId zone, ZoneOffset offset, Locale locale, Currency currency) {}
    assertReadBack(
        Codec.of(Place.class),
        new Place(
            URI.create("https://example.org/a?b"),
            ZoneId.of("Europe/Paris"),
            ZoneOffset.UTC,
            Locale.CANADA_FRENCH,
            Currency.getInstance("EUR")));
    assertReadBack(new TypeRef<Map<Year, Period>>() {}, Map.of(Year.of(812), Period.ofDays(3)));
    int[][] grid = {{1, 2}, {}};
    assertArrayEquals(grid, Value.from(grid).as(int[][].class));
    Price[] prices = {new Price("EUR", 5), null};
    assertArrayEquals(prices, Value.from(prices).as(Price[].class));
  }

  @Test
  void sealedInterfacesHaveATagOnlyWhereTheComponentsDoNotTell() {
    Codec<Event> events = Codec.of(Event.class);
    for (Event event :
        List.of(
            new Deposit(1),
            new Withdrawal(1),
            new Transfer(1, "x"),
            new Rename("y"),
            State.CLOSED)) {
      assertReadBack(events, event);
    }
    assertEquals(Value.from(new Rename("y")), events.encode(new Rename("y")));
    assertEquals("Transfer", events.encode(new Transfer(1, "x")).text("@type"));
    assertEquals(new Transfer(1, "x"), events.decode(Value.from(new Transfer(1, "x"))));
    assertThrows(ValueException.class, () -> events.decode(Value.from(new Deposit(1))));
    assertThrows(
        ValueException.class,
        () -> events.decode(Value.map(Map.of("@type", Value.of("Fee"), "name", Value.of("x")))));
    assertEquals(
        events.encode(new Rename("y")),
        events.encodeOver(events.encode(new Transfer(1, "x")), new Rename("y")));
  }

  @Test
  @SuppressWarnings("rawtypes")
  void whatCouldNotBeReadBackIsRefusedWithTheCure() {
    record Holder(Number number) {}
    assertReadBack(Codec.of(Map.class), Map.of("a", List.of(1, 1L << 40, 0.5, true, "x")));
    assertReadBack(Codec.of(Box.class), new Box<>("text", List.of()));
    assertRefused(Codec.of(List.class), List.of(1L), "TypeRef");
    assertRefused(Codec.of(Map.class), Map.of(1, "x"), "TypeRef");
    assertRefused(Codec.of(Box.class), new Box<>(new Price("EUR", 5), List.of()), "TypeRef");
    assertRefused(Codec.of(Holder.class), new Holder(1), "number: java.lang.Number cannot");
    assertRefused(Codec.of(StringBuilder.class), new StringBuilder(), "JacksonCodec");
    assertReadBack(Codec.of(Double.class), Double.NaN);
    assertRefused(
        new TypeRef<SortedSet<String>>() {}, new TreeSet<>(Comparator.reverseOrder()), "List");
    assertRefused(
        new TypeRef<TreeMap<String, Long>>() {}, new TreeMap<>(Comparator.reverseOrder()), "Map");
    assertThrows(IllegalArgumentException.class, TypeRefTest::listOfAnything);
  }

  private static <T> TypeRef<List<T>> listOfAnything() {
    return new TypeRef<List<T>>() {};
  }

  private record Item(String sku, int count) {}

  private record NewItem(String sku, int count, Optional<String> note) {}

  /** Returns the notes after an older program has replaced a, b and c, which each have one. */
  private static List<String> notesAfter(Item... items) {
    TypeRef<List<NewItem>> newer = new TypeRef<>() {};
    TypeRef<List<Item>> older = new TypeRef<>() {};
    Codec<List<Item>> foreign =
        new Codec<>() {
          @Override
          public Value encode(List<Item> object) {
            return older.encode(object);
          }

          @Override
          public List<Item> decode(Value value) {
            return older.decode(value);
          }
        };
    Value stored = newer.encode(List.of(noted("a"), noted("b"), noted("c")));
    Value written = older.encodeOver(stored, List.of(items));
    assertEquals(written, foreign.encodeOver(stored, List.of(items)));
    assertEquals(List.of(items), older.decode(written));
    return newer.decode(written).stream().map(item -> item.note().orElse("-")).toList();
  }

  private static NewItem noted(String sku) {
    return new NewItem(sku, 1, Optional.of(sku));
  }

  @Test
  void unknownFieldsStayWithTheirElementOfAList() {
    Item a = new Item("a", 1);
    Item b = new Item("b", 1);
    Item c = new Item("c", 1);
    assertEquals(List.of("a", "b", "c"), notesAfter(a, b, c));
    assertEquals(List.of("c", "-", "a"), notesAfter(c, new Item("d", 1), a));
    assertEquals(List.of("a", "b", "c"), notesAfter(a, new Item("b", 2), c));
    assertEquals(List.of("a", "-", "c"), notesAfter(a, new Item("x", 1), c));
    assertEquals(List.of("b", "c"), notesAfter(new Item("b", 2), c));
    assertEquals(List.of("c", "a"), notesAfter(new Item("c", 2), new Item("a", 3)));
    assertEquals(List.of("-", "a"), notesAfter(new Item("a", 2), a));
    assertEquals(List.of("c", "-", "-"), notesAfter(c, new Item("a", 2), new Item("a", 3)));
    assertEquals(List.of("a", "-"), notesAfter(a, a));
  }

  @Test
  void unknownFieldsStayInSetsAndArrays() {
    @SuppressWarnings("ArrayRecordComponent") // Users have such records.
    record Old(Set<Item> set, Item[] array) {}
    record New(Set<NewItem> set, List<NewItem> array) {}
    Value.Dictionary stored =
        Value.from(new New(Set.of(noted("a"), noted("b")), List.of(noted("c"))));

    Value written = stored.with(new Old(Set.of(new Item("b", 2)), new Item[] {new Item("c", 1)}));

    assertEquals(
        new New(Set.of(new NewItem("b", 2, Optional.of("b"))), List.of(noted("c"))),
        written.as(New.class));
  }

  @Test
  void additionsToCopiesOfOneSentSetAreAllKept() {
    TypeRef<OrSet<String>> sets = new TypeRef<>() {};
    for (OrSet<String> empty :
        List.<OrSet<String>>of(OrSet.empty(), OrSet.empty(Replica.of("a")))) {
      OrSet<String> original = empty.add("a");
      Value sent = Value.from(original);
      OrSet<String> first = sets.decode(sent).add("b");
      OrSet<String> second = sets.decode(sent).add("c").remove("a");
      OrSet.Delta<String> third = sets.decode(sent).addDelta("d");

      assertEquals(
          Set.of("b", "c", "d", "e"),
          first.merge(second).merge(third).merge(original.add("e")).elements());
    }
  }

  @Test
  void aSetThatIsReadChangedAndWrittenAgainDoesNotGrowItsContext() {
    TypeRef<OrSet<Integer>> sets = new TypeRef<>() {};
    Value stored = Value.from(OrSet.empty());
    for (int i = 0; i < 100; i++) {
      stored = Value.from(sets.decode(stored).add(i));
    }

    assertEquals(100, sets.decode(stored).size());
    assertEquals(1, sets.decode(stored).context().vector().toMap().size());
  }

  @Test
  void setsTheirDeltasAndRegistersCanBeSent() {
    TypeRef<OrSet<Price>> sets = new TypeRef<>() {};
    TypeRef<OrSet.Delta<Price>> deltas = new TypeRef<>() {};
    Price one = new Price("EUR", 1);
    Price two = new Price("EUR", 2);
    OrSet<Price> a = OrSet.<Price>empty(dev.starling.crdt.Replica.of("a")).add(one).add(two);
    OrSet<Price> b =
        OrSet.<Price>empty(dev.starling.crdt.Replica.of("b")).merge(sets.decode(Value.from(a)));
    OrSet.Delta<Price> change = a.addDelta(one).and(a.removeDelta(two));
    OrSet<Price> withGap =
        OrSet.<Price>empty(dev.starling.crdt.Replica.of("c")).merge(a.addDelta(one));

    assertEquals(a, b);
    assertEquals(a.merge(change), b.merge(deltas.decode(deltas.encode(change))));
    assertReadBack(sets, withGap);
    assertEquals(Set.of(two), b.merge(sets.decode(Value.from(a.remove(one)))).elements());
    assertReadBack(
        new TypeRef<LwwRegister<Price>>() {},
        LwwRegister.of(one, HybridClock.of(Replica.of("a", 7), () -> 1_800_000_000_000L)));
  }

  @Test
  void aSetThatContradictsItselfIsRefused() {
    Value.Dictionary set =
        (Value.Dictionary) Value.from(OrSet.empty(dev.starling.crdt.Replica.of("a")).add("x"));
    record Seen(List<Value> seen) {}

    assertThrows(ValueException.class, () -> set.with(new Seen(List.of())).as(OrSet.class));
    assertThrows(
        ValueException.class, () -> set.with(new Seen(List.of(Value.list()))).as(OrSet.class));
  }
}

package dev.starling.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** {@code ElixirProcessesBeamTest} compares these forms with those of a real Elixir. */
class ElixirValuesTest {
  private static final Instant NOON = Instant.parse("2026-01-31T12:00:00Z");

  enum State {
    NEW,
    IN_TRANSIT
  }

  record Parcel(long trackingId, State state, Instant sentAt, Set<String> tags) {}

  record Options(int maxTries, Optional<String> label) {}

  sealed interface Event {}

  @ElixirStruct("Shop.Paid")
  record Paid(long id) implements Event {}

  @ElixirStruct("Elixir.Shop.Refunded")
  record Returned(long id) implements Event {}

  sealed interface Request {}

  record Count() implements Request {}

  @ElixirTuple("sell")
  record Sale(String item, State state) implements Request {}

  private static final Parcel PARCEL = new Parcel(7, State.IN_TRANSIT, NOON, Set.of("x"));

  private static Value atoms(Object... keysAndValues) {
    List<Value> keys = new ArrayList<>();
    List<Value> values = new ArrayList<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      keys.add(Value.atom((String) keysAndValues[i]));
      values.add(Value.from(keysAndValues[i + 1]));
    }
    return Value.map(keys, values);
  }

  private static String refusal(Value value, Class<?> type) {
    return String.valueOf(assertThrows(ValueException.class, () -> value.as(type)).getMessage());
  }

  @Test
  void recordsWithoutAnnotationAreWrittenAsBefore() {
    assertEquals(
        Value.map(
            Map.of(
                "trackingId", Value.of(7),
                "state", Value.of("IN_TRANSIT"),
                "sentAt", Value.of("2026-01-31T12:00:00Z"),
                "tags", Value.list(Value.of("x")))),
        Value.from(PARCEL));
  }

  @Test
  void namesBecomeSnakeCase() {
    assertEquals(
        List.of("unit_price", "user_id", "http_code", "line1", "line1_text", "in_transit", "p2p"),
        List.of("unitPrice", "userID", "HTTPCode", "line1", "line1Text", "IN_TRANSIT", "P2P")
            .stream()
            .map(ElixirForms::snakeCase)
            .toList());
  }

  @Test
  void elixirsFormsAreReadBack() {
    Value value = Value.elixir(PARCEL);
    assertEquals(Value.atom("in_transit"), value.get("state"));
    assertEquals(7, value.integer("tracking_id"));
    assertEquals(PARCEL, value.as(Parcel.class));
    for (Object object :
        List.of(
            new BigDecimal("-1.50"),
            new BigDecimal("1E+3"),
            ZonedDateTime.parse("2026-10-25T02:30+01:00[Europe/Paris]"),
            Instant.parse("1969-12-31T23:59:59.000001Z"))) {
      assertEquals(object, Value.elixir(object).as(object.getClass()));
    }
    Map<State, Map<Integer, String>> keyed = Map.of(State.NEW, Map.of(1, "a"));
    Value map = Value.elixir(keyed);
    assertEquals(atoms("new", Value.map(List.of(Value.of(1)), List.of(Value.of("a")))), map);
    assertEquals(keyed, new TypeRef<Map<State, Map<Integer, String>>>() {}.decode(map));
  }

  @Test
  void aFlagMayEndWithAQuestionMark() {
    record User(boolean active, Optional<Boolean> isAdmin) {}
    record Named(@ElixirKey("active?") boolean active) {}
    Value stored = atoms("active?", true, "admin?", false);
    assertEquals(new User(true, Optional.of(false)), stored.as(User.class));
    assertEquals(
        atoms("active?", false, "admin?", true),
        Codec.of(User.class).encodeOver(stored, new User(false, Optional.of(true))));
    assertEquals(atoms("active?", true), Value.elixir(new Named(true)));
    assertEquals(new Named(true), stored.as(Named.class));
  }

  @Test
  void aTimeHasSixDigitsOrThoseOfTheOneThatItReplaces() {
    Value fine = Value.elixir(NOON.plusMillis(123));
    assertEquals(List.of(123_000, 6), fraction(fine));
    assertEquals(List.of(0, 0), fraction(Value.elixir(NOON)));
    Codec<Instant> codec = Codec.of(Instant.class);
    assertEquals(List.of(0, 6), fraction(codec.encodeOver(fine, NOON)));
    assertEquals(
        List.of(1, 6), fraction(codec.encodeOver(Value.elixir(NOON), NOON.plusNanos(1_000))));
  }

  private static List<Integer> fraction(Value time) {
    return time.get("microsecond").asList(int.class);
  }

  @Test
  void theFirstValueOfAKeywordCounts() {
    Value tries = Value.atom("max_tries");
    Value list = Value.list(Value.tuple(tries, Value.of(3)), Value.tuple(tries, Value.of(4)));
    assertEquals(new Options(3, Optional.empty()), list.as(Options.class));
    assertEquals(Map.of("max_tries", 3), list.asMap(Integer.class));
    assertEquals(
        Value.list(Value.tuple(tries, Value.of(3)), Value.tuple(Value.atom("label"), Value.NULL)),
        Value.keywords(new Options(3, Optional.empty())));
  }

  @Test
  void structsAndTagsChooseTheSubtype() {
    Value refund = Codec.of(Event.class).encode(new Returned(1));
    assertEquals(atoms("__struct__", Value.atom("Elixir.Shop.Refunded"), "id", 1), refund);
    assertEquals(new Returned(1), refund.as(Event.class));
    assertEquals(new Count(), Value.atom("count").as(Request.class));
    Value sale = Value.tuple(Value.atom("sell"), Value.of("a"), Value.atom("new"));
    assertEquals(new Sale("a", State.NEW), sale.as(Request.class));
    assertEquals(sale, Codec.of(Request.class).encode(new Sale("a", State.NEW)));
  }

  @Test
  void aReplacementKeepsTheFormThatElixirWrote() {
    Parcel next = new Parcel(8, State.NEW, NOON.plusSeconds(1), Set.of("y", "z"));
    assertEquals(Value.elixir(next), Codec.of(Parcel.class).encodeOver(Value.elixir(PARCEL), next));
    assertEquals(Value.from(next), Codec.of(Parcel.class).encodeOver(Value.from(PARCEL), next));
    assertEquals(
        Value.atom("new"), Codec.of(State.class).encodeOver(Value.atom("in_transit"), State.NEW));
    Options options = new Options(1, Optional.of("a"));
    assertEquals(
        Value.keywords(options),
        Codec.of(Options.class)
            .encodeOver(Value.keywords(new Options(2, Optional.empty())), options));
    Value paid = Value.atom("Elixir.Shop.Paid");
    assertEquals(
        atoms("__struct__", paid, "id", 2, "note", "kept"),
        Codec.of(Paid.class)
            .encodeOver(atoms("__struct__", paid, "id", 1, "note", "kept"), new Paid(2)));
  }

  @Test
  void aReplacementOfWhatWasAlwaysReadableIsWrittenAsBefore() {
    record Truck(State state, Instant seen) {}
    Value struct = Value.atom("Elixir.Truck");
    Value stored = atoms("__struct__", struct, "state", Value.atom("NEW"), "seen", Instant.EPOCH);
    assertEquals(
        atoms("__struct__", struct, "state", "IN_TRANSIT", "seen", NOON.toString()),
        Codec.of(Truck.class).encodeOver(stored, new Truck(State.IN_TRANSIT, NOON)));
  }

  @Test
  void errorsNameWhatWasFound() {
    assertEquals(
        "found the struct Shop.Refunded; accepted: a struct of the atom Elixir.Shop.Paid",
        refusal(Value.from(new Returned(1)), Paid.class));
    assertEquals(
        "found the struct Date; accepted: a time such as \"2026-01-31T09:30:00Z\"",
        refusal(Value.elixir(LocalDate.EPOCH), Instant.class));
    Value nan =
        atoms(
            "__struct__",
            Value.atom("Elixir.Decimal"),
            "sign",
            1,
            "coef",
            Value.atom("NaN"),
            "exp",
            0);
    assertEquals(
        "found the struct Decimal; accepted: a number, or text such as \"12.50\"",
        refusal(nan, BigDecimal.class));
    assertEquals(
        "found the atom lost; accepted: one of [NEW, IN_TRANSIT]",
        refusal(Value.atom("lost"), State.class));
    assertThrows(ValueException.class, () -> Value.from(new Sale("a", State.NEW)));
  }

  @Test
  void aPidIsAValue() {
    record Ok(BeamPid pid) {}
    BeamPid pid = BeamPid.of("a@h", 1, 2, 0xffff_ffffL);
    assertEquals(new Ok(pid), Value.tuple(Value.atom("ok"), Value.from(pid)).as(Ok.class));
    assertNull(BeamPid.in(Value.tuple(Value.atom("$pid"), Value.of(1))));
    assertThrows(IllegalArgumentException.class, () -> BeamPid.of("a@h", -1, 0, 0));
  }
}

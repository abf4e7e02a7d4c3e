package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.BeamAddress;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.mapping.RecordForm;
import dev.starling.core.value.SharedEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PrintedValuesTest {
  private static final Value.Dictionary UNIT = Value.map(Map.of("heading", Value.of(45.0)));
  private static final Value ALL =
      Value.list(
          Value.NULL,
          Value.TRUE,
          Value.of(1),
          Value.of("1"),
          Value.tuple(Value.atom("ok"), new Value.Bytes(new byte[] {0, -1})),
          UNIT);

  @Test
  void eachKindOfValueHasItsOwnPlainForm() {
    assertEquals("[null, true, 1, \"1\", (:ok, Bytes[00ff]), {\"heading\": 45.0}]", ALL.toString());
    assertEquals(
        "{:\"a b\" => (), 1 => {}}",
        Value.map(
                List.of(Value.atom("a b"), Value.of(1)),
                List.of(Value.tuple(), Value.map(Map.of())))
            .toString());
  }

  @Test
  void aTextCannotLeaveItsLineOrItsQuotes() {
    String text =
        "é🐦\"\\\r\n\t" + (char) 0x1b + (char) 0x85 + (char) 0x2028 + (char) 0x202e + (char) 0xd800;
    String printed = "\"é🐦\\\"\\\\\\r\\n\\t\\u001b\\u0085\\u2028\\u202e\\ud800\"";
    assertEquals("[" + printed + "]", Value.list(Value.of(text)).toString());
    assertEquals("[:" + printed + "]", Value.list(Value.atom(text)).toString());
  }

  @Test
  void deepAndHugeValuesAreCut() {
    Value deep = Value.NULL;
    for (int i = 0; i < 100_000; i++) {
      deep = Value.list(deep);
    }
    assertEquals("[".repeat(101) + "..." + "]".repeat(101), deep.toString());

    Value wide = Value.of("x");
    for (int i = 0; i < 60; i++) {
      wide = Value.list(wide, wide);
    }
    Value bytes = Value.list(new Value.Bytes(new byte[600_000]));
    for (Value huge : List.of(wide, bytes, Value.list(Value.of("\n".repeat(600_000))))) {
      String printed = huge.toString();
      assertTrue(printed.length() < 1_001_000 && printed.contains("..."));
    }
  }

  @Test
  void eventsPrintTheirDataInOneLine() {
    record Note(String text) {}
    assertEquals(
        "OverlayChanged[atMillis=1, kind=ENTITY, id=\"a\\n\", before=null, after={\"heading\": 45.0}]",
        new SwarmEvent.OverlayChanged(1, OverlayKind.ENTITY, "a\n", null, UNIT).toString());
    assertEquals(
        "SharedChanged[atMillis=1, kind=MAP, collection=\"m\", key=\"a\\n\", before=1, after=\"1\"]",
        new SwarmEvent.SharedChanged(1, SharedKind.MAP, "m", "a\n", Value.of(1), Value.of("1"))
            .toString());
    assertEquals(
        "Change[key=\"1\", before=[1, 2], after=Note[text=a\\nb]]",
        new SharedMap.Change<String, Object>("1", new int[] {1, 2}, new Note("a\nb")).toString());
    assertEquals(
        "Change[element=\"a\\n\", isMember=true]", new SharedSet.Change<>("a\n", true).toString());
    assertEquals(
        "Message[from=a@h, priority=NORMAL, value=Bytes[07], via=null]",
        new TopicEvent.Message<>("a@h", Priority.NORMAL, new byte[] {7}, null).toString());
    assertEquals(
        "Change[joins={\"a\\n\": [1]}, leaves={}, present={}]",
        new Presence.Change(Map.of("a\n", List.of(Value.of(1))), Map.of(), Map.of()).toString());
    assertEquals(
        "Page[items=[\"a\": 1], next=Optional.empty]",
        new Page<>(List.of(Map.entry("a", 1)), Optional.empty()).toString());
  }

  private static String singleValues() {
    return Stream.of(
            Value.NULL,
            Value.TRUE,
            Value.of(1),
            Value.of(1.5),
            Value.of("a\n"),
            Value.atom("ok"),
            new Value.Bytes(new byte[] {7}))
        .map(value -> "" + value)
        .collect(Collectors.joining(" "));
  }

  @Test
  void aSingleValueHasTheTextFromWhichProgramsBuildKeys() {
    assertEquals(
        "Null[] Bool[value=true] Int[value=1] Real[value=1.5] Text[value=a\n] Symbol[name=ok] Bytes[07]",
        singleValues());
  }

  @Test
  void aSingleValueIsReadableInWhatStarlingPrints() {
    record Order(Value id) {}
    Value text = Value.of("a\n");
    List<Object> holders =
        List.of(
            new SwarmEvent.MessageReceived(1, 2, "a@h", null, false, text, null, null),
            new SwarmEvent.SharedChanged(1, SharedKind.MAP, "m", "k", null, text),
            new SharedEntry(text, 0),
            BeamAddress.global("a@h", text),
            new SharedMap.Change<>("k", null, text),
            new SharedMap.Change<>("k", null, new Order(text)),
            new SharedSet.Change<>(Optional.of(text), true),
            new TopicEvent.Message<>("a@h", Priority.NORMAL, text, null),
            new Page<>(List.of(new SharedSet.Change<>(1, true), text), Optional.empty()),
            assertThrows(
                IllegalArgumentException.class,
                () -> Value.map(List.of(text, text), List.of(text, text))));
    for (Object holder : holders) {
      assertTrue(holder.toString().contains("\"a\\n\""), holder::toString);
    }
    assertEquals("Order[id=Text[value=a\n]]", new Order(text).toString());
  }

  @Test
  void keysKeepTheFormOfARecord() {
    assertEquals(
        "Sequence[elements=[Null[], Bool[value=true], Int[value=1], Text[value=1],"
            + " Tuple[elements=[Symbol[name=ok], Bytes[00ff]]],"
            + " Dictionary[entries={Text[value=heading]=Real[value=45.0]}]]]",
        RecordForm.of(ALL));
  }
}

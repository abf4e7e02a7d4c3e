package dev.starling.swarm.internal.wire;

import static dev.starling.swarm.internal.wire.MessageCodecTest.assertMalformed;
import static dev.starling.swarm.internal.wire.MessageCodecTest.envelope;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.OverlayMessage.KnownWrite;
import dev.starling.core.message.OverlayMessage.RemainingLife;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class OverlayCodecTest {
  private static final int MUTANTS = Boolean.getBoolean("starling.long") ? 1_000_000 : 50_000;

  private static final Replica A = Replica.of("a@127.0.0.1", 1795358138000000L);
  private static final Replica B = Replica.of("b@127.0.0.1", 5);
  private static final VersionVector VECTOR =
      VersionVector.of(Map.of(A, 7L), Map.of("c@127.0.0.1", 1795358137000000L));
  private static final OverlayKey UNIT = new OverlayKey(OverlayKind.ENTITY, "unit-1");
  private static final long STAMP = 117660590998454272L;

  private static Write<OverlayKey, Value.Dictionary> write(String key, Value value) {
    return new Write<>(new Dot(A, 7), STAMP, UNIT, Value.map(Map.of(key, value)));
  }

  private static Delta.Entry<OverlayKey, Value.Dictionary> moved(String id, long counter) {
    OverlayKey key = new OverlayKey(OverlayKind.ENTITY, id);
    Value.Dictionary value =
        Value.map(
            List.of(Value.of("heading"), Value.of("status")),
            List.of(Value.of((double) counter), Value.of("active")));
    return new Delta.Entry<>(
        key, List.of(), List.of(new Write<>(new Dot(A, counter), STAMP, key, value)));
  }

  /** The expected content of the examples in the documentation. */
  private static final Map<String, Message> MEANING =
      Map.ofEntries(
          Map.entry("overlay_state", new OverlayMessage.State(true, VECTOR, -42, 1795358139000L)),
          Map.entry(
              "overlay_changes",
              new OverlayMessage.Changes(
                  3,
                  false,
                  new Delta<>(
                      List.of(new Delta.Span(A, 6, 8)),
                      List.of(
                          new Delta.Entry<>(
                              UNIT,
                              List.of(new Dot(B, 4)),
                              List.of(write("heading", Value.of(45.0)))),
                          new Delta.Entry<>(
                              new OverlayKey(OverlayKind.WAYPOINT, "w"),
                              List.of(new Dot(A, 2)),
                              List.of()))))),
          Map.entry(
              "overlay_changes_packed",
              new OverlayMessage.Changes(
                  4,
                  false,
                  new Delta<>(
                      List.of(new Delta.Span(A, 8, 10)),
                      List.of(moved("unit-1", 9), moved("unit-2", 10))),
                  true)),
          Map.entry("overlay_ack", new OverlayMessage.Ack(3, true)),
          Map.entry("overlay_nack", new OverlayMessage.Nack(3, VersionVector.EMPTY)),
          Map.entry("overlay_offer", new OverlayMessage.Offer()),
          Map.entry("overlay_summary", new OverlayMessage.Summary(4711, -42, 1795358139000L)),
          Map.entry("overlay_state_request", new OverlayMessage.StateRequest()),
          Map.entry(
              "overlay_fetch",
              new OverlayMessage.Fetch(
                  99, List.of(new OverlayMessage.Held(0, VersionVector.of(Map.of(B, 4L)))))),
          Map.entry(
              "overlay_news",
              new OverlayMessage.News(
                  new OverlayMessage.Range(
                      99, VersionVector.EMPTY, 16, 0, List.of(), List.of(), true),
                  new OverlayMessage.Checksum(20, -42))),
          Map.entry(
              "overlay_inspect",
              new OverlayMessage.Inspect(99, 16, 0, OverlayMessage.Detail.CHECKSUMS)),
          Map.entry(
              "overlay_checksums",
              new OverlayMessage.Checksums(
                  99, 16, Collections.nCopies(16, new OverlayMessage.Checksum(1, 7)))),
          Map.entry("overlay_supplier", new OverlayMessage.Supplier(B.node())),
          Map.entry("overlay_follow", new OverlayMessage.Follow(List.of(B), List.of())),
          Map.entry(
              "overlay_range",
              new OverlayMessage.Range(
                  99,
                  VECTOR,
                  0,
                  0xf000_0000,
                  List.of(
                      new KnownWrite(new OverlayKey(OverlayKind.ANNOTATION, "n"), new Dot(A, 1))),
                  List.of(write("tag", new Value.Bytes(new byte[] {0, -1}))))),
          Map.entry(
              "overlay_lives",
              new OverlayMessage.RemainingLives(
                  List.of(
                      new RemainingLife(
                          new SharedKey(SharedKind.MAP, "prices", "ACME").toOverlayKey(),
                          STAMP,
                          298_000)))));

  @Test
  void aDeltaForSeveralMembersIsConvertedOnceAndEachGetsItsOwnNumber() {
    Delta<OverlayKey, Value.Dictionary> delta =
        new Delta<>(List.of(new Delta.Span(A, 8, 10)), List.of(moved("a", 9), moved("b", 10)));
    Delta<OverlayKey, Value.Dictionary> other =
        new Delta<>(List.of(new Delta.Span(A, 10, 11)), List.of(moved("c", 11)));
    Message ack = new OverlayMessage.Ack(3, true);
    MessageEncoder encoder = new MessageEncoder();
    List<Term> entries = new ArrayList<>();
    for (Message message :
        List.of(
            new OverlayMessage.Changes(1, false, delta, true),
            new OverlayMessage.Changes(70_000, true, delta, true),
            new OverlayMessage.Changes(2, true, delta, true, true),
            new OverlayMessage.Changes(2, true, delta, false),
            new OverlayMessage.Changes(3, true, other, false),
            new OverlayMessage.Changes(70_000, false, delta, false),
            ack,
            ack)) {
      TupleTerm term = encoder.encode(message);
      assertEquals(new MessageCodec.Known(message), MessageCodec.decode(term));
      entries.add(entries(term));
    }
    assertInstanceOf(BinaryTerm.class, entries.get(0));
    DeltaCache deltas = new DeltaCache(2);
    assertSame(
        deltas.pack(new OverlayMessage.Changes(1, false, delta, true)),
        deltas.pack(new OverlayMessage.Changes(70_000, true, delta, true)));
  }

  @Test
  void soIsOneThatIsNotPacked() {
    OverlayMessage.Changes changes =
        new OverlayMessage.Changes(
            1, false, new Delta<>(List.of(new Delta.Span(A, 8, 9)), List.of(moved("a", 9))));
    TermBuffer buffer = new TermBuffer();
    FieldWriter fields = new FieldWriter(buffer, new DeltaCache(1));
    fields.write(
        changes,
        (same, out) ->
            out.deltas.putUnpacked(
                same,
                out,
                () -> {
                  out.put("b", 1);
                  out.put("a", "text");
                }));
    byte[] first = buffer.toArray();
    buffer.clear();
    fields.write(changes, (same, out) -> out.deltas.putUnpacked(same, out, () -> fail("again")));
    assertArrayEquals(first, buffer.toArray());
  }

  @Test
  void packedRangesAndDroppedChangesAreDecodedAsTheyWereSent() {
    OverlayMessage.Range range = ((OverlayMessage.Range) MEANING.get("overlay_range")).toPacked();
    for (Message message : List.of(range, new OverlayMessage.Ack(3, true, true, 0))) {
      assertEquals(
          new MessageCodec.Known(message), MessageCodec.decode(MessageCodec.encode(message)));
    }
    assertInstanceOf(BinaryTerm.class, entries(MessageCodec.encode(range)));
  }

  @Test
  void theDeltasOfATransferAreKeptUntilItsLastOne() {
    List<OverlayMessage.Changes> transfer = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      transfer.add(
          new OverlayMessage.Changes(
              i, i < 3, new Delta<>(List.of(new Delta.Span(A, i - 1, i)), List.of(moved("a", i)))));
    }
    DeltaCache deltas = new DeltaCache(3);
    byte[] first = deltas.pack(transfer.get(0));
    deltas.pack(transfer.get(1));
    assertSame(first, deltas.pack(transfer.get(0)));

    deltas.pack(transfer.get(2));
    assertNotSame(first, deltas.pack(transfer.get(0)));
  }

  private static Term entries(TupleTerm message) {
    MapTerm fields = (MapTerm) message.get(3);
    return fields.get(fields.get("packed") == null ? "entries" : "packed");
  }

  @Test
  void examplesInTheDocumentationAreCorrect() throws Exception {
    MessageCodecTest.assertPageIsTrue("overlay.md", MEANING);
  }

  @Test
  void explainsMalformedMessages() {
    Map<String, Object> changes = fields("overlay_changes");
    assertChange("replica 9 is not listed", changes, "spans", tuple(9, 6, 8));
    assertChange("changes after 8 up to 6", changes, "spans", tuple(0, 8, 6));
    assertChange("spans has an element that is no tuple of 3", changes, "spans", tuple(0, 8));
    assertChange(
        "replica is no binary of at most 255", changes, "replicas", tuple(new byte[256], 1));
    assertChange("kind is none of", changes, "entries", entry("dragon", "x"));
    assertChange("packed is not a binary", changes, "packed", tuple());
    assertChange("counter", fields("overlay_state"), "vector", tuple(new byte[] {97}, 1, -1));
    assertMalformed(
        "next is not a 32-bit hash",
        envelope(1, "overlay_inspect", map(Map.of("exchange", 1, "from", 0, "next", -1))));
    assertMalformed("full is no boolean", envelope(1, "overlay_state", MapTerm.EMPTY));
  }

  @Test
  void acceptsMessagesWithoutRetiredIncarnations() {
    Map<String, Object> fields = fields("overlay_state");
    fields.remove("kind");
    fields.remove("retired");
    assertEquals(
        new MessageCodec.Known(
            new OverlayMessage.State(true, VersionVector.of(Map.of(A, 7L)), -42, 1795358139000L)),
        MessageCodec.decode(envelope(1, "overlay_state", map(fields))));
    fields.put("retired", 3);
    assertMalformed("retired is no list", envelope(1, "overlay_state", map(fields)));
    assertChange(
        "retired has an element that is no tuple of 2",
        fields("overlay_state"),
        "retired",
        tuple(new byte[] {97}, 1, 2));
  }

  /** Decoding must never throw, whatever a peer sends. */
  @Test
  @Tag("slow")
  void decodesRandomlyMutatedMessagesWithoutException() throws Exception {
    Random random = new Random(7);
    List<Message> messages = List.copyOf(new LinkedHashMap<>(MEANING).values());
    int known = 0;
    for (int i = 0; i < MUTANTS; i++) {
      Term term = MessageCodec.encode(messages.get(random.nextInt(messages.size())));
      MessageCodec.Decoded decoded = MessageCodec.decode(mutated(random, term));
      known += decoded instanceof MessageCodec.Known ? 1 : 0;
      if (decoded instanceof MessageCodec.Known message) {
        Term again = MessageCodec.encode(message.message());
        assertEquals(
            new MessageCodec.Known(message.message()),
            MessageCodec.decode(MessageCodecTest.throughTheCodec(again)));
      }
    }
    assertTrue(known > MUTANTS / 100 && known < MUTANTS, known + " of " + MUTANTS);
  }

  /** Returns the term with one random part replaced, at any depth. */
  private static Term mutated(Random random, Term term) {
    if (random.nextInt(6) == 0) {
      return switch (random.nextInt(7)) {
        case 0 -> IntegerTerm.of(random.nextLong());
        case 1 -> IntegerTerm.of(random.nextInt(10) - 3);
        case 2 -> Atom.of("$bytes");
        case 3 -> BinaryTerm.wrap(new byte[random.nextInt(300)]);
        case 4 -> ListTerm.of(term, term);
        case 5 -> TupleTerm.of(term);
        default -> MapTerm.EMPTY;
      };
    }
    if (term instanceof TupleTerm tuple && tuple.arity() > 0) {
      return new TupleTerm(oneMutated(random, tuple.elements()));
    } else if (term instanceof ListTerm list && list.size() > 0) {
      return new ListTerm(oneMutated(random, list.elements()));
    } else if (term instanceof MapTerm map && map.size() > 0) {
      Map<Term, Term> entries = new LinkedHashMap<>(map.entries());
      Term key = map.keyAt(random.nextInt(map.size()));
      Term value = entries.remove(key);
      if (value != null && random.nextInt(8) != 0) {
        entries.put(key, mutated(random, value));
      }
      return new MapTerm(entries);
    }
    return term;
  }

  private static List<Term> oneMutated(Random random, List<Term> elements) {
    List<Term> result = new ArrayList<>(elements);
    int at = random.nextInt(result.size());
    result.set(at, mutated(random, result.get(at)));
    return result;
  }

  private static Map<String, Object> fields(String kind) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("kind", kind);
    MapTerm map = (MapTerm) MessageCodec.encode(MEANING.get(kind)).get(3);
    map.entries().forEach((key, value) -> fields.put(((Atom) key).name(), value));
    return fields;
  }

  private static void assertChange(
      String why, Map<String, Object> fields, String key, TupleTerm only) {
    Map<String, Object> changed = new LinkedHashMap<>(fields);
    String kind = (String) changed.remove("kind");
    changed.put(key, ListTerm.of(only));
    assertMalformed(why, envelope(1, kind, map(changed)));
  }

  private static TupleTerm entry(String kind, String id) {
    return TupleTerm.of(Atom.of(kind), BinaryTerm.utf8(id), ListTerm.EMPTY, ListTerm.EMPTY);
  }

  private static TupleTerm tuple(Object... elements) {
    List<Term> terms = new ArrayList<>();
    for (Object element : elements) {
      terms.add(term(element));
    }
    return new TupleTerm(terms);
  }

  private static MapTerm map(Map<String, ?> fields) {
    Map<Term, Term> terms = new LinkedHashMap<>();
    fields.forEach((key, value) -> terms.put(Atom.of(key), term(value)));
    return new MapTerm(terms);
  }

  private static Term term(Object value) {
    if (value instanceof Term term) {
      return term;
    }
    return value instanceof byte[] bytes
        ? BinaryTerm.wrap(bytes)
        : IntegerTerm.of(((Number) value).longValue());
  }
}

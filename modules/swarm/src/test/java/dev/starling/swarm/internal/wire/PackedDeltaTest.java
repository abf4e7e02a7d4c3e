package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage.Changes;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.Write;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.internal.wire.MessageCodec.Known;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class PackedDeltaTest {
  private static final int MUTANTS = Boolean.getBoolean("starling.long") ? 1_000_000 : 100_000;
  private static final Replica A = Replica.of("a", 1);

  /** No spans, and the entity "x" with one write of replica "a". Its value follows. */
  private static final String BEFORE_VALUE = "00 01 00 0178 00 01 00016102 01 00";

  private final Random random = new Random(19);

  @ParameterizedTest
  @MethodSource
  void valuesHaveTheDocumentedBytes(String hex, Value value) {
    byte[] bytes = bytes(BEFORE_VALUE + "0c 01 060176" + hex);
    Changes changes = changes(entry("x", 0, value));
    assertEquals(new Known(changes), decode(bytes));
    assertEquals(BinaryTerm.wrap(bytes), PackedWriter.pack(changes.delta()));
  }

  static Object[][] valuesHaveTheDocumentedBytes() {
    return new Object[][] {
      {"09 03 00 01 02", Value.list(Value.NULL, Value.FALSE, Value.TRUE)},
      {"0a 02 0301 038001", Value.tuple(Value.of(-1), Value.of(64))},
      {"03 ffffffffffffffffff01", Value.of(Long.MIN_VALUE)},
      {"04 09 008000000000000000", new Value.Int(BigInteger.TWO.pow(63))},
      {"05 8000000000000000", Value.of(-0.0)},
      {"06 02 c3a4", Value.of("ä")},
      {"07 01 61", new Value.Bytes(new byte[] {'a'})},
      {"08 01 61", Value.atom("a")},
      {"0b 01 0302 00", Value.map(List.of(Value.of(1)), List.of(Value.NULL))},
      {"0d 00 02", Value.map(Map.of("v", Value.TRUE))}
    };
  }

  @ParameterizedTest
  @CsvSource({
    "0e, no value has the tag 14",
    "05 00, truncated",
    "00 00, more bytes follow",
    "09 ffffffff07, 2147483647 items do not fit",
    "07 ffffffffffffffffff01, 18446744073709551615 items do not fit",
    "03 ffffffffffffffffff02, more than 64 bits",
    "0d 00, list of names must be below 0",
    "0c 01 00 00, names must be texts or atoms",
    "0b 02 00 00 01 02, a key twice",
    "06 01 ff, not UTF-8",
    "05 7ff0000000000000, a float is finite"
  })
  void explainsMalformedValues(String hex, String reason) {
    assertMalformed(reason, bytes(BEFORE_VALUE + hex));
  }

  @Test
  void limitsSizeNestingAndNames() {
    assertMalformed("at most 131072 bytes", new byte[PackedFormat.MAX_BYTES + 1]);
    assertMalformed("nested deeper", bytes(BEFORE_VALUE + "0901".repeat(50_000) + "00"));
    assertMalformed("at most 64", bytes(BEFORE_VALUE + "0c 01 0641" + "61".repeat(65) + "00"));
  }

  @Test
  void aWriterForgetsTheReplicasOfEarlierDeltas() {
    PackedWriter writer = new PackedWriter();
    for (int replicas : new int[] {1, 4_000, 2, 4_000, 1}) {
      List<Delta.Span> spans = new ArrayList<>();
      for (int i = replicas; i > 0; i--) {
        spans.add(new Delta.Span(Replica.of("a", i), 0, 1));
      }
      Delta<OverlayKey, Value.Dictionary> delta = new Delta<>(spans, List.of());
      assertEquals(PackedWriter.pack(delta), BinaryTerm.wrap(writer.write(delta)));
    }
  }

  @Test
  void limitsTheNumberOfReplicas() {
    List<Delta.Span> spans = new ArrayList<>();
    for (int i = 0; i <= OverlayCodec.MAX_REPLICAS; i++) {
      spans.add(new Delta.Span(Replica.of("a", i), 0, 1));
    }
    assertMalformed(
        "replica must be below 10000",
        PackedWriter.pack(new Delta<>(spans, List.of())).toByteArray());
  }

  @Test
  void refusesOnlyTheWritesThatBreakALimit() {
    var valid = entry("valid", 5, Value.TRUE);
    for (var invalid :
        List.of(
            entry("", 0, Value.TRUE),
            entry("stamp", -1, Value.TRUE),
            entry("large", 0, Value.of("x".repeat(70_000))))) {
      Changes both = new Changes(1, false, new Delta<>(List.of(), List.of(invalid, valid)), true);
      Known received = assertInstanceOf(Known.class, roundTrip(both));
      assertEquals(changes(valid), received.message());
      assertEquals(1, received.refused());
    }
  }

  @Test
  void sendsALargeDeltaAsTerms() {
    Value large = Value.of("x".repeat(PackedFormat.MAX_BYTES / 3));
    var delta =
        new Delta<>(
            List.of(), List.of(entry("a", 0, large), entry("b", 0, large), entry("c", 0, large)));
    assertEquals(
        new Known(new Changes(1, false, delta, false)),
        roundTrip(new Changes(1, false, delta, true)));
  }

  /** The larger deltas exceed {@link PackedFormat#MAX_NAME_LISTS}. */
  @Test
  void randomDeltasArriveUnchanged() {
    for (int entries = 0; entries < 200; entries++) {
      Changes changes = new Changes(1, false, randomDelta(entries), true);
      assertEquals(new Known(changes), roundTrip(changes));
    }
  }

  /** The journal stores terms, so each accepted delta must survive that format, too. */
  @Test
  @Tag("full")
  void damagedDeltasAreRefusedOrCanBeStored() {
    int accepted = 0;
    for (int i = 0; i < MUTANTS; i++) {
      byte[] bytes = PackedWriter.pack(randomDelta(2)).toByteArray();
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(random.nextBoolean() ? 16 : 256);
      if (decode(bytes) instanceof Known known) {
        accepted++;
        Changes asTerms = new Changes(1, false, ((Changes) known.message()).delta());
        assertEquals(new Known(asTerms), roundTrip(asTerms));
      }
    }
    assertTrue(accepted > MUTANTS / 100 && accepted < MUTANTS, accepted + " of " + MUTANTS);
  }

  private Delta<OverlayKey, Value.Dictionary> randomDelta(int size) {
    List<Delta.Entry<OverlayKey, Value.Dictionary>> entries = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      OverlayKind[] kinds = OverlayKind.values();
      OverlayKey key = new OverlayKey(kinds[random.nextInt(kinds.length)], "é" + i);
      entries.add(
          new Delta.Entry<>(
              key,
              few(this::randomDot),
              few(() -> new Write<>(randomDot(), random.nextLong(1L << 62), key, randomMap(0)))));
    }
    return new Delta<>(few(() -> new Delta.Span(randomDot().replica(), 3, 1L << 40)), entries);
  }

  private Dot randomDot() {
    return new Dot(Replica.of("n", random.nextInt(-2, 3)), random.nextLong(1, 1L << 40));
  }

  private Value.Dictionary randomMap(int depth) {
    Map<Value, Value> entries = new LinkedHashMap<>();
    for (Value key :
        few(() ->
            random.nextInt(4) == 0 ? randomValue(depth) : Value.of("k" + random.nextInt(6)))) {
      entries.put(key, randomValue(depth));
    }
    return new Value.Dictionary(entries);
  }

  private Value randomValue(int depth) {
    return switch (random.nextInt(depth < 3 ? 9 : 6)) {
      case 0 -> Value.of(random.nextBoolean());
      case 1 ->
          new Value.Int(BigInteger.valueOf(random.nextLong()).shiftLeft(random.nextInt(-64, 8)));
      case 2 -> Value.of(random.nextGaussian());
      case 3 -> Value.of("a🐦".repeat(random.nextInt(30)));
      case 4 -> new Value.Bytes(new byte[random.nextInt(4)]);
      case 5 -> Value.atom(random.nextBoolean() ? "$bytes" : "k0");
      case 6 -> new Value.Sequence(few(() -> randomValue(depth + 1)));
      case 7 -> new Value.Tuple(few(() -> randomValue(depth + 1)));
      default -> randomMap(depth + 1);
    };
  }

  private <T> List<T> few(Supplier<T> element) {
    return Stream.generate(element).limit(random.nextInt(4)).toList();
  }

  private static Delta.Entry<OverlayKey, Value.Dictionary> entry(
      String id, long stamp, Value value) {
    OverlayKey key = new OverlayKey(OverlayKind.ENTITY, id);
    return new Delta.Entry<>(
        key,
        List.of(),
        List.of(new Write<>(new Dot(A, 1), stamp, key, Value.map(Map.of("v", value)))));
  }

  private static Changes changes(Delta.Entry<OverlayKey, Value.Dictionary> entry) {
    return new Changes(1, false, new Delta<>(List.of(), List.of(entry)), true);
  }

  private static MessageCodec.Decoded roundTrip(Changes changes) {
    return MessageCodec.decode(MessageCodec.encode(changes));
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }

  private static MessageCodec.Decoded decode(byte[] packed) {
    return MessageCodec.decode(message(packed));
  }

  private static void assertMalformed(String reason, byte[] packed) {
    MessageCodecTest.assertMalformed(reason, message(packed));
  }

  @Test
  void aWriterThatIsUsedAgainWritesTheSameBytesAsANewOne() {
    PackedWriter used = new PackedWriter();
    for (int i = 0; i < 200; i++) {
      var delta = randomDelta(2);
      byte[] expected = new PackedWriter().write(delta);
      assertArrayEquals(expected, used.write(delta));
      assertArrayEquals(expected, used.write(delta));
    }
  }

  private static Term message(byte[] packed) {
    MapTerm fields =
        MapTerm.of(
            Atom.of("seq"),
            IntegerTerm.of(1),
            Atom.of("more"),
            Atom.FALSE,
            Atom.of("packed"),
            BinaryTerm.wrap(packed));
    return MessageCodecTest.envelope(1, "overlay_changes", fields);
  }
}

package dev.starling.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DictionaryTest {
  private static final int KEYS = 1 << 14;

  /** A key whose hash code equals that of all others, and that counts its comparisons. */
  private static final class Colliding extends BigInteger {
    private static final long serialVersionUID = 1;
    private final transient long[] comparisons;

    Colliding(int value, long[] comparisons) {
      super(Integer.toString(value));
      this.comparisons = comparisons;
    }

    @Override
    public int compareTo(BigInteger other) {
      comparisons[0]++;
      return super.compareTo(other);
    }

    @Override
    public boolean equals(Object other) {
      comparisons[0]++;
      return super.equals(other);
    }

    @Override
    public int hashCode() {
      return 1;
    }
  }

  private static Value value(Random random, int depth) {
    return switch (random.nextInt(depth == 0 ? 8 : 11)) {
      case 0 -> Value.NULL;
      case 1 -> Value.of(random.nextBoolean());
      case 2 -> Value.of(random.nextInt(3));
      case 3 -> new Value.Int(BigInteger.ONE.shiftLeft(64 + random.nextInt(2)));
      case 4 -> Value.of(random.nextBoolean() ? 0.0 : -0.0);
      case 5 -> Value.of("t" + random.nextInt(3));
      case 6 -> new Value.Bytes(new byte[random.nextInt(3)]);
      case 7 -> Value.atom("t" + random.nextInt(3));
      case 8 -> Value.list(value(random, depth - 1));
      case 9 -> Value.tuple(value(random, depth - 1));
      default -> new Value.Dictionary(Map.of(value(random, depth - 1), value(random, depth - 1)));
    };
  }

  @Test
  void equalsTheMapThatItWasCreatedFrom() {
    for (int seed = 0; seed < 2_000; seed++) {
      Random random = new Random(seed);
      Map<Value, Value> expected = new LinkedHashMap<>();
      for (int i = random.nextInt(12); i > 0; i--) {
        expected.put(value(random, 2), value(random, 2));
      }
      Value.Dictionary map = new Value.Dictionary(expected);

      assertEquals(expected, map.entries());
      assertEquals(map.entries(), expected);
      assertEquals(expected.hashCode(), map.entries().hashCode());
      assertEquals(List.copyOf(expected.keySet()), List.copyOf(map.entries().keySet()));
      expected.forEach((key, element) -> assertEquals(element, map.entries().get(key)));
      for (int i = 0; i < 10; i++) {
        Value key = value(random, 2);
        assertEquals(expected.get(key), map.entries().get(key));
      }
      List<Value> keys = new ArrayList<>(expected.keySet());
      Collections.shuffle(keys, random);
      Value.Dictionary other = Value.map(keys, keys.stream().map(expected::get).toList());
      assertEquals(map, other);
      assertEquals(map.hashCode(), other.hashCode());
    }
  }

  /**
   * Keys come from peers and over HTTP, so they may be chosen to collide. A look-up must not scan
   * all of them.
   */
  @Test
  void keysWithEqualHashCodesAreFoundQuickly() {
    long[] comparisons = {0};
    List<Value> keys = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      keys.add(new Value.Int(new Colliding(i, comparisons)));
    }
    Collections.shuffle(keys, new Random(1));

    Value.Dictionary map = Value.map(keys, keys);
    keys.forEach(key -> assertEquals(key, map.entries().get(key)));

    assertTrue(comparisons[0] < 40L * KEYS, () -> comparisons[0] + " for " + KEYS + " keys");
  }

  @Test
  void duplicateKeysAreRejected() {
    List<Value> twice = List.of(Value.of("a"), Value.of("b"), Value.of("a"));

    assertThrows(IllegalArgumentException.class, () -> Value.map(twice, twice));
    assertThrows(IllegalArgumentException.class, () -> Value.map(twice, List.of()));
    assertNotEquals(
        new Value.Dictionary(Map.of(Value.of("a"), Value.NULL)),
        new Value.Dictionary(Map.of(Value.atom("a"), Value.NULL)));
  }

  /** Otherwise a peer could decode the same atom as another value, and replicas would differ. */
  @Test
  void nilAndBooleansAreNotSymbols() {
    assertEquals(Value.NULL, Value.atom("nil"));
    assertEquals(Value.TRUE, Value.atom("true"));
    assertEquals(Value.FALSE, Value.atom("false"));
    assertThrows(IllegalArgumentException.class, () -> new Value.Symbol("nil"));
  }
}

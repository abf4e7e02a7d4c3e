package dev.starling.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MapKeysTest {
  @Test
  void mapsWithTheSameNamesShareThem() {
    assertTrue(areShared(16, 64));
  }

  @Test
  void theCacheKeepsNeitherManyNorLongNames() {
    assertFalse(areShared(17, 64));
    assertFalse(areShared(16, 65));
  }

  /** "Aa" and "BB" have the same hash code. */
  @Test
  void namesInTheSameSlotAreNotConfused() {
    List<Value> names = List.of(Value.of("Aa"), Value.of("BB"), Value.atom("BB"));
    for (int i = 0; i < names.size(); i++) {
      List<Value> keys = new ArrayList<>(names);
      Collections.rotate(keys, i);
      Map<Value, Value> map = Value.map(keys, keys).entries();
      assertEquals(keys, List.copyOf(map.keySet()));
      keys.forEach(key -> assertEquals(key, map.get(key)));
    }
  }

  /** Tries several times, because other tests use the cache at the same time. */
  @SuppressWarnings("ReferenceEquality")
  private static boolean areShared(int count, int length) {
    return IntStream.range(0, 10).anyMatch(i -> keys(count, length) == keys(count, length));
  }

  private static MapKeys keys(int count, int length) {
    Value[] names = new Value[count];
    Arrays.setAll(names, i -> Value.of(Character.toString('a' + i).repeat(length)));
    return MapKeys.of(names);
  }
}

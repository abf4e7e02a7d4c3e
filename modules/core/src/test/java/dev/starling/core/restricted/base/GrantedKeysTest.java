package dev.starling.core.restricted.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.grant.Grants;
import dev.starling.core.restricted.EntryHash;
import dev.starling.core.restricted.Scope;
import dev.starling.crdt.CausalStore;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which keys a comparison visits, if two leaves read the same ones. */
class GrantedKeysTest {
  private static final int DIGESTS = 50;

  private final KeyIndex index = new KeyIndex(new ChangeLogs());
  private final NavigableSet<OverlayKey> present = new TreeSet<>();
  private final BitSet differing = BitSet.valueOf(new long[] {1L << 3 | 1L << 40});
  private final Random random = new Random(1);

  @ParameterizedTest
  @ValueSource(strings = {"read:entities/*", "read:entities/*-stop"})
  void onlyTheKeysOfDifferingDigestsAreVisitedWhileKeysComeAndGo(String grant) {
    add(2_000);
    GrantedKeys keys = ofTwoLeaves(grant);
    while (!prepareSome(keys, DIGESTS)) {
      change();
    }
    for (int i = 0; i < 2; i++) {
      List<OverlayKey> expected =
          present.stream().filter(key -> differing.get(EntryHash.bucket(key, DIGESTS))).toList();
      assertEquals(expected, visited(keys, DIGESTS));

      List<OverlayKey> page = new ArrayList<>();
      keys.visit(differing, DIGESTS, expected.get(9), expected.get(19), page::add);
      assertEquals(expected.subList(10, 20), page);
      change();
    }
  }

  @Test
  void beyondFourNumbersOfDigestsAllKeysAreVisited() {
    add(500);
    GrantedKeys keys = ofTwoLeaves("read:entities/*");
    for (int digests = DIGESTS; digests < DIGESTS + 4; digests++) {
      prepare(keys, digests);
      assertTrue(visited(keys, digests).size() < 50);
    }
    prepare(keys, DIGESTS + 4);
    assertEquals(List.copyOf(present), visited(keys, DIGESTS + 4));
  }

  @Test
  void inALargeRegionAllKeysAreVisited() {
    GrantedKeys keys = ofTwoLeaves("read:entities/*");
    prepare(keys, DIGESTS);
    add(KeysByDigest.MAX_KEYS + 1);
    assertEquals(present.size(), visited(keys, DIGESTS).size());
  }

  private GrantedKeys ofTwoLeaves(String grant) {
    GrantedKeys first = new GrantedKeys(index, new Scope(Grants.of("a@fleet", List.of(grant))));
    GrantedKeys second = new GrantedKeys(index, new Scope(Grants.of("b@fleet", List.of(grant))));
    assertEquals(first.readable, second.readable);
    return second;
  }

  private void prepare(GrantedKeys keys, int digests) {
    while (!prepareSome(keys, digests)) {}
  }

  private boolean prepareSome(GrantedKeys keys, int digests) {
    index.search(new Slice(Slice.SHARE));
    return keys.prepare(digests, CausalStore.empty(), new Slice(Slice.SHARE));
  }

  private List<OverlayKey> visited(GrantedKeys keys, int digests) {
    List<OverlayKey> visited = new ArrayList<>();
    assertTrue(keys.visit(differing, digests, null, null, visited::add));
    return visited;
  }

  private void change() {
    add(100);
    for (OverlayKey key : List.copyOf(present)) {
      if (random.nextInt(20) == 0) {
        present.remove(key);
        index.remove(key, index.regionsOf(key));
      }
    }
  }

  private void add(int count) {
    for (int i = 0; i < count; i++) {
      OverlayKey key = new OverlayKey(OverlayKind.ENTITY, random.nextLong() + "-stop");
      present.add(key);
      index.add(key, index.regionsOf(key));
    }
  }
}

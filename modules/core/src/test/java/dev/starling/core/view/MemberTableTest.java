package dev.starling.core.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.LongList;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.message.NameHash;
import dev.starling.core.port.Now;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MemberTableTest {
  private static final Now START = new Now(0, 0);

  private final MemberTable table = new MemberTable(record("a", 1, LongList.EMPTY), 10);

  @Test
  void linkToARestartedNodeDoesNotReviveItsOldLinks() {
    table.put(START, record("b", 1, linkTo("dead", 1)));
    table.put(START, record("dead", 1, linkTo("b", 1)));
    assertEquals(List.of("a"), reachable(linkTo("b", 2)));

    table.put(START, record("b", 2, linkTo("a", 1)));
    assertEquals(List.of("a", "b"), reachable(linkTo("b", 2)));
  }

  @Test
  void noticesAMissingRecordBehindTheLastMember() {
    table.put(START, record("b", 1, linkTo("c", 1)));
    reachable(linkTo("b", 1));
    assertTrue(table.lacksRecords());

    table.put(START, record("c", 1, linkTo("b", 1)));
    reachable(linkTo("b", 1));
    assertFalse(table.lacksRecords());
  }

  @Test
  void indexBehavesLikeAMap() {
    Random random = new Random(1);
    long[] keys = random.longs(60).toArray();
    keys[0] = 0;
    MemberIndex index = new MemberIndex();
    Map<Long, Member> expected = new HashMap<>();
    for (int step = 0; step < 10_000; step++) {
      long key = keys[random.nextInt(keys.length)];
      if (random.nextBoolean()) {
        Member member = new Member(key, table.self().record, 0);
        index.put(key, member);
        expected.put(key, member);
      } else {
        index.remove(key);
        expected.remove(key);
      }
      for (long each : keys) {
        assertSame(expected.get(each), index.get(each));
      }
    }
  }

  private List<String> reachable(LongList neighbors) {
    table.findPaths(START, neighbors, LongList.EMPTY, LongList.EMPTY);
    return table.reachable().stream().map(Member::node).toList();
  }

  private static LongList linkTo(String node, long creation) {
    return LongList.wrap(NameHash.ofProcess(NameHash.of(node), creation));
  }

  private static MemberRecord record(String node, long start, LongList neighbors) {
    return new MemberRecord(node, start, start, start, null, neighbors, LongList.EMPTY, false);
  }
}

package dev.starling.swarm.internal.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.outbox.OutboxStore.ClockMark;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** The stored bytes of a mark, with and without the swarm's date. */
class ClockRecordTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final String FIRST_PART = "0103000000000000000500000000000000060000000000000007";
  private static final String BOTH_PARTS = FIRST_PART + "010000000000000008010001";

  @Test
  void theDateFollowsAllThatEarlierReleasesRead() {
    Change clock = new Change.Clock(new ClockMark(5, 6, 7, 8, true, false, true));
    assertEquals(BOTH_PARTS, HEX.formatHex(ChangeFormat.encode(clock)));
    assertEquals(clock, ChangeFormat.decode(HEX.parseHex(BOTH_PARTS)));
  }

  @Test
  void aMarkOfAnEarlierReleaseHasNoDate() {
    assertEquals(
        new Change.Clock(new ClockMark(5, 6, 7, 0, false, false, false)),
        ChangeFormat.decode(HEX.parseHex(FIRST_PART)));
  }
}

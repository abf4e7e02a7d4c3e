package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import org.junit.jupiter.api.Test;

class CallMemoryTest {
  private static final long MEBIBYTE = 1 << 20;

  private final CallMemory memory = new CallMemory(64 * MEBIBYTE);

  @Test
  void aKeyHasAnEighthOfTheRoomButItsFirstCallAlwaysFits() {
    CallMemory.Share first = memory.admit("a", 2 * MEBIBYTE);
    assertThrows(LockException.class, () -> memory.admit("a", 0));
    first.release();
    first.release();

    assertTrue(memory.admit("a", MEBIBYTE / 2).isFirst());
    assertFalse(memory.admit("a", 0).isFirst());
    assertThrows(LockException.class, () -> memory.admit("a", MEBIBYTE / 2));
  }

  @Test
  void resultsHaveFurtherRoomUpToAQuarterOfTheHeap() {
    CallMemory.Share large = memory.admit("a", 7 * MEBIBYTE);
    CallMemory.Share small = memory.admit("b", 0);
    assertThrows(LockException.class, () -> memory.admit("c", MEBIBYTE));

    large.holdResult(15 * MEBIBYTE);
    assertThrows(LockException.class, () -> small.holdResult(MEBIBYTE));
    large.release();
    small.holdResult(MEBIBYTE);
    assertTrue(memory.admit("c", 6 * MEBIBYTE).isFirst());
  }
}

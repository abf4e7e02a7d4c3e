package dev.starling.swarm.internal.beam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.bytes.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InboxTest {
  private final List<Runnable> runs = new ArrayList<>();
  private final MemoryBudget common = new MemoryBudget(30_000);

  private int fill() {
    Inbox inbox = new Inbox(runs::add, common);
    int accepted = 0;
    while (inbox.offer("app@host", 1, () -> {})) {
      accepted++;
    }
    return accepted;
  }

  @Test
  void boundsTheMemoryOfEachInboxAndOfLongQueuesTogether() {
    assertEquals(List.of(30_000, 20_000, Inbox.OWN_MESSAGES), List.of(fill(), fill(), fill()));
    runs.forEach(Runnable::run);
    assertEquals(0, common.usedBytes());
  }

  @Test
  void aTaskWaitsOnlyForUnfinishedMessagesOfItsNode() {
    Inbox inbox = new Inbox(runs::add, common);
    List<String> calls = new ArrayList<>();
    assertTrue(inbox.offer("app@host", 1, () -> calls.add("message")));
    assertFalse(inbox.addAfter("other@host", () -> calls.add("other")));
    assertTrue(inbox.addAfter("app@host", () -> calls.add("end")));
    runs.forEach(Runnable::run);
    assertEquals(List.of("message", "end"), calls);
    assertFalse(inbox.addAfter("app@host", () -> calls.add("late")));
  }
}

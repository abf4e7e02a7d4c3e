package dev.starling.core.restricted.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.LongList;
import java.lang.management.ManagementFactory;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OpenPageTest {
  @Test
  void hashesMatchInAnyOrderAndTheRestKeepsItsOwn() {
    OpenPage page = new OpenPage(new FeedMessage.Page(null, LongList.wrap(9, 3, 7, 1, 5)));

    assertTrue(page.match(5));
    assertFalse(page.match(4));
    assertTrue(page.match(3));

    assertEquals(LongList.wrap(9, 7, 1), page.unmatched());
  }

  @Test
  void aWaitingPageAddsLessThanAByteToEachHash() {
    var full = new FeedMessage.Page(null, LongList.wrap(new Random(1).longs(1_024).toArray()));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    assertFalse(new OpenPage(full).match(0)); // Loading classes allocates, too.

    long before = threads.getCurrentThreadAllocatedBytes();
    OpenPage page = new OpenPage(full);
    long bytes = threads.getCurrentThreadAllocatedBytes() - before;

    assertTrue(bytes < 1_024, bytes + " bytes");
    assertEquals(full.hashes(), page.unmatched());
  }
}

package dev.starling.beam.networks;

import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.beam.networks.SharedHistory.Kind;
import dev.starling.beam.networks.SharedHistory.Operation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shows which histories {@link SharedHistory} accepts, with one operation each 100 ms. */
@Tag("full")
class SharedHistoryTest {
  private static final long STEP_NANOS = 100_000_000;

  private final SharedHistory history = new SharedHistory();

  private void add(Kind kind, Long value, int node, int from, int to) {
    history.add("k", new Operation(kind, value, node, 0, from * STEP_NANOS, to * STEP_NANOS));
  }

  private void unanswered(Kind kind, Long value, int node, int from) {
    history.add("k", new Operation(kind, value, node, 0, from * STEP_NANOS, SharedHistory.UNKNOWN));
  }

  private void refuses(Long value) {
    assertThrows(AssertionError.class, () -> history.checkFinal("k", value));
  }

  @Test
  void acknowledgedWritesSurviveUnlessReplaced() {
    add(Kind.PUT, 1L, 1, 1, 2);
    history.checkFinal("k", 1L);
    refuses(null);
    refuses(7L);
    add(Kind.PUT, 2L, 2, 3, 4);
    history.checkFinal("k", 2L);
    refuses(1L);
    add(Kind.PUT, 3L, 1, 3, 5);
    history.checkFinal("k", 2L);
    history.checkFinal("k", 3L);
    unanswered(Kind.PUT, 4L, 2, 6);
    history.checkFinal("k", 4L);
    history.checkFinal("k", 3L);
    refuses(1L);
  }

  @Test
  void removalsEndOnlyWhatTheyHaveSeen() {
    add(Kind.PUT, 1L, 1, 1, 2);
    add(Kind.REMOVE, null, 2, 3, 4);
    history.checkFinal("k", 1L);
    history.checkFinal("k", SharedHistory.PRESENT);
    history.checkFinal("k", null);
    add(Kind.REMOVE, null, 1, 5, 6);
    refuses(1L);
    refuses(SharedHistory.PRESENT);
    add(Kind.PUT, 2L, 2, 7, 8);
    refuses(null);
  }

  @Test
  void readersPassOnWhatTheyHaveSeen() {
    add(Kind.PUT, 1L, 1, 1, 2);
    add(Kind.READ, 1L, 2, 3, 4);
    add(Kind.REMOVE, null, 2, 5, 6);
    refuses(1L);
    history.checkReads();
    add(Kind.READ, 1L, 1, 7, 8);
    history.checkReads();
    add(Kind.READ, 1L, 2, 7, 8);
    assertThrows(AssertionError.class, history::checkReads);
  }

  @Test
  void countersAreExactExceptForUnansweredRequests() {
    history.count(5, true);
    history.count(-2, true);
    history.checkCounter(3);
    history.count(10, false);
    history.checkCounter(3);
    history.checkCounter(13);
    assertThrows(AssertionError.class, () -> history.checkCounter(4));
  }
}

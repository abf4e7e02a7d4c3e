package dev.starling.core.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.message.StoredMessage.Verdict;
import dev.starling.core.port.FakePeers;
import dev.starling.core.port.Now;
import dev.starling.core.time.SwarmTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The test is the carrier: it takes batches, and brings verdicts. */
class WindowTest {
  private static final long LIFETIME_MILLIS = 10_000;

  private final MemoryStore store = new MemoryStore();
  private final Backlog backlog =
      new Backlog(
          at(0),
          "truck@road",
          5,
          store,
          new Dates(new SwarmTime(false), new FakePeers(), "truck@road", true));
  private final Window window = new Window(backlog, store);

  private static Now at(long millis) {
    return new Now(millis * 1_000_000, 1_800_000_000_000L + millis);
  }

  private LetterId add() {
    LetterId id =
        backlog.add(at(0), Value.of("go"), LIFETIME_MILLIS, null, refusal -> assertNull(refusal));
    store.finish();
    return id;
  }

  private List<StoredMessage.Item> carry(long millis) {
    window.fill(1 << 20, () -> {});
    store.finish();
    List<StoredMessage.Item> items = new ArrayList<>();
    while (window.hasBatch()) {
      items.addAll(window.nextBatch(at(millis), 9, 500, 1 << 20).items());
    }
    return items;
  }

  private void conclude(long position, Map<Long, Verdict> verdicts) {
    window.conclude(new StoredMessage.Answer(7, 9, 1, position, position, verdicts, 0, 0));
  }

  @ParameterizedTest
  @CsvSource({
    "false, HANDLED, DELIVERED",
    "false, SKIPPED, EXPIRED",
    "false, UNSURE, EXPIRED?",
    "true, HANDLED, DELIVERED",
    "true, SKIPPED, EXPIRED?",
    "true, UNSURE, EXPIRED?"
  })
  void aVerdictSpeaksOnlyForItsOwnSession(boolean repeated, Verdict verdict, String outcome) {
    LetterId id = add();
    assertFalse(carry(0).get(0).again());
    if (repeated) {
      window.handleSessionEnded();
      assertTrue(carry(0).get(0).again());
    }
    conclude(1, Map.of(1L, verdict));
    assertEquals(outcome, store.outcome(id));
  }

  @Test
  void aMessageLeavesWithWhatIsLeftOfItsLifetime() {
    add();
    assertEquals(500 + 7_000, carry(3_000).get(0).deadlineMillis());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anExpiredOrDamagedBodyStaysBehind(boolean damaged) {
    LetterId repeated = add();
    carry(0);
    LetterId fresh = add();
    window.handleSessionEnded();
    if (damaged) {
      List.of(repeated, fresh).forEach(store::damage);
    }
    carry(LIFETIME_MILLIS).forEach(item -> assertNull(item.body()));
    String state = damaged ? "DAMAGED" : "EXPIRED";
    assertEquals(state + "?", store.outcome(repeated));
    assertEquals(state, store.outcome(fresh));

    conclude(2, Map.of(1L, Verdict.SKIPPED, 2L, Verdict.SKIPPED));
    assertEquals(state + "?", store.outcome(repeated));
    assertEquals(damaged ? 0 : 2, backlog.takeExpiredCount());
  }

  @Test
  void onlyVerdictsMakeRoomInAFullWindow() {
    List<LetterId> ids = Stream.generate(this::add).limit(1_100).toList();
    assertEquals(1_024, carry(0).size());
    assertEquals(List.of(), carry(0));
    conclude(2, Map.of());
    assertEquals(
        List.of(1_025L, 1_026L), carry(0).stream().map(StoredMessage.Item::number).toList());
    assertEquals(
        List.of("DELIVERED", "DELIVERED", "PENDING"),
        ids.stream().limit(3).map(store::outcome).toList());
  }
}

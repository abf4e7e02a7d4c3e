package dev.starling.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.overlay.counter.CounterShare;
import dev.starling.core.port.StateJournal;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class DurabilityTest {
  private static final String PEER = "peer@127.0.0.1";
  private static final Replica THEIRS = Replica.of(PEER, 7);

  /** A journal that stores entries when the test calls {@link #write}. */
  private static final class Paper implements StateJournal {
    Image kept = Image.EMPTY;
    final List<Object> waiting = new ArrayList<>();
    long number;

    @Override
    public void add(long next, Entry entry) {
      assertTrue(next > number, "the numbers increase");
      number = next;
      waiting.add(entry);
    }

    @Override
    public void replace(long next, Image image) {
      assertTrue(next > number, "the numbers increase");
      number = next;
      waiting.add(image);
    }

    void write() {
      for (Object next : waiting) {
        kept = next instanceof Image image ? image : kept.with((Entry) next);
      }
      waiting.clear();
    }
  }

  private static final class Result implements WriteCallback {
    boolean done;
    OverlayException refused;

    @Override
    public void done() {
      assertFalse(isOver());
      done = true;
    }

    @Override
    public void refused(OverlayException why) {
      assertFalse(isOver());
      refused = why;
    }

    boolean isOver() {
      return done || refused != null;
    }
  }

  private final Paper paper = new Paper();
  private CoreBench bench =
      new CoreBench(HealthConfig.DEFAULT, 1_000, StateJournal.Image.EMPTY, paper);

  private static Value.Dictionary value(String text) {
    return Value.map(Map.of("text", Value.of(text)));
  }

  private Result put(String id, String text) {
    Result result = new Result();
    bench.input(
        (core, now) -> core.overlay().put(now, OverlayKind.ENTITY, id, value(text), result));
    return result;
  }

  private Result remove(String id) {
    Result result = new Result();
    bench.input((core, now) -> core.overlay().remove(now, OverlayKind.ENTITY, id, result));
    return result;
  }

  private Value shown(String id) {
    return bench.core.overlay().snapshot().entity(id);
  }

  private void keep() {
    paper.write();
    bench.input((core, now) -> core.storage().handleStored(now, paper.number));
    bench.settle();
  }

  private void fail() {
    paper.waiting.clear();
    bench.input((core, now) -> core.storage().handleFailed(now, "no space left"));
    bench.settle();
  }

  private void joinPeer() {
    bench.connect(PEER, 3);
    bench.input((core, now) ->
        core.sessions()
            .handleMessage(
                now,
                PEER,
                new SessionMessage.Hello(
                    3, OptionalLong.empty(), "test", List.of("overlay"), "", null, null)));
    bench.input((core, now) ->
        core.sessions()
            .handleMessage(
                now,
                PEER,
                new OverlayMessage.State(true, VersionVector.EMPTY, 0, bench.now().epochMillis())));
    bench.settle();
  }

  /** The peer makes a change with that counter. */
  private void receiveWrite(long counter, String id, String text) {
    OverlayKey key = new OverlayKey(OverlayKind.ENTITY, id);
    Write<OverlayKey, Value.Dictionary> write =
        new Write<>(new Dot(THEIRS, counter), 5, key, value(text));
    bench.input((core, now) ->
        core.sessions()
            .handleMessage(
                now,
                PEER,
                new OverlayMessage.Changes(
                    counter,
                    false,
                    new Delta<>(
                        List.of(new Delta.Span(THEIRS, counter - 1, counter)),
                        List.of(new Delta.Entry<>(key, List.of(), List.of(write)))))));
    bench.settle();
  }

  private List<OverlayMessage.Changes> changesSent() {
    return bench.sent.stream()
        .filter(sent -> sent.message() instanceof OverlayMessage.Changes)
        .map(sent -> (OverlayMessage.Changes) sent.message())
        .toList();
  }

  private long events() {
    return bench.events.stream().filter(SwarmEvent.OverlayChanged.class::isInstance).count();
  }

  @Test
  void aWriteHasNoEffectBeforeItIsStored() {
    joinPeer();

    Result result = put("unit", "v");
    bench.advance(Duration.ofSeconds(3));

    assertFalse(result.isOver());
    assertNull(shown("unit"));
    assertEquals(0, events());
    assertEquals(List.of(), changesSent());

    keep();

    assertTrue(result.done);
    assertEquals(value("v"), shown("unit"));
    assertEquals(1, events());
    assertEquals(1, changesSent().size());
  }

  @Test
  void aWriteIsBasedOnPendingWrites() {
    put("unit", "first");
    Result second = put("unit", "second");
    Result removed = remove("other");

    keep();

    assertTrue(second.done);
    assertTrue(removed.done);
    assertEquals(value("second"), shown("unit"));
    assertEquals(
        1,
        paper.kept.store().writes(new OverlayKey(OverlayKind.ENTITY, "unit")).size(),
        "the second write replaced the first");
  }

  @Test
  void removingNothingWaitsForThePendingRemoval() {
    put("unit", "v");
    keep();
    Result first = remove("unit");
    Result second = remove("unit");

    assertFalse(second.isOver());
    assertEquals(value("v"), shown("unit"));

    fail();

    assertEquals(OverlayException.Reason.NOT_KEPT, first.refused.reason());
    assertEquals(OverlayException.Reason.NOT_KEPT, second.refused.reason());
    assertEquals(value("v"), shown("unit"));
  }

  @Test
  void changesOfOtherNodesDoNotWaitForTheDisk() {
    joinPeer();
    Result result = put("unit", "ours");

    receiveWrite(1, "theirs", "t");
    receiveWrite(2, "unit", "concurrent");

    assertEquals(value("t"), shown("theirs"));
    assertEquals(value("concurrent"), shown("unit"));
    assertFalse(result.isOver());

    keep();

    assertTrue(result.done);
    assertEquals(bench.core.overlay().snapshot().store(), paper.kept.store());
    assertEquals(2, paper.kept.store().writes(new OverlayKey(OverlayKind.ENTITY, "unit")).size());
  }

  @Test
  void aFailureRefusesWritesUntilTheCompleteStateIsStored() {
    joinPeer();
    put("before", "v");
    keep();
    Result waiting = put("unit", "v");

    fail();

    assertEquals(OverlayException.Reason.NOT_KEPT, waiting.refused.reason());
    assertTrue(waiting.refused.getMessage().contains("no space left"));
    assertNull(shown("unit"));
    assertThrows(OverlayException.class, () -> put("unit", "again"));
    receiveWrite(1, "theirs", "t");
    assertEquals(value("t"), shown("theirs"));
    assertEquals(List.of(), paper.waiting, "only the complete state is stored");

    bench.advance(Duration.ofSeconds(1));
    receiveWrite(2, "later", "t");
    assertThrows(OverlayException.class, () -> put("unit", "again"));
    keep();

    assertTrue(put("unit", "after").refused == null);
    keep();
    assertEquals(value("after"), shown("unit"));
    assertEquals(bench.core.overlay().snapshot().store(), paper.kept.store());
    assertEquals(4, paper.kept.store().size());
  }

  @Test
  void aRefusedWriteIsNeverMistakenForALaterOne() {
    put("before", "v");
    keep();
    put("unit", "refused");
    Paper onDisk = new Paper();
    onDisk.kept = paper.kept;
    onDisk.waiting.addAll(paper.waiting);
    onDisk.write();

    fail();
    bench.advance(Duration.ofSeconds(1));
    keep();
    put("unit", "taken");
    keep();

    CausalStore<OverlayKey, Value.Dictionary> both = onDisk.kept.store().merge(paper.kept.store());
    assertEquals(2, both.writes(new OverlayKey(OverlayKind.ENTITY, "unit")).size());
    assertTrue(bench.core.incarnation() > 1_000);
    assertEquals(bench.core.incarnation(), paper.kept.incarnation());
  }

  private Result count(long amount) {
    Result result = new Result();
    bench.input((core, now) -> core.overlay().count(now, "hits", amount, result));
    return result;
  }

  private long counted() {
    long[] total = new long[1];
    CausalStore<OverlayKey, Value.Dictionary> store = bench.core.overlay().snapshot().store();
    store.forEach(write -> total[0] += CounterShare.of(store.writes(write.key())).total());
    return total[0];
  }

  @Test
  void refusedAdditionsDoNotCount() {
    count(1);
    count(2);
    keep();
    assertEquals(3, counted());
    Result refused = count(10);
    Result also = count(20);
    fail();
    assertEquals(OverlayException.Reason.NOT_KEPT, refused.refused.reason());
    assertEquals(OverlayException.Reason.NOT_KEPT, also.refused.reason());

    bench.advance(Duration.ofSeconds(1));
    keep();
    count(4);
    keep();

    assertEquals(7, counted());
  }

  @Test
  void retriesBackOff() {
    put("unit", "v");
    List<Long> tries = new ArrayList<>();
    fail();
    for (int second = 1; second <= 60; second++) {
      bench.advance(Duration.ofSeconds(1));
      if (!paper.waiting.isEmpty()) {
        tries.add((long) second);
        fail();
      }
    }

    assertEquals(List.of(1L, 3L, 7L, 15L, 25L, 35L, 45L, 55L), tries);
  }

  @Test
  void writesAreRefusedWhileTheDiskDoesNotAnswer() {
    Result waiting = put("unit", "v");
    bench.advance(Duration.ofSeconds(4));
    put("other", "v");
    bench.advance(Duration.ofSeconds(1));

    OverlayException refused = assertThrows(OverlayException.class, () -> put("third", "v"));

    assertEquals(OverlayException.Reason.NOT_KEPT, refused.reason());
    assertFalse(waiting.isOver());
    keep();
    assertTrue(waiting.done);
    assertFalse(put("third", "v").isOver());
  }

  @Test
  void aRestartedNodeContinuesWithTheStoredState() {
    joinPeer();
    put("unit", "v");
    receiveWrite(1, "theirs", "t");
    keep();
    bench.input((core, now) -> core.storage().handleCheckpointDue());
    put("late", "v");
    keep();
    CausalStore<OverlayKey, Value.Dictionary> before = bench.core.overlay().snapshot().store();

    paper.number = 0;
    bench = new CoreBench(HealthConfig.DEFAULT, 2_000, paper.kept, paper);

    assertEquals(before, bench.core.overlay().snapshot().store());
    put("unit", "next");
    keep();
    assertEquals(value("next"), shown("unit"));
  }

  @Test
  void anImageContainsPendingWrites() {
    Result waiting = put("unit", "v");
    bench.input((core, now) -> core.storage().handleCheckpointDue());
    StateJournal.Image image = (StateJournal.Image) paper.waiting.get(1);

    assertEquals(1, image.store().size());
    assertFalse(waiting.isOver());
  }

  /** An image does not contain them, so the next image would delete the only copy on the disk. */
  @Test
  void supersededWritesAreStoredAgainAfterAFailure() {
    Durability durability = new Durability(paper, () -> StateJournal.Image.EMPTY, false);
    StateJournal.Superseded first = new StateJournal.Superseded(CausalStore.empty());
    StateJournal.Superseded second = new StateJournal.Superseded(CausalStore.empty());
    durability.storeAside(first);
    paper.waiting.clear();
    durability.handleFailed(bench.now(), "no space left");
    durability.storeAside(second);
    assertEquals(List.of(), paper.waiting);

    bench.advance(Duration.ofSeconds(1));
    durability.advance(bench.now());

    assertEquals(List.of(StateJournal.Image.EMPTY, first, second), paper.waiting);
    durability.handleStored(bench.now(), paper.number);
    paper.waiting.clear();
    durability.handleFailed(bench.now(), "no space left");
    bench.advance(Duration.ofSeconds(2));
    durability.advance(bench.now());
    assertEquals(List.of(StateJournal.Image.EMPTY), paper.waiting, "stored once");
  }
}

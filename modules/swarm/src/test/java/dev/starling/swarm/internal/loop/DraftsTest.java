package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Rights;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.core.problem.Problems;
import dev.starling.swarm.SharedCounter;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.state.SharedData;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What readers see of writes while the disk has not answered. */
class DraftsTest {
  private final DefaultEventExecutor executor = new DefaultEventExecutor();
  private final CoreLoop loop = LoneCore.on(executor, Rights.ALL, new SilentDisk(), event -> {});
  private final PendingCalls calls =
      new PendingCalls(() -> new SwarmException("closed"), Runnable::run);
  private final SharedData data =
      new SharedData(
          loop,
          new EventHub(Runnable::run, 1),
          calls,
          new Locks("a@host", loop, CoreLoop::now, calls, Locks.Waiting.REAL));
  private final SharedMap<String, String> map = data.map("m", String.class, String.class);
  private final SharedCounter counter = data.counter("c");

  private static final class SilentDisk implements StateJournal {
    @Override
    public void add(long number, Entry entry) {}

    @Override
    public void replace(long number, Image image) {}
  }

  @AfterEach
  void end() {
    var unused = executor.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private void store() {
    loop.input((core, now) -> core.storage().handleStored(now, Long.MAX_VALUE));
  }

  private static void await(CompletionStage<?> stage) throws Exception {
    stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  private static Throwable failure(CompletionStage<?> stage) {
    return assertThrows(ExecutionException.class, () -> await(stage)).getCause();
  }

  @Test
  void aReaderSeesNoAmountTwiceWhileManyWritesAreStoredAtOnce() throws Exception {
    for (int total = 2_000; total <= 40_000; total += 2_000) {
      CompletableFuture<Void> last = new CompletableFuture<>();
      for (int i = 0; i < 2_000; i++) {
        last = counter.add(1).toCompletableFuture();
      }
      store();
      long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
      while (!last.isDone() && System.nanoTime() - endNanos < 0) {
        assertEquals(total, counter.value());
      }
      await(last);
    }
  }

  @Test
  void theStoredValuesReturnIfTheDiskFails() {
    map.put("kept", "1");
    map.put("removed", "1");
    counter.add(1);
    store();
    map.put("kept", "2");
    map.remove("removed");
    counter.add(10);
    CompletionStage<Void> last = map.withAck(Ack.ONE).put("new", "2");
    assertEquals(Map.of("kept", "2", "new", "2"), map.entries());
    assertEquals(11, counter.value());

    loop.input((core, now) -> core.storage().handleFailed(now, "the disk is full"));

    assertInstanceOf(OverlayException.class, failure(last));
    assertEquals(Map.of("kept", "1", "removed", "1"), map.entries());
    assertEquals(1, counter.value());
  }

  @Test
  void aRefusalUncoversTheWriteBeforeIt() {
    CompletionStage<Void> first = map.put("k", "waits for the disk");

    failure(map.put("k", "x".repeat(70_000)));

    assertFalse(first.toCompletableFuture().isDone());
    assertEquals(Map.of("k", "waits for the disk"), map.entries());
    assertEquals(1, loop.shared().faults().failedWrites());
  }

  @Test
  void writesThatAreNotStoredWhenTheNodeEndsDisappear() {
    map.put("k", "v");
    counter.add(1);

    calls.end();

    assertEquals(0, map.size());
    assertEquals(0, counter.value());
  }

  @Test
  void aCounterShowsEachAmountOnceWhileItsWritesAreStored() throws Exception {
    CompletableFuture<Void> last = new CompletableFuture<>();
    for (int i = 1; i <= 5_000; i++) {
      last = counter.add(1).toCompletableFuture();
      if (i % 7 == 0) {
        store();
      }
      assertEquals(i, counter.value());
    }
    store();
    await(last);
    assertEquals(5_000, counter.value());
  }

  @Test
  void onlyFailuresThatNobodyReadsInTimeAreProblems() {
    DataFaults faults = new DataFaults();
    Problems problems = new Problems();
    List<WriteFuture<Void>> read = List.of(failed(faults), failed(faults), failed(faults));
    faults.advance(problems, new Now(0, 0));
    var unused = read.get(0).toCompletableFuture();
    unused = read.get(1).thenRun(() -> {}).exceptionally(why -> null);
    unused = read.get(2).whenCompleteAsync((done, why) -> {}, Runnable::run);
    faults.advance(problems, new Now(1_000_000_000, 0));
    assertEquals(List.of(), problems.all());

    for (int i = 0; i < 2 * DataFaults.MAX_WATCHED; i++) {
      unused = failed(faults);
    }
    faults.advance(problems, new Now(2_000_000_000, 0));
    faults.advance(problems, new Now(3_000_000_000L, 0));

    assertTrue(problems.all().get(0).text().startsWith("a write to map m failed: full"));
    assertEquals(3 + 2 * DataFaults.MAX_WATCHED, faults.failedWrites());
  }

  private static WriteFuture<Void> failed(DataFaults faults) {
    WriteFuture<Void> outcome = new WriteFuture<>(Runnable::run);
    faults.writeFailed(outcome, "map m", new SwarmException("full"));
    return outcome;
  }
}

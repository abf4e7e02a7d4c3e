package dev.starling.swarm.internal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SwarmEvent.OverlayChanged;
import dev.starling.core.api.Value;
import dev.starling.core.port.StateJournal;
import dev.starling.core.value.OverlayLimits;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.loop.CoreLoop;
import dev.starling.swarm.internal.loop.LoneCore;
import dev.starling.swarm.internal.loop.PendingCalls;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Writes that wait while the event loop is busy, and are then applied in groups. */
class OverlayWritesTest {
  private final DefaultEventExecutor executor = new DefaultEventExecutor();
  private final CompletableFuture<Void> busy = new CompletableFuture<>();
  private final PendingCalls calls =
      new PendingCalls(() -> new SwarmException("closed"), Runnable::run);
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final Journal journal = new Journal();
  private CoreLoop loop;

  /** Remembers the number of changes in each entry, and never answers by itself. */
  private static final class Journal implements StateJournal {
    final List<Integer> sizes = new CopyOnWriteArrayList<>();

    @Override
    public void add(long number, Entry entry) {
      if (entry instanceof Changes changes) {
        sizes.add(changes.deltas().stream().mapToInt(delta -> delta.entries().size()).sum());
      }
    }

    @Override
    public void replace(long number, Image image) {}
  }

  @AfterEach
  void end() {
    busy.complete(null);
    executor.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  /** Returns an overlay whose event loop does nothing until {@link #resume}. */
  private Overlay busyOverlay(Rights rights, @Nullable StateJournal storage) {
    loop =
        LoneCore.on(
            executor,
            rights,
            storage,
            event -> {
              if (event instanceof OverlayChanged change) {
                events.add(
                    change.id()
                        + "="
                        + (change.after() == null ? "none" : change.after().text("text")));
              }
            });
    executor.execute(busy::join);
    return new OverlayView(
        loop,
        new EventHub(Runnable::run, 1),
        calls,
        new Locks("a@host", loop, CoreLoop::now, calls, Locks.Waiting.REAL));
  }

  /** Returns when the loop has handled all waiting inputs. */
  private void resume() throws Exception {
    busy.complete(null);
    await(loop.when(core -> true));
  }

  private static CompletableFuture<Void> write(Overlay overlay, String id, String text) {
    return overlay
        .updateEntity(id, Value.map(Map.of("text", Value.of(text))))
        .toCompletableFuture();
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(10, TimeUnit.SECONDS);
  }

  private static OverlayException.Reason refusal(CompletionStage<?> write) {
    Throwable cause = assertThrows(ExecutionException.class, () -> await(write)).getCause();
    return assertInstanceOf(OverlayException.class, cause).reason();
  }

  private void assertNothingIsPending() throws InterruptedException {
    assertTrue(loop.backlog().awaitEmpty(TimeUnit.SECONDS.toNanos(10)));
    assertEquals(List.of(), calls.pending());
  }

  @Test
  void aGroupIsOneEntryOfTheJournalAndCompletesWhenThatIsStored() throws Exception {
    Overlay overlay = busyOverlay(Rights.ALL, journal);
    int count = OverlayWrites.MAX_GROUP + 3;
    List<CompletableFuture<Void>> writes =
        IntStream.range(0, count).mapToObj(i -> write(overlay, "id" + i, "x")).toList();

    resume();
    assertEquals(List.of(OverlayWrites.MAX_GROUP, 3), journal.sizes);
    assertFalse(writes.stream().anyMatch(CompletableFuture::isDone));
    assertEquals(0, overlay.snapshot().store().size());
    assertEquals(count, overlay.snapshot().size());

    loop.input((core, now) -> core.storage().handleStored(now, Long.MAX_VALUE));
    for (CompletableFuture<Void> write : writes) {
      await(write);
    }
    assertEquals(count, overlay.snapshot().size());
    assertNothingIsPending();
  }

  @Test
  void allWritesOfAGroupFailIfTheDiskFails() throws Exception {
    Overlay overlay = busyOverlay(Rights.ALL, journal);
    CompletableFuture<Void> first = write(overlay, "a", "1");
    CompletableFuture<Void> second = write(overlay, "b", "1");

    loop.input((core, now) -> core.storage().handleFailed(now, "the disk is full"));
    resume();

    assertEquals(OverlayException.Reason.NOT_KEPT, refusal(first));
    assertEquals(OverlayException.Reason.NOT_KEPT, refusal(second));
    assertEquals(0, overlay.snapshot().size());
    assertNothingIsPending();
  }

  @Test
  void listenersReceiveEveryChangeInTheOrderOfTheCalls() throws Exception {
    Overlay overlay = busyOverlay(Rights.ALL, null);
    var unused = write(overlay, "b", "1");
    unused = write(overlay, "a", "1");
    unused = write(overlay, "b", "2");
    unused = write(overlay, "c", "1");
    CompletionStage<Boolean> removed = overlay.removeEntity("a");
    unused = write(overlay, "a", "2");

    resume();

    assertTrue(await(removed));
    for (String expected : List.of("b=1", "a=1", "b=2", "c=1", "a=none", "a=2")) {
      assertEquals(expected, events.poll(10, TimeUnit.SECONDS));
    }
  }

  @Test
  void aRefusedWriteDoesNotAffectTheOthersInItsGroup() throws Exception {
    Overlay overlay = busyOverlay(Rights.ALL, null);
    CompletableFuture<Void> first = write(overlay, "first", "1");
    CompletableFuture<Void> noId = write(overlay, "", "1");
    CompletableFuture<Void> large =
        write(overlay, "large", "x".repeat(OverlayLimits.DEFAULT.maxValueBytes()));
    CompletableFuture<Void> last = write(overlay, "last", "1");

    resume();

    await(first);
    await(last);
    assertEquals(OverlayException.Reason.BAD_ID, refusal(noId));
    assertEquals(OverlayException.Reason.TOO_LARGE, refusal(large));
    assertEquals(Set.of("first", "last"), overlay.snapshot().entities().keySet());
    assertNothingIsPending();
  }

  @Test
  void aCanceledWriteIsLeftOutOfItsGroup() throws Exception {
    Overlay overlay = busyOverlay(Rights.ALL, null);
    CompletableFuture<Void> kept = write(overlay, "kept", "1");
    assertTrue(write(overlay, "canceled", "1").cancel(false));

    resume();

    await(kept);
    assertEquals(Set.of("kept"), overlay.snapshot().entities().keySet());
    assertNothingIsPending();
  }

  @Test
  void aGroupNeedsTheRightToWrite() throws Exception {
    Overlay overlay = busyOverlay(Rights.NONE, null);
    CompletableFuture<Void> first = write(overlay, "a", "1");
    CompletableFuture<Void> second = write(overlay, "b", "1");

    resume();

    assertEquals(OverlayException.Reason.NOT_ALLOWED, refusal(first));
    assertEquals(OverlayException.Reason.NOT_ALLOWED, refusal(second));
    assertEquals(0, overlay.snapshot().size());
  }

  @Test
  void writesThatFailedBecauseTheNodeEndedAreNotApplied() throws Exception {
    Overlay overlay = busyOverlay(Rights.ALL, null);
    List<CompletableFuture<Void>> writes =
        List.of(write(overlay, "a", "1"), write(overlay, "b", "1"));

    calls.end();
    resume();

    assertTrue(writes.stream().allMatch(CompletableFuture::isCompletedExceptionally));
    assertEquals(0, overlay.snapshot().size());
    assertNothingIsPending();
  }

  @Test
  void nullIsRefusedByTheCallItself() {
    Overlay overlay = busyOverlay(Rights.ALL, null);

    assertThrows(NullPointerException.class, () -> write(overlay, null, "1"));
    assertThrows(NullPointerException.class, () -> overlay.updateEntity("a", null));
    assertEquals(List.of(), calls.pending());
  }
}

package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.EventSink;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CoreLoopTest {
  private final DefaultEventExecutor executor = new DefaultEventExecutor();

  @AfterEach
  void end() {
    executor.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private CoreLoop loop(EventSink listeners) {
    return LoneCore.on(executor, Rights.ALL, null, listeners);
  }

  @Test
  @Tag("slow")
  void continuesAfterAStepThrows() throws Exception {
    CoreLoop loop =
        loop(event -> {
          throw new AssertionError("on purpose");
        });
    CountDownLatch beats = new CountDownLatch(2);
    loop.start(() -> {
      beats.countDown();
      throw new NoClassDefFoundError("on purpose");
    });
    loop.input((core, now) -> {
      throw new StackOverflowError("on purpose");
    });
    CountDownLatch after = new CountDownLatch(1);
    loop.input((core, now) -> loop.afterInput(after::countDown));

    assertTrue(after.await(10, TimeUnit.SECONDS));
    assertTrue(beats.await(10, TimeUnit.SECONDS), "the periodic task must run again");
    assertTrue(loop.health().failures() >= 2);
    assertEquals("event loop", loop.problems().get(0).subject());
  }

  @Test
  void eventsOfABusyLoopFollowTheSnapshotsThatShowThem() throws Exception {
    AtomicReference<CoreLoop> running = new AtomicReference<>();
    BlockingQueue<Boolean> shown = new LinkedBlockingQueue<>();
    CoreLoop loop =
        loop(event -> {
          if (event instanceof SwarmEvent.NodeUp up) {
            shown.add(
                running.get().nodes().stream().anyMatch(node -> node.node().equals(up.node())));
          }
        });
    running.set(loop);

    // Far more turns than the rate of snapshots allows.
    for (int i = 0; i < 200; i++) {
      ConnectedPeer peer = new ConnectedPeer("n" + i + "@h", 1, true, true, 0);
      loop.input(
          (core, now) -> core.monitor().handleConnected(now, peer, PeerKind.BEAM, now.nanos()));
      loop.when(core -> true).get(10, TimeUnit.SECONDS);
    }

    for (int i = 0; i < 200; i++) {
      assertEquals(true, shown.poll(10, TimeUnit.SECONDS));
    }
  }

  @Test
  void otherWorkRunsBetweenTheEventsOfALargeState() throws Exception {
    int keys = 1_000;
    CoreLoop other = loop(event -> {});
    CompletableFuture<CausalStore<OverlayKey, Value.Dictionary>> written =
        new CompletableFuture<>();
    other.input((core, now) -> {
      core.overlay().handleRenamed(Replica.of("b@h", 1));
      for (int i = 0; i < keys; i++) {
        core.overlay().put(now, OverlayKind.ENTITY, "e" + i, Value.map(Map.of()));
      }
      written.complete(core.overlay().staged());
    });
    CausalStore<OverlayKey, Value.Dictionary> state = written.get(10, TimeUnit.SECONDS);
    List<Integer> groups = new ArrayList<>(List.of(0));
    CountDownLatch all = new CountDownLatch(keys);
    CoreLoop loop =
        loop(event -> {
          if (event instanceof SwarmEvent.OverlayChanged) {
            int last = groups.size() - 1;
            if (groups.set(last, groups.get(last) + 1) == 0) {
              executor.execute(() -> groups.add(0));
            }
            all.countDown();
          }
        });

    loop.input((core, now) -> core.overlay().merge(now, state, WriteCallback.IGNORED));

    assertTrue(all.await(10, TimeUnit.SECONDS));
    assertEquals(256, executor.submit(() -> Collections.max(groups)).get());
  }

  @Test
  void noInputRunsBetweenAConditionAndItsStep() throws Exception {
    CoreLoop loop = loop(event -> {});
    AtomicLong inputs = new AtomicLong();
    CompletableFuture<Long> before = new CompletableFuture<>();
    CountDownLatch checked = new CountDownLatch(1);
    CompletableFuture<Void> queued = new CompletableFuture<>();
    loop.when(
        core -> {
          checked.countDown();
          queued.join();
          return true;
        },
        (core, now) -> before.complete(inputs.get()));

    assertTrue(checked.await(10, TimeUnit.SECONDS));
    loop.input((core, now) -> inputs.incrementAndGet());
    queued.complete(null);

    assertEquals(0, before.get(10, TimeUnit.SECONDS));
  }

  @Test
  void dueTimersRunBeforeTheInputsOfTheNextTurn() throws Exception {
    CoreLoop loop = loop(event -> {});
    CompletableFuture<Long> dials = new CompletableFuture<>();
    loop.input((core, now) -> {
      core.connector().handleRequested(now, "b@h");
      // The inner task is queued behind the end of this turn.
      executor.execute(
          () -> executor.execute(() -> dials.complete(core.connector().startedDials())));
    });

    assertEquals(1, dials.get(10, TimeUnit.SECONDS));
  }

  @Test
  void detectsAStalledLoop() {
    AtomicLong nanos = new AtomicLong();
    LoopHealth health = new LoopHealth(nanos::get);
    nanos.addAndGet(1_900_000_000);
    assertEquals(Duration.ZERO, health.stalledFor());
    nanos.addAndGet(4_100_000_000L);
    assertEquals(Duration.ofSeconds(6), health.stalledFor());
    health.recordProgress();
    assertEquals(Duration.ZERO, health.stalledFor());
  }

  /** A transport without connections. */
}

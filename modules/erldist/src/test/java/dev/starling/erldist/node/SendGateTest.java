package dev.starling.erldist.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.connection.Await;
import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests sending from other threads, with an event loop on its own thread. */
class SendGateTest {
  private static final String BEAM = "beam@127.0.0.1";
  private static final int LIMIT = 2 * SendGate.BATCH_SIZE;
  private static final int MORE = 10;

  private final DefaultEventExecutor loop = new DefaultEventExecutor();
  private final FakeConnection connection = new FakeConnection(BEAM, FakeConnection.OTP_25, false);
  private final AnomalyCounters anomalies =
      new AnomalyCounters(new RecordingLogger(), System::nanoTime);
  private final Atom us = Atom.of(Fixture.US);
  private final NodeCore core =
      new NodeCore(
          new NodeContext(us, loop, NodeLimits.DEFAULTS, new IdentifierSource(us, 7), anomalies),
          7,
          new RecordingLogger());
  private final Pid pid = core.clientPid();

  @BeforeEach
  void connect() throws Exception {
    onLoop(() -> core.connected(connection));
  }

  @AfterEach
  void stop() throws Exception {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).get();
  }

  private void onLoop(Runnable task) throws Exception {
    loop.submit(task).get();
  }

  private <T> T onLoopGet(Callable<T> task) throws Exception {
    return loop.submit(task).get();
  }

  private CompletableFuture<Integer> senderOf(int count, AtomicInteger sent) {
    return CompletableFuture.supplyAsync(() -> {
      int refused = 0;
      for (int i = 0; i < count; i++) {
        if (core.send(pid, "store", BEAM, IntegerTerm.of(i))) {
          sent.incrementAndGet();
        } else {
          refused++;
        }
      }
      return refused;
    });
  }

  /**
   * Makes the connection busy, and starts a sender that blocks with {@link #MORE} messages left.
   */
  private CompletableFuture<Integer> blockedSender() throws Exception {
    // The loop waits here until the first batch is full, so that the limit is exact.
    AtomicInteger sent = new AtomicInteger();
    CompletableFuture<Integer> sender =
        onLoopGet(() -> {
          connection.writable = false;
          CompletableFuture<Integer> started = senderOf(LIMIT + MORE, sent);
          Await.until("the first batch is full", () -> sent.get() >= SendGate.BATCH_SIZE);
          return started;
        });
    Await.until("both batches are full", () -> sent.get() >= LIMIT);
    onLoop(() -> {});
    assertEquals(LIMIT, sent.get());
    assertFalse(sender.isDone());
    return sender;
  }

  private void assertSentInOrder(int count) throws Exception {
    List<FakeConnection.Frame> frames = new ArrayList<>();
    Await.until(
        "all messages are sent",
        () -> {
          frames.addAll(onLoopGet(connection::taken));
          return frames.size() >= count;
        });
    assertEquals(count, frames.size());
    for (int i = 0; i < count; i++) {
      assertEquals(IntegerTerm.of(i), frames.get(i).payload());
    }
  }

  @Test
  void messagesOfOneThreadStayInOrder() throws Exception {
    assertEquals(0, senderOf(5_000, new AtomicInteger()).get());
    assertSentInOrder(5_000);
  }

  @Test
  void busyConnectionBlocksSendersAndLosesNoMessage() throws Exception {
    CompletableFuture<Integer> sender = blockedSender();
    onLoop(() -> assertEquals(List.of(), connection.taken()));

    onLoop(() -> {
      connection.writable = true;
      core.writable(connection);
    });
    assertEquals(0, sender.get(10, TimeUnit.SECONDS));
    assertSentInOrder(LIMIT + MORE);
  }

  @Test
  void closingReleasesBlockedSenders() throws Exception {
    CompletableFuture<Integer> sender = blockedSender();

    onLoop(() -> core.closed(connection, CloseReason.RESET));
    assertEquals(MORE, sender.get(10, TimeUnit.SECONDS));
  }

  @Test
  void interruptedSenderReturnsFalse() throws Exception {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    Thread sender =
        new Thread(() -> {
          Thread.currentThread().interrupt();
          boolean sent = core.send(pid, "store", BEAM, Atom.OK);
          result.complete(!sent && Thread.currentThread().isInterrupted());
        });
    sender.start();
    assertTrue(result.get(10, TimeUnit.SECONDS));
  }

  /** Sixteen messages of 4 MiB and a few bytes exceed the limit. */
  @Test
  void largeMessagesBlockOnlyTheirSender() throws Exception {
    BinaryTerm fourMebibytes = BinaryTerm.wrap(new byte[4 << 20]);
    AtomicInteger sent = new AtomicInteger();
    CompletableFuture<Void> sender =
        CompletableFuture.runAsync(() -> {
          for (int i = 0; i < 20; i++) {
            assertTrue(core.send(pid, "store", BEAM, fourMebibytes));
            sent.incrementAndGet();
          }
        });
    Await.until("exactly fifteen messages are queued", () -> sent.get() == 15);
    assertTrue(core.send(pid, "store", BEAM, Atom.OK));
    onLoop(() -> {});
    assertEquals(16, connection.taken().size());
    assertFalse(sender.isDone());

    Await.until(
        "all messages are sent as earlier ones leave the queue",
        () -> {
          onLoop(() -> {
            List.copyOf(connection.largeMessageCallbacks).forEach(Runnable::run);
            connection.largeMessageCallbacks.clear();
          });
          return sender.isDone();
        });
    assertEquals(20, sent.get());
  }

  @Test
  void messageAboveTheLimitIsSentAlone() throws Exception {
    BinaryTerm enormous = BinaryTerm.wrap(new byte[SendGate.DEFAULT_LARGE_BYTES + 1]);
    assertTrue(core.send(pid, "store", BEAM, enormous));
    CompletableFuture<Boolean> second =
        CompletableFuture.supplyAsync(() -> core.send(pid, "store", BEAM, enormous));
    Await.until(
        "the first message is queued",
        () -> onLoopGet(() -> connection.largeMessageCallbacks.size()) == 1);
    assertFalse(second.isDone());
    onLoop(connection.largeMessageCallbacks.get(0)::run);
    assertTrue(second.get(10, TimeUnit.SECONDS));
  }

  @Test
  void tooDeepLargeMessageIsDroppedAndCounted() throws Exception {
    Term deep = BinaryTerm.wrap(new byte[100_000]);
    for (int i = 0; i < 300; i++) {
      deep = ListTerm.of(deep, deep);
    }
    assertTrue(core.send(pid, "store", BEAM, deep));
    Await.until("counted", () -> NodeStats.of(anomalies).undeliverableMessages() == 1);
  }

  @Test
  void tooLargeMessageIsDroppedAndCounted() throws Exception {
    onLoop(() -> connection.refused = "enormous");
    assertTrue(core.send(pid, "store", BEAM, Atom.of("enormous")));
    assertTrue(core.send(pid, "store", BEAM, Atom.OK));
    onLoop(() -> {});
    assertEquals(1, connection.taken().size());
    assertEquals(1, NodeStats.of(anomalies).undeliverableMessages());
  }

  /**
   * Other threads may know its pid, and send a message to it, before the event loop has added it.
   */
  @Test
  void startedProcessIsFoundImmediately() throws Exception {
    CompletableFuture<LocalProcess> started = new CompletableFuture<>();
    CompletableFuture<Term> received = new CompletableFuture<>();
    CompletableFuture<Void> looked =
        CompletableFuture.runAsync(
            () -> {
              LocalProcess process = started.join();
              core.received(
                  connection, TupleTerm.of(IntegerTerm.of(2), Atom.EMPTY, process.pid()), Atom.OK);
            },
            loop);
    started.complete(core.spawn((self, message) -> received.complete(message)));
    looked.get(10, TimeUnit.SECONDS);
    assertEquals(Atom.OK, received.getNow(Atom.NIL));
  }

  /** The table of processes caches the last receiver. */
  @Test
  void messageToAReceiverThatHasJustEndedIsCounted() throws Exception {
    AtomicInteger received = new AtomicInteger();
    LocalProcess process = core.spawn((self, message) -> received.incrementAndGet());
    TupleTerm control = TupleTerm.of(IntegerTerm.of(2), Atom.EMPTY, process.pid());
    onLoop(() -> {
      core.received(connection, control, Atom.OK);
      process.exit(Atom.OK);
      core.received(connection, control, Atom.OK);
    });
    assertEquals(1, received.get());
    assertEquals(1, NodeStats.of(anomalies).undeliverableMessages());
  }

  @Test
  void sendReturnsFalseAfterTheEventLoopHasStopped() throws Exception {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).get();
    assertFalse(core.send(pid, "store", BEAM, Atom.OK));
  }

  @Test
  void localMessagesBlockSendersInsteadOfBeingDropped() throws Exception {
    AtomicInteger received = new AtomicInteger();
    LocalProcess counter = core.spawn((self, message) -> received.incrementAndGet());
    CompletableFuture<Void> sender =
        CompletableFuture.runAsync(() -> {
          for (int i = 0; i < 20_000; i++) {
            assertTrue(core.send(pid, counter.pid(), Atom.OK));
          }
        });
    sender.get(10, TimeUnit.SECONDS);
    Await.until("all messages have arrived", () -> received.get() == 20_000);
  }
}

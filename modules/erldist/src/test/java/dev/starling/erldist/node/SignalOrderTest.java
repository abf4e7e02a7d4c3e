package dev.starling.erldist.node;

import static dev.starling.erldist.node.Fixture.BOB;
import static dev.starling.erldist.node.Fixture.REF;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that signals between two processes arrive in the order in which any thread sends them. */
class SignalOrderTest {
  private static final int ROUNDS = 200;
  private static final Atom BOOM = Atom.of("boom");

  private final DefaultEventExecutor loop = new DefaultEventExecutor();
  private final FakeConnection connection =
      new FakeConnection("beam@127.0.0.1", FakeConnection.OTP_25, false);
  private final Atom us = Atom.of(Fixture.US);
  private final NodeCore core =
      new NodeCore(
          new NodeContext(
              us,
              loop,
              NodeLimits.DEFAULTS,
              new IdentifierSource(us, 7),
              new AnomalyCounters(new RecordingLogger(), System::nanoTime)),
          7,
          new RecordingLogger());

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

  /** A kind of signal, and the operation that announces it to the other node. */
  private enum Kind {
    SEND(Operation.SEND_SENDER),
    LINK(Operation.LINK),
    UNLINK(Operation.UNLINK_ID),
    MONITOR(Operation.MONITOR_P),
    DEMONITOR(Operation.DEMONITOR_P),
    END(Operation.PAYLOAD_MONITOR_P_EXIT);

    final int operation;

    Kind(int operation) {
      this.operation = operation;
    }

    void send(LocalProcess process, Reference monitor) {
      switch (this) {
        case SEND -> process.send(BOB, BOOM);
        case LINK -> process.link(BOB);
        case UNLINK -> process.unlink(BOB);
        case MONITOR -> process.monitor(BOB);
        case DEMONITOR -> process.demonitor(monitor);
        case END -> process.exit(BOOM);
      }
    }
  }

  static Stream<Arguments> pairs() {
    return Stream.of(Kind.values())
        .filter(first -> first != Kind.END)
        .flatMap(first ->
            Stream.of(Kind.values())
                .filter(second -> second != first)
                .map(second -> Arguments.of(first, second)));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  @Tag("slow")
  void anyTwoSignalsOfAnotherThreadStayInOrder(Kind first, Kind second) throws Exception {
    for (int i = 0; i < ROUNDS; i++) {
      LocalProcess process = core.spawn((self, message) -> {});
      Reference monitor = process.monitor(BOB);
      if (first == Kind.UNLINK || (second == Kind.UNLINK && first != Kind.LINK)) {
        process.link(BOB);
      }
      onLoop(() ->
          core.monitors()
              .watch(
                  core.peers().all().stream()
                      .filter(peer -> peer.connection() == connection)
                      .findFirst()
                      .orElseThrow(),
                  BOB,
                  process.pid(),
                  REF));
      onLoop(connection::taken);

      // Messages of others wake the event loop at any time.
      core.send(core.clientPid(), "noise", "beam@127.0.0.1", BOOM);
      first.send(process, monitor);
      second.send(process, monitor);
      onLoop(() -> {});
      onLoop(() -> {});
      List<Integer> operations = new ArrayList<>();
      onLoop(() -> connection.taken().forEach(frame -> operations.add(operation(frame))));
      operations.retainAll(List.of(first.operation, second.operation));
      assertEquals(List.of(first.operation, second.operation), operations.subList(0, 2));
    }
  }

  private static int operation(FakeConnection.Frame frame) {
    return (int) ((IntegerTerm) frame.control().get(0)).small();
  }

  /** The thread waits for the connection; the event loop does not. */
  @Test
  void aSignalOfTheEventLoopWaitsForEarlierOnesOfItsSenderOnly() throws Exception {
    onLoop(() -> connection.writable = false);
    LocalProcess process = core.spawn((self, message) -> {});
    LocalProcess other = core.spawn((self, message) -> {});
    process.send(BOB, IntegerTerm.of(1));
    onLoop(() -> {
      process.send(BOB, IntegerTerm.of(2));
      other.send(BOB, IntegerTerm.of(3));
    });
    assertEquals(List.of(3L), sentNumbers());
    onLoop(() -> {
      connection.writable = true;
      core.writable(connection);
    });
    assertEquals(List.of(1L, 2L), sentNumbers());
  }

  @Test
  void theEventLoopNeverQueuesWithoutLimit() throws Exception {
    onLoop(() -> connection.writable = false);
    LocalProcess process = core.spawn((self, message) -> {});
    process.send(BOB, IntegerTerm.of(0));
    onLoop(() -> {
      for (int i = 1; i <= SendGate.BATCH_SIZE + 1; i++) {
        process.send(BOB, IntegerTerm.of(i));
      }
    });
    List<Long> sent = sentNumbers();
    assertEquals(SendGate.BATCH_SIZE + 2, sent.size());
    assertEquals(sent.stream().sorted().toList(), sent);
  }

  private List<Long> sentNumbers() throws Exception {
    List<Long> numbers = new ArrayList<>();
    onLoop(() ->
        connection.taken().forEach(frame -> numbers.add(((IntegerTerm) frame.payload()).small())));
    return numbers;
  }

  @Test
  void monitorsAndLinksOfLocalProcessesTakeEffectBeforeTheCallReturns() throws Exception {
    BlockingQueue<Term> reasons = new LinkedBlockingQueue<>();
    LocalProcess watcher =
        core.spawn(
            new ProcessHandler() {
              @Override
              public void message(LocalProcess self, Term message) {}

              @Override
              public void down(LocalProcess self, Reference monitor, Term object, Term reason) {
                reasons.add(TupleTerm.of(Atom.of("down"), reason));
              }

              @Override
              public void exitSignal(LocalProcess self, Pid from, Term reason) {
                reasons.add(TupleTerm.of(Atom.of("exit"), reason));
              }
            });
    Runnable round =
        () -> {
          LocalProcess process = core.spawn((self, message) -> {});
          watcher.monitor(process.pid());
          watcher.link(process.pid());
          process.exit(BOOM);
        };
    for (int i = 0; i < ROUNDS; i++) {
      if (i % 2 == 0) {
        onLoop(round);
      } else {
        round.run();
      }
      assertEquals(TupleTerm.of(Atom.of("down"), BOOM), reasons.poll(10, TimeUnit.SECONDS));
      assertEquals(TupleTerm.of(Atom.of("exit"), BOOM), reasons.poll(10, TimeUnit.SECONDS));
    }
  }
}

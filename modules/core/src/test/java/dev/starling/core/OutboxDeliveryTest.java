package dev.starling.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.core.message.Feature;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.message.StoredMessage.Verdict;
import dev.starling.core.outbox.Handlers;
import dev.starling.core.outbox.LetterId;
import dev.starling.core.outbox.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The outboxes of two cores. The test is their network, their disks and the receiver's handler. */
class OutboxDeliveryTest {
  /** What each core calls the other. */
  private static final String PEER = "peer@127.0.0.1";

  private final Side base = new Side();
  private final Side truck = new Side();

  private static final class Side implements Handlers {
    final MemoryStore store = new MemoryStore();
    final List<MessageReceived> offered = new ArrayList<>();
    final Set<Long> withdrawn = new HashSet<>();
    CoreBench bench = new CoreBench();
    long creation;
    boolean losesOutput;

    void start() {
      creation++;
      offered.clear();
      losesOutput = false;
      bench = new CoreBench(creation);
      bench.core.outbox().start(bench.now(), store, store.reopen(), this);
    }

    void meet(Side other) {
      bench.connect(PEER, other.creation);
      bench.receive(
          PEER,
          new SessionMessage.Hello(
              other.creation * 1_000,
              OptionalLong.empty(),
              "test",
              Feature.wireNames(),
              "",
              null,
              null));
    }

    void step(Side other) {
      bench.input((core, now) -> store.finish());
      bench.advance(Duration.ofMillis(100));
      List<CoreBench.Sent> output = List.copyOf(bench.sent);
      bench.sent.clear();
      for (CoreBench.Sent sent : output) {
        if (sent.message() instanceof SessionMessage.Ping ping) {
          bench.receive(PEER, new SessionMessage.Pong(ping.sequence()));
        } else if (sent.message() instanceof StoredMessage && !losesOutput) {
          other.bench.receive(PEER, sent.message());
        }
      }
    }

    @Override
    public void offer(MessageReceived message, long deadlineNanos) {
      offered.add(message);
    }

    @Override
    public void withdraw(long number) {
      withdrawn.add(number);
    }
  }

  OutboxDeliveryTest() {
    base.start();
    truck.start();
  }

  private void connect() {
    base.meet(truck);
    truck.meet(base);
    pass(3);
  }

  private void restart(Side side) {
    base.bench.disconnected(PEER);
    truck.bench.disconnected(PEER);
    side.start();
  }

  private void pass(int seconds) {
    for (int i = 0; i < 10 * seconds; i++) {
      base.step(truck);
      truck.step(base);
    }
  }

  private LetterId send(String body) {
    LetterId id =
        base.bench
            .core
            .outbox()
            .send(
                base.bench.now(),
                PEER,
                Value.of(body),
                60_000,
                null,
                refusal -> assertNull(refusal));
    pass(1);
    return id;
  }

  private void cancel(LetterId id) {
    base.bench.input(
        (core, now) -> core.outbox().cancel(now, PEER, id, refusal -> assertNull(refusal)));
    pass(1);
  }

  private void conclude(int offer, Verdict verdict) {
    truck.bench.input(
        (core, now) -> core.outbox().handleVerdict(truck.offered.get(offer).number(), verdict));
    pass(1);
  }

  private List<String> offered() {
    return truck.offered.stream()
        .map(message -> message.body().as(String.class) + (message.redelivered() ? " again" : ""))
        .toList();
  }

  @Test
  void onlyWhatTheHandlerHasFinishedIsDelivered() {
    List<LetterId> ids = List.of(send("one"), send("canceled"), send("two"));
    cancel(ids.get(1));
    connect();
    conclude(0, Verdict.HANDLED);
    assertEquals(List.of("one", "two"), offered());
    assertEquals(
        List.of("DELIVERED", "CANCELED", "PENDING"),
        ids.stream().map(base.store::outcome).toList());
  }

  @Test
  void aLostBatchComesOnceAndInOrder() {
    connect();
    send("one");
    base.losesOutput = true;
    send("two");
    base.losesOutput = false;
    send("three");
    pass(20);
    assertEquals(List.of("one", "two", "three"), offered());
  }

  @Test
  void aLostConfirmationRunsNoHandlerTwice() {
    connect();
    LetterId id = send("go");
    truck.losesOutput = true;
    conclude(0, Verdict.HANDLED);
    assertEquals("PENDING", base.store.outcome(id));
    restart(truck);
    connect();
    assertEquals("DELIVERED", base.store.outcome(id));
    assertEquals(List.of(), offered());
  }

  @ParameterizedTest
  @CsvSource({"HANDLED, DELIVERED", "SKIPPED, CANCELED", "UNSURE, CANCELED?"})
  void aLateCancelIsInDoubtUntilTheVerdict(Verdict verdict, String outcome) {
    connect();
    LetterId id = send("go");
    cancel(id);
    assertEquals("CANCELED?", base.store.outcome(id));
    assertEquals(Set.of(truck.offered.get(0).number()), truck.withdrawn);
    conclude(0, verdict);
    assertEquals(outcome, base.store.outcome(id));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRepeatThatIsSkippedMayHaveArrivedBeforeTheRestart(boolean ofSender) {
    connect();
    LetterId id = send("go");
    truck.offered.clear();
    restart(ofSender ? base : truck);
    connect();
    assertEquals(List.of("go again"), offered());
    cancel(id);
    conclude(0, Verdict.SKIPPED);
    assertEquals("CANCELED?", base.store.outcome(id));
  }

  @Test
  void onlyAMessageThatHasLeftExpiresInDoubt() {
    connect();
    LetterId left = send("left");
    restart(truck);
    LetterId stayed = send("stayed");
    pass(55);
    assertEquals("PENDING", base.store.outcome(left));
    pass(10);
    connect();
    assertEquals("EXPIRED?", base.store.outcome(left));
    assertEquals("EXPIRED", base.store.outcome(stayed));
    assertEquals(List.of(), offered());
  }
}

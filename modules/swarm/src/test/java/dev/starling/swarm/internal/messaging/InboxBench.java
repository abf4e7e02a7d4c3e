package dev.starling.swarm.internal.messaging;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Problem;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.core.outbox.Handlers;
import dev.starling.core.port.Now;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.loop.LoneCore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongConsumer;

/** A {@link MessageInbox} in virtual time. Its messages come from one sender, and count from 1. */
final class InboxBench implements MessageInbox.Outcomes {
  static final String SELF = "truck";
  static final Duration DEADLINE = Duration.ofMinutes(1);
  static final Duration LIFETIME = Duration.ofHours(1);

  private record Timeout(long nanos, Runnable task) {}

  final MessageInbox inbox;
  final Handlers stored;
  final List<MessageReceived> calls = new ArrayList<>();
  final List<Long> confirmed = new ArrayList<>();
  final List<Long> failed = new ArrayList<>();
  final List<Long> expired = new ArrayList<>();

  /** Those of stored messages, such as "1 HANDLED". */
  final List<String> verdicts = new ArrayList<>();

  private final SwarmCore core = LoneCore.core();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Queue<Timeout> timeouts =
      new PriorityQueue<>(Comparator.comparingLong(Timeout::nanos));
  private long nanos = Duration.ofDays(1).toNanos();
  private long numbers;

  InboxBench(boolean redeliverOnFailure) {
    this(redeliverOnFailure, InboxClient.inMemory());
  }

  InboxBench(boolean redeliverOnFailure, InboxClient client) {
    MessageInbox.Host host =
        new MessageInbox.Host(
            SELF,
            (delay, task) -> timeouts.add(new Timeout(nanos + delay.toNanos(), task)),
            new InboxProblems(input -> input.accept(core, new Now(nanos, 0))),
            redeliverOnFailure,
            client);
    inbox = new MessageInbox(tasks::add, 10_000, this, DEADLINE, () -> nanos, host);
    stored =
        inbox.takeStored(
            () -> nanos,
            Runnable::run,
            (message, verdict) -> verdicts.add(message.number() + " " + verdict));
  }

  @Override
  public void handled(List<Long> handled) {
    confirmed.addAll(handled);
  }

  @Override
  public void failed(List<Long> thrown) {
    failed.addAll(thrown);
  }

  @Override
  public void expired(List<Long> dropped) {
    expired.addAll(dropped);
  }

  /** The inbox catches what a handler throws, so assert outside of it. */
  Subscription onMessage(LongConsumer handler) {
    return inbox.subscribe(message -> {
      calls.add(message);
      handler.accept(message.number());
    });
  }

  MessageReceived next(Priority priority) {
    return new MessageReceived(
        0, ++numbers, "base", priority, false, Value.of("order"), null, null);
  }

  void receive(int count, Priority priority) {
    for (int i = 0; i < count; i++) {
      inbox.add(next(priority));
    }
  }

  long receiveStored() {
    stored.offer(next(Priority.CRITICAL), nanos + LIFETIME.toNanos());
    return numbers;
  }

  /** Lets the handlers work, and returns the numbers that they got. */
  List<Long> run() {
    int before = calls.size();
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
    return calls.stream().skip(before).map(MessageReceived::number).toList();
  }

  /** Runs the timers, but no handler. A handler calls this to be slow. */
  void pass(Duration time) {
    nanos += time.toNanos();
    while (!timeouts.isEmpty() && timeouts.element().nanos() <= nanos) {
      timeouts.remove().task().run();
    }
    core.problems().advance(new Now(nanos, 0));
    inbox.expire();
  }

  List<String> problems() {
    return core.problems().all().stream().map(Problem::code).toList();
  }
}

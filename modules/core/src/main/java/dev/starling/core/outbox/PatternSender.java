package dev.starling.core.outbox;

import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The outbox for a pattern. It lends its backlog to the {@link Sender} of one matching node at a
 * time, because a receiver keeps only one session for each sending node.
 */
final class PatternSender extends Destination {
  private static final int MAX_STALLED = 64;

  private final ReceiverChoice choice;
  private final BiFunction<Now, String, Sender> senders;
  private final Patience patience = new Patience();
  private final Failures failures = new Failures();

  /** The receivers that have stalled, the latest last. */
  private final List<String> stalled = new ArrayList<>();

  private @Nullable Sender receiver;
  private boolean choiceDue = true;
  private boolean matched;
  private long delivered;

  PatternSender(
      Now now,
      String pattern,
      long series,
      OutboxStore store,
      Dates dates,
      ReceiverChoice choice,
      BiFunction<Now, String, Sender> senders,
      Runnable wake) {
    super(now, pattern, series, store, dates, wake);
    this.choice = choice;
    this.senders = senders;
  }

  /** A node has connected or disconnected. */
  void handlePathsChanged() {
    choiceDue = true;
    wake.run();
  }

  void pump(Now now) {
    if (receiver != null && !choice.mayReceive(to, receiver.to)) {
      release(now);
    }
    if (choiceDue && !backlog.isEmpty()) {
      choiceDue = false;
      if (receiver == null || !hasPath() || isStalled() || failures.isOver()) {
        change(now);
      }
    }
    if (receiver != null) {
      receiver.wake.run();
    }
  }

  private boolean isStalled() {
    return receiver != null && patience.isOver(receiver.window.firstBytes());
  }

  /** Keeps the present receiver if there is no other, so that its session can continue. */
  private void change(Now now) {
    String next = choice.choose(now, to, receiver == null ? null : receiver.to, stalled);
    matched = next != null;
    if (next == null) {
      return;
    }
    release(now);
    receiver = senders.apply(now, next);
    receiver.borrow(now, backlog);
    delivered = receiver.window.delivered();
  }

  /** Takes the messages back from the present receiver. */
  void release(Now now) {
    if (receiver == null) {
      return;
    }
    stalled.remove(receiver.to);
    if (isStalled() || failures.isOver()) {
      stalled.add(receiver.to);
    }
    if (stalled.size() > MAX_STALLED) {
      stalled.remove(0);
    }
    patience.handleChange(isStalled());
    failures.handleChange();
    receiver.giveBack(now, backlog);
    receiver = null;
  }

  @Override
  void tick(Now now) {
    boolean progress = false;
    if (receiver != null) {
      progress = receiver.window.delivered() > delivered;
      delivered = receiver.window.delivered();
      Window.Blocker blocker = receiver.window.blocker();
      if (progress || (blocker != null && blocker.message().backlog.equals(backlog))) {
        patience.handleProgress();
      } else if (waitsForReceiver()) {
        patience.handleWaited();
      }
      if (progress) {
        failures.handleProgress();
      }
      failures.tick(now, blocker == null ? null : blocker.message(), backlog);
    }
    choiceDue = true;
    age(now, !backlog.isEmpty(), progress);
  }

  @Override
  void withdraw(Now now, Pending message) {
    if (receiver != null) {
      receiver.withdraw(now, message);
    }
  }

  /** The disk does not say which node an earlier process has chosen, so all are asked. */
  @Override
  void inquire(Now now) {
    for (String node : choice.matching(now, to)) {
      if (choice.hasPath(node)) {
        senders.apply(now, node).inquireFor(backlog);
      }
    }
  }

  @Override
  boolean hasPath() {
    return receiver == null ? matched : choice.hasPath(receiver.to);
  }

  @Override
  boolean hasFirstArrived() {
    return receiver != null && receiver.hasFirstArrived();
  }

  @Override
  boolean isReady(Now now) {
    return receiver != null && receiver.isReady(now) && !backlog.hasRestored();
  }
}

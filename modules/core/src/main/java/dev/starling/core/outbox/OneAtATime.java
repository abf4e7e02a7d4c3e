package dev.starling.core.outbox;

import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.comms.Completion;
import dev.starling.core.comms.OutboxChannel;
import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/**
 * Sends to a BEAM node, by ordinary critical messages. The next one leaves when the last is
 * confirmed, so none overtakes one that has to be repeated.
 */
final class OneAtATime implements Carrier {
  /**
   * For how long a slow link or handler is waited for. A BEAM node looks the same when it has
   * dropped the message for lack of a handler, so the waiting must end.
   */
  private static final long FIRST_PATIENCE_NANOS = 300_000_000_000L;

  private static final long MAX_PATIENCE_NANOS = 12 * FIRST_PATIENCE_NANOS;

  private record UnderWay(Pending message, long sinceNanos, OutboxChannel.Attempt attempt) {}

  private final String to;
  private final Window window;
  private final OutboxChannel channel;
  private final Runnable wake;
  private @Nullable UnderWay underWay;
  private long patienceNanos = FIRST_PATIENCE_NANOS;

  OneAtATime(String to, Window window, OutboxChannel channel, Runnable wake) {
    this.to = to;
    this.window = window;
    this.channel = channel;
    this.wake = wake;
  }

  @Override
  public boolean pump(Now now, OutboxChannel.Path path) {
    if (underWay != null) {
      if (!underWay.message().hasEnded() && now.nanos() - underWay.sinceNanos() < patienceNanos) {
        underWay.attempt().prolong(now);
      }
      return false;
    }
    Pending message = window.firstPending();
    Value body = message == null ? null : window.release(now, message);
    if (message == null || body == null) {
      window.fill(0, wake);
      return false;
    }
    Completion last = outcome -> handleOutcome(message, outcome);
    underWay =
        new UnderWay(
            message, now.nanos(), channel.sendPlain(now, to, body, message.isMarked(), last));
    return false;
  }

  private void handleOutcome(Pending message, SendOutcome outcome) {
    underWay = null;
    message.handleSessionEnded();
    if (outcome.equals(SendOutcome.DELIVERED)) {
      window.handleDelivered(message);
      message.backlog.sync(); // This receiver would not recognize a repeat.
      patienceNanos = FIRST_PATIENCE_NANOS;
    } else {
      patienceNanos = Math.min(2 * patienceNanos, MAX_PATIENCE_NANOS);
    }
    wake.run();
  }

  @Override
  public void withdraw(Now now, Pending message) {
    if (underWay != null && underWay.message().equals(message)) {
      underWay.attempt().withdraw(now);
    }
  }

  @Override
  public boolean isBusy() {
    return underWay != null;
  }
}

package dev.starling.core.outbox;

import dev.starling.core.comms.OutboxChannel;
import dev.starling.core.comms.OutboxChannel.Path;
import dev.starling.core.comms.OutboxChannel.Support;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.port.Now;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The outbox for one receiver. Follows the path to it, and chooses the carrier that it reads. */
final class Sender extends Destination {
  final Window window;
  private final OutboxChannel channel;
  private final LongSupplier random;
  private Carrier carrier;
  private @Nullable Path path;

  /** The last path that was not null, with what has become known of its support. */
  private Path known = new Path("", 0, Support.YES);

  /** Whether the receiver may still have a session with messages that were given back. */
  private boolean recalling;

  private long delivered;

  /** Whether it has had no work since before the last tick. */
  private boolean resting;

  /**
   * Starts without a path.
   *
   * @param wake has {@link #pump} called at the end of the input
   */
  Sender(
      Now now,
      String to,
      OutboxStore store,
      Dates dates,
      OutboxChannel channel,
      LongSupplier random,
      Runnable wake) {
    super(now, to, random.getAsLong(), store, dates, wake);
    this.window = new Window(backlog, store);
    this.channel = channel;
    this.random = random;
    this.carrier = new Session(now, random.getAsLong(), to, window, wake);
  }

  /** Does what is due on the present path. Returns whether {@link #poll} has something. */
  boolean pump(Now now, @Nullable Path present) {
    if (resting && !hasNoWork()) {
      resting = false;
      stall.skipTo(now);
    }
    if (!Objects.equals(path, present)) {
      handlePathChanged(now, present);
    }
    if (present == null) {
      window.dropBodies();
    }
    if (present == null || isIdle()) {
      return false;
    }
    if ((known.support() == Support.NO) == (carrier instanceof Session) && !carrier.isBusy()) {
      renewCarrier(now);
    }
    if (carrier instanceof OneAtATime) {
      window.backlogs().forEach(each -> each.handleContact(now));
    }
    return carrier.pump(now, present);
  }

  private void handlePathChanged(Now now, @Nullable Path present) {
    path = present;
    carrier.handlePathChanged(now);
    if (present != null) {
      boolean restarted = present.creation() != known.creation();
      known = present;
      if (restarted && !carrier.isBusy()) {
        renewCarrier(now);
      }
    }
  }

  private void renewCarrier(Now now) {
    window.handleSessionEnded();
    carrier =
        known.support() == Support.NO
            ? new OneAtATime(to, window, channel, wake)
            : new Session(now, random.getAsLong(), to, window, wake);
  }

  /** Returns the next message for the link; null if there is none. */
  @Nullable StoredMessage poll(Now now, @Nullable Path present, int maxBytes) {
    if (!Objects.equals(path, present)) {
      wake.run();
      return null;
    }
    boolean ready =
        present != null && !isIdle() && carrier instanceof Session && carrier.pump(now, present);
    return ready ? carrier.poll(now, maxBytes) : null;
  }

  void handleAnswer(Now now, StoredMessage.Answer answer, boolean fromSelf) {
    for (Backlog each : window.backlogs()) {
      if (!fromSelf) {
        each.dates.handleReceiverTime(now, answer.clockMillis());
      }
      each.handleContact(now);
    }
    long before = window.delivered();
    if (!carrier.handleAnswer(now, answer)) {
      renewCarrier(now);
    }
    if (window.hasBorrowed()) {
      window.work.handleDelivered(now, window.delivered() - before);
    }
    recalling = recalling && carrier instanceof Session session && !session.wasAnswered();
    wake.run();
  }

  /** Also sends the messages for a pattern from now on. */
  void borrow(Now now, Backlog other) {
    window.borrow(other);
    carrier.handlePathChanged(now); // An answer tells the receiver's time to that backlog, too.
  }

  /** Stops sending the messages for a pattern. A new session makes the receiver drop its copies. */
  void giveBack(Now now, Backlog other) {
    List<Pending> taken = window.giveBack(other);
    taken.forEach(message -> carrier.withdraw(now, message));
    if (!taken.isEmpty() && !carrier.isBusy()) {
      renewCarrier(now);
      recalling = true;
    }
    wake.run();
  }

  @Override
  void withdraw(Now now, Pending message) {
    carrier.withdraw(now, message);
  }

  @Override
  void inquire(Now now) {
    inquireFor(backlog);
  }

  /** Asks this receiver about the expired messages of a backlog, which may be a pattern's. */
  void inquireFor(Backlog asking) {
    List<Pending> questions = asking.inquiries.questionsFor(to);
    if (known.support() == Support.NO) {
      questions.forEach(message -> asking.handleUnhandled(message, to, true));
    } else if (!questions.isEmpty()) {
      window.inquire(questions);
      wake.run();
    }
  }

  @Override
  void tick(Now now) {
    boolean needed = window.hasBacklog() || backlog.inquiries.hasUnreported();
    if (needed) {
      channel.connect(now, to);
    }
    window.work.forgetOld(now);
    age(now, needed, delivered < window.delivered());
    delivered = window.delivered();
    resting = hasNoWork();
  }

  /**
   * Returns whether a tick would do no more than notice another path, or the end of this sender.
   */
  boolean isResting() {
    return resting && hasNoWork();
  }

  private boolean hasNoWork() {
    return isDispensable() && isIdle() && backlog.inquiries.isEmpty();
  }

  /** Returns whether there has been a path, so that the receiver exists. */
  boolean wasReachable() {
    return !known.hop().isEmpty();
  }

  @Override
  boolean hasPath() {
    return path != null;
  }

  @Override
  boolean hasFirstArrived() {
    return carrier instanceof Session session && session.hasFirstArrived();
  }

  @Override
  boolean isReady(Now now) {
    return carrier instanceof Session session && session.isOpen(now) && !backlog.hasRestored();
  }

  private boolean isIdle() {
    return window.isEmpty() && !window.hasBacklog() && !recalling;
  }

  @Override
  boolean isDispensable() {
    return super.isDispensable() && !carrier.isBusy() && !window.hasBorrowed();
  }
}

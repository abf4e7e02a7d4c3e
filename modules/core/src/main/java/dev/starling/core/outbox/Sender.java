package dev.starling.core.outbox;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.comms.OutboxChannel;
import dev.starling.core.comms.OutboxChannel.Path;
import dev.starling.core.comms.OutboxChannel.Support;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.port.Now;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The outbox for one receiver. Follows the path to it, and chooses the carrier that it reads. */
final class Sender {
  /** For how long a verdict can still make the last outcome more exact. */
  private static final long LINGER_NANOS = 86_400_000_000_000L;

  final String to;
  final Backlog backlog;

  /** Its own, so that the time of its receiver does not affect the messages for others. */
  final Dates dates;

  private final Window window;
  private final OutboxChannel channel;
  private final LongSupplier random;
  private final Runnable wake;
  private Carrier carrier;
  private @Nullable Path path;

  /** The last path that was not null, with what has become known of its support. */
  private Path known = new Path("", 0, Support.UNKNOWN);

  private boolean askingForSupport;
  private long neededNanos;
  private long progressNanos;
  private long delivered;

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
    this.to = to;
    this.backlog = new Backlog(now, to, random.getAsLong(), store, dates);
    this.window = new Window(backlog, store);
    this.dates = dates;
    this.channel = channel;
    this.random = random;
    this.wake = wake;
    this.carrier = new Session(now, random.getAsLong(), to, window, wake);
    this.neededNanos = now.nanos();
    this.progressNanos = now.nanos();
  }

  /** Does what is due on the present path. Returns whether {@link #poll} has something. */
  boolean pump(Now now, @Nullable Path present) {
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
    askForSupportIfIgnored(now);
    if (carrier instanceof OneAtATime) {
      backlog.handleContact(now);
    }
    return carrier.pump(now, present);
  }

  private void handlePathChanged(Now now, @Nullable Path present) {
    path = present;
    carrier.handlePathChanged(now);
    if (present != null
        && (present.creation() != known.creation() || present.support() != Support.UNKNOWN)) {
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
            ? new OneAtATime(to, backlog, window, channel, wake)
            : new Session(now, random.getAsLong(), to, window, wake);
  }

  private void askForSupportIfIgnored(Now now) {
    boolean ignored = carrier instanceof Session session && session.isIgnored();
    if (ignored && known.support() == Support.UNKNOWN && !askingForSupport) {
      askingForSupport = true;
      Path asked = known;
      channel.askForSupport(now, to, outcome -> handleSupport(asked, outcome));
    }
  }

  private void handleSupport(Path asked, SendOutcome outcome) {
    askingForSupport = false;
    boolean refused = outcome.reason() == SendOutcome.Reason.NOT_TAKEN;
    if (known.equals(asked) && (refused || outcome.equals(SendOutcome.DELIVERED))) {
      known = new Path(asked.hop(), asked.creation(), refused ? Support.NO : Support.YES);
      wake.run();
    }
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

  void handleAnswer(Now now, StoredMessage.Answer answer) {
    backlog.handleContact(now);
    if (!carrier.handleAnswer(now, answer)) {
      renewCarrier(now);
    }
    wake.run();
  }

  /** Ends a pending message without a verdict. */
  void giveUp(Now now, Pending message, State state) {
    backlog.end(message, state, message.hasLeft());
    if (message.hasLeft()) {
      carrier.withdraw(now, message);
    }
    wake.run();
  }

  /** Called about once a second. */
  void tick(Now now) {
    if (!backlog.isEmpty()) {
      neededNanos = now.nanos();
      channel.connect(now, to);
    }
    backlog.markClocks(now);
    backlog.expired(now).forEach(message -> giveUp(now, message, State.EXPIRED));
    if (path == null || backlog.isEmpty() || backlog.isHeld() || delivered < backlog.delivered()) {
      delivered = backlog.delivered();
      progressNanos = now.nanos();
    }
    wake.run();
  }

  /** Returns for how long a reachable receiver has handled nothing of the backlog. */
  long stalledNanos(Now now) {
    return now.nanos() - progressNanos;
  }

  /** Returns whether there has been a path, so that the receiver exists. */
  boolean wasReachable() {
    return !known.hop().isEmpty();
  }

  boolean waitsForPath() {
    return path == null && !backlog.isEmpty();
  }

  /** Returns whether only a backlog could keep a new message from leaving at once. */
  boolean isReady(Now now) {
    return carrier instanceof Session session && session.isOpen(now) && !backlog.hasRestored();
  }

  private boolean isIdle() {
    return backlog.isEmpty() && window.isEmpty();
  }

  /** Returns whether no message would be lost with this sender. */
  boolean isDispensable() {
    return backlog.isEmpty() && !backlog.isStoring() && !carrier.isBusy();
  }

  boolean isOver(Now now) {
    return isDispensable() && now.nanos() - neededNanos >= LINGER_NANOS;
  }
}

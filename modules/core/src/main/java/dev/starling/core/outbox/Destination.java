package dev.starling.core.outbox;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.port.Now;

/** The messages that are addressed to one name, or to one pattern. */
abstract sealed class Destination permits Sender, PatternSender {
  /** For how long a verdict can still make the last outcome more exact. */
  private static final long LINGER_NANOS = 86_400_000_000_000L;

  final String to;
  final Backlog backlog;
  final Stall stall;

  /** Has it pumped at the end of the input. */
  final Runnable wake;

  private long neededNanos;

  Destination(Now now, String to, long series, OutboxStore store, Dates dates, Runnable wake) {
    this.to = to;
    this.backlog = new Backlog(now, to, series, store, dates);
    this.wake = wake;
    this.neededNanos = now.nanos();
    this.stall = new Stall(now);
  }

  /** A message that has left was canceled, or has expired. */
  abstract void withdraw(Now now, Pending message);

  /** Asks the reachable receivers for their verdicts on the {@link Inquiries}. */
  abstract void inquire(Now now);

  abstract boolean hasPath();

  /** Returns whether only a backlog could keep a new message from leaving at once. */
  abstract boolean isReady(Now now);

  /** Returns whether the receiver has said that it has the first message. */
  abstract boolean hasFirstArrived();

  /** Called about once a second. */
  abstract void tick(Now now);

  /** Ends a pending message without a verdict. */
  final void giveUp(Now now, Pending message, State state) {
    if (state == State.CANCELED) {
      stall.handleCanceled(message);
    }
    backlog.giveUp(message, state);
    if (message.hasLeft()) {
      withdraw(now, message);
    }
    wake.run();
  }

  /** Ends the messages that have expired since the last tick, and notes a stall. */
  final void age(Now now, boolean needed, boolean progress) {
    neededNanos = needed ? now.nanos() : neededNanos;
    backlog.markClocks(now);
    backlog.expired(now).forEach(message -> giveUp(now, message, State.EXPIRED));
    if (!backlog.inquiries.isEmpty()) {
      inquire(now);
      backlog.report(backlog.inquiries.tick());
    }
    stall.tick(now, backlog.first(), presentWait(), progress, backlog.contacts());
    wake.run();
  }

  private Stall.Wait presentWait() {
    if (!waitsForReceiver()) {
      return Stall.Wait.OTHER;
    }
    return hasFirstArrived() ? Stall.Wait.VERDICT : Stall.Wait.TRANSFER;
  }

  final boolean waitsForReceiver() {
    return hasPath() && !backlog.isEmpty() && !backlog.isHeld();
  }

  final boolean waitsForPath() {
    return !hasPath() && !backlog.isEmpty();
  }

  /** Returns whether no message would be lost with it. */
  boolean isDispensable() {
    return backlog.isEmpty() && !backlog.isStoring();
  }

  final boolean isOver(Now now) {
    return isDispensable() && now.nanos() - neededNanos >= LINGER_NANOS;
  }
}

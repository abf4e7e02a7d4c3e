package dev.starling.core.outbox;

import dev.starling.core.comms.OutboxChannel;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.port.Now;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends batches to a process that has an outbox itself. An ask follows the batches in their lane,
 * so whatever its answer lacks was lost or refused, and only that is sent again.
 */
final class Session implements Carrier {
  private static final long MAX_BYTES = 256 << 10;

  /** A relay queues all that it gets, ahead of later messages of high priority. */
  private static final long MAX_RELAYED_BYTES = 32 << 10;

  private static final long FIRST_PAUSE_NANOS = 2_000_000_000L;
  private static final long LONGEST_PAUSE_NANOS = 32_000_000_000L;

  /** After so long without an answer, the receiver's clock is read again before a batch leaves. */
  private static final long STALE_NANOS = 60_000_000_000L;

  /** Monotonic clocks are assumed to differ by at most one part in so many. */
  private static final long DRIFT = 1_000;

  /** The clocks of both sides are read in whole milliseconds. */
  private static final long ROUNDING_MILLIS = 1;

  private enum Phase {
    /** Only asks leave, until one is answered. */
    ASKING,
    SENDING
  }

  /** The first ask that has no answer, and the last position that was sent before it. */
  private record Question(long number, long sentUpTo, long atNanos) {}

  private final long id;
  private final String to;
  private final Window window;
  private final Runnable wake;
  private Phase phase = Phase.ASKING;
  private long token;
  private long accepted;
  private long asks;
  private @Nullable Question question;
  private boolean withdrawing;
  private long askNanos;
  private long pauseNanos = FIRST_PAUSE_NANOS;
  private long answeredNanos;

  /** At most the age that the session had at the receiver at {@link #answeredNanos}. */
  private long answeredAgeNanos;

  Session(Now now, long id, String to, Window window, Runnable wake) {
    this.id = id;
    this.to = to;
    this.window = window;
    this.wake = wake;
    this.askNanos = now.elapsedNanos();
  }

  boolean hasFirstArrived() {
    return accepted >= window.floor();
  }

  boolean wasAnswered() {
    return token != 0;
  }

  @Override
  public boolean pump(Now now, OutboxChannel.Path path) {
    if (phase == Phase.SENDING && now.elapsedNanos() - answeredNanos > STALE_NANOS) {
      handlePathChanged(now);
    }
    if (phase == Phase.SENDING) {
      window.fill(path.hop().equals(to) ? MAX_BYTES : MAX_RELAYED_BYTES, wake);
    }
    return isAskDue(now) || hasBatch();
  }

  /** Returns whether a batch could leave without an ask. */
  boolean isOpen(Now now) {
    return phase == Phase.SENDING && now.elapsedNanos() - answeredNanos <= STALE_NANOS;
  }

  private boolean hasBatch() {
    return phase == Phase.SENDING && window.hasBatch();
  }

  private boolean isAskDue(Now now) {
    boolean waits = phase == Phase.ASKING || window.awaitsVerdicts();
    return withdrawing || (waits && now.elapsedNanos() - askNanos >= 0);
  }

  @Override
  public @Nullable StoredMessage poll(Now now, int maxBytes) {
    if (isAskDue(now)) {
      return ask(now);
    }
    if (!hasBatch()) {
      return null;
    }
    if (!window.awaitsVerdicts()) {
      askNanos = now.elapsedNanos() + pauseNanos;
    }
    return window.nextBatch(now, token, ageNanos(now) / 1_000_000 - ROUNDING_MILLIS, maxBytes);
  }

  private StoredMessage.Ask ask(Now now) {
    asks++;
    question = question == null ? new Question(asks, window.sentUpTo(), now.nanos()) : question;
    withdrawing = false;
    askNanos = now.elapsedNanos() + pauseNanos;
    pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
    return new StoredMessage.Ask(id, token, asks, token == 0 ? List.of() : window.withdrawn());
  }

  private long ageNanos(Now now) {
    long sinceNanos = now.elapsedNanos() - answeredNanos;
    return token == 0 ? 0 : answeredAgeNanos + sinceNanos - sinceNanos / DRIFT;
  }

  @Override
  public boolean handleAnswer(Now now, StoredMessage.Answer answer) {
    if (answer.session() != id || !window.hasUsed(answer.accepted())) {
      return true;
    }
    if (token != 0 && answer.token() != token) {
      return false;
    }
    answeredAgeNanos = Math.max(ageNanos(now), answer.ageMillis() * 1_000_000);
    answeredNanos = now.elapsedNanos();
    token = answer.token();
    boolean progress = window.conclude(answer) || answer.accepted() > accepted;
    accepted = Math.max(accepted, answer.accepted());
    boolean lost = false;
    if (question != null && answer.ask() >= question.number()) {
      // Earlier readings end here, since the receiver's clock may have stood still in a standby.
      answeredAgeNanos = answer.ageMillis() * 1_000_000;
      lost = accepted < question.sentUpTo();
      if (phase == Phase.ASKING) {
        progress = true;
        window.work.handleRoundTrip(now.nanos() - question.atNanos());
      }
      question = null;
      phase = Phase.SENDING;
    }
    if (lost || accepted > window.sentUpTo()) {
      window.sendAfter(accepted);
    }
    if (progress && phase == Phase.SENDING) {
      pauseNanos = FIRST_PAUSE_NANOS;
      askNanos = now.elapsedNanos() + pauseNanos;
    }
    return true;
  }

  @Override
  public void handlePathChanged(Now now) {
    phase = Phase.ASKING;
    question = null;
    pauseNanos = FIRST_PAUSE_NANOS;
    askNanos = now.elapsedNanos();
  }

  @Override
  public void withdraw(Now now, Pending message) {
    withdrawing = true;
  }
}

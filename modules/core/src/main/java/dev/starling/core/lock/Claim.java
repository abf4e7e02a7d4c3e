package dev.starling.core.lock;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Token;
import dev.starling.core.message.LockMessage.Action;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.port.Now;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One lease of this node from its request to its release, or one request for the list. */
public final class Claim {
  /** Follows a lease. Its methods run within an input, and must not cause another one. */
  public interface Holder {
    /** The lease has begun, or has another end. */
    void held(Token token, Deadline end);

    /** The lease has ended without a release, or must end because this node leaves. */
    void lost(String why);
  }

  /** Waits for the result of a request. Exactly one method is called, within an input. */
  public interface Caller {
    /** For a request whose result only the node itself waits for. */
    Caller NONE =
        new Caller() {
          @Override
          public void done(@Nullable Answer answer) {}

          @Override
          public void failed(LockException why) {}
        };

    /**
     * The request has a result.
     *
     * @param answer null if the lease has ended
     */
    void done(@Nullable Answer answer);

    void failed(LockException why);
  }

  final long id;
  final @Nullable Holder holder;
  final List<Caller> callers = new ArrayList<>();
  LockTerms terms;

  /** What is asked of the commander now, or next. */
  Action action;

  /** The last request. Answers to earlier ones are ignored. */
  long number;

  Now sent;

  /** When the next request is due. */
  long sendNanos;

  /** When the callers stop waiting. */
  long patienceNanos;

  /** When a waiter gives up once it knows that the lock is taken. */
  long waitNanos;

  /** Who has the lock, according to the last answer; null if none has said that it is taken. */
  @Nullable String taken;

  /** Null until the lock is granted. */
  @Nullable Token token;

  /** When the lease ends, or the attempts to release it; null before the grant. */
  @Nullable Deadline end;

  /**
   * Whether the lease had run out before it was given back, so that its release only saves time.
   */
  boolean lapsed;

  /** Whether the claim is only kept until a commander has heard that it is over. */
  boolean overdue;

  /** Whether a commander has freed the lock, and the claim only waits until that is stored. */
  boolean freed;

  /** The longest maximum that was asked for, which the table may still have. */
  long longestMillis;

  /** The maximum holding time; null if there is none. */
  @Nullable Deadline limit;

  /** The term of the commander that has the last request. */
  long term;

  /** What this process had written when the holder began; null until then. */
  @Nullable VersionVector began;

  /** Whether the release waits until the holder's writes are safe. */
  boolean securing;

  /** The writes that the release names; null if they are not known to be safe. */
  @Nullable VersionVector wrote;

  Claim(Now now, long id, Action action, LockTerms terms, @Nullable Holder holder) {
    this.id = id;
    this.action = action;
    this.terms = terms;
    this.longestMillis = terms.maxMillis();
    this.holder = holder;
    this.sent = now;
  }

  boolean isAcquiring() {
    return action == Action.TRY || action == Action.WAIT;
  }

  boolean isHeld() {
    return action == Action.RENEW || action == Action.EXTEND;
  }

  /** Returns whether the lock is granted, and the holder waits for the data of earlier ones. */
  boolean isInheriting() {
    return isHeld() && began == null;
  }

  void hold(Token granted, Deadline until) {
    token = granted;
    end = until;
    if (holder != null && began != null) {
      holder.held(granted, until);
    }
  }

  void lose(String why) {
    if (holder != null) {
      holder.lost(why);
    }
  }

  void answerCallers(@Nullable Answer answer) {
    callers.forEach(caller -> caller.done(answer));
    callers.clear();
  }

  void failCallers(LockException why) {
    callers.forEach(caller -> caller.failed(why));
    callers.clear();
  }

  long untilNextNanos(Now now) {
    long until = sendNanos - now.nanos();
    until = callers.isEmpty() ? until : Math.min(until, patienceNanos - now.nanos());
    return end == null ? until : Math.min(until, end.leftNanos(now));
  }
}

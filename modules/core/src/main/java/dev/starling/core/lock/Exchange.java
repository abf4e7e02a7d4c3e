package dev.starling.core.lock;

import dev.starling.core.api.LockException;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests of one {@link Claim} to the commander, and who waits for their result. */
final class Exchange {
  private final List<Claim.Caller> callers = new ArrayList<>();

  /** The last request. Answers to earlier ones are ignored. */
  private long number;

  /** How many requests in a row the present commander has not answered. */
  private int unanswered;

  private Now sent;
  private long ownNanos;
  private long ownNumber;
  private long term;
  private long sendNanos;

  /** When the callers stop waiting. */
  private long patienceNanos;

  Exchange(Now now) {
    this.sent = now;
  }

  /** A request leaves for the commander of a term. Returns its number. */
  long next(Now now, long toTerm) {
    ownNanos = now.nanos();
    ownNumber = nextInRound(now, toTerm);
    return ownNumber;
  }

  boolean awaitsOwnAnswer() {
    return number == ownNumber && unanswered > 0;
  }

  /** Returns the time since the last request that was not part of a round of {@link Renewals}. */
  long sinceOwnNanos(Now now) {
    return now.nanos() - ownNanos;
  }

  /** The same as {@link #next} for a request that other claims share. */
  long nextInRound(Now now, long toTerm) {
    sent = now;
    unanswered = term == toTerm ? unanswered + 1 : 1;
    term = toTerm;
    return ++number;
  }

  /** From now on the answer to the last request is ignored. */
  void ignoreAnswer() {
    number += hasBegun() ? 1 : 0;
  }

  void resetUnanswered() {
    unanswered = 0;
  }

  /** Returns whether requests may reach the commander of a term, while no answers return. */
  boolean isDeafTo(long ofTerm) {
    return term == ofTerm && unanswered >= 2;
  }

  boolean hasBegun() {
    return number != 0;
  }

  long number() {
    return number;
  }

  /** Returns when the last request has left. */
  Now sent() {
    return sent;
  }

  /** Returns the term of the commander that has the last request. */
  long term() {
    return term;
  }

  void sendAt(long nanos) {
    sendNanos = nanos;
  }

  boolean isDue(Now now) {
    return now.nanos() - sendNanos >= 0;
  }

  /** Adds a caller. The first one sets until when all wait. */
  void add(Claim.Caller caller, long untilNanos) {
    patienceNanos = hasCallers() ? patienceNanos : untilNanos;
    callers.add(caller);
  }

  boolean hasCallers() {
    return !callers.isEmpty();
  }

  void waitUntil(long nanos) {
    patienceNanos = nanos;
  }

  /** Returns how long the callers still wait; negative if their time is over. */
  long patienceLeftNanos(Now now) {
    return patienceNanos - now.nanos();
  }

  void answer(@Nullable Answer answer) {
    callers.forEach(caller -> caller.done(answer));
    callers.clear();
  }

  /** The program goes on. The node waits in its place, also if it leaves. */
  void answerEarly(@Nullable Answer answer) {
    callers.forEach(caller -> caller.done(answer));
    callers.replaceAll(caller -> Claim.Caller.NONE);
  }

  void fail(LockException why) {
    callers.forEach(caller -> caller.failed(why));
    callers.clear();
  }

  long untilNextNanos(Now now) {
    long until = sendNanos - now.nanos();
    return hasCallers() ? Math.min(until, patienceLeftNanos(now)) : until;
  }
}

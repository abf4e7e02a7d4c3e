package dev.starling.core.quorum;

import dev.starling.core.message.Completeness;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import dev.starling.crdt.VersionVector;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Brings changes to a majority, and fetches what a majority has. A node has one. */
public final class QuorumClient {
  public final CommanderLink link;
  private final Copies copies;
  private final LongSupplier ids;
  private final DataQuorum quorum;
  private final OwnCopy own;
  private final PendingReleases releases;

  /**
   * Creates the client at the first input.
   *
   * @param lacksData whether this node has just started, and still looks or waits for shared data
   * @param ids gives random numbers
   */
  public QuorumClient(
      Now now, CommanderLink link, Copies copies, BooleanSupplier lacksData, LongSupplier ids) {
    this.link = link;
    this.copies = copies;
    this.ids = ids;
    this.quorum = new DataQuorum(link.mandate, copies);
    this.releases = new PendingReleases(link, copies, quorum, ids);
    this.own = new OwnCopy(now, link.mandate, lacksData, copies, quorum);
  }

  /** Returns how much the answer of this node to a survey proves. */
  public Completeness completeness(Now now) {
    return own.get(now);
  }

  /** Returns new surveys that give all quorum members a moment to answer. */
  public Surveys surveys() {
    return new Surveys(link, copies, quorum, own, ids, false);
  }

  /** Returns new surveys that end with the first majority. */
  public Surveys quickSurveys() {
    return new Surveys(link, copies, quorum, own, ids, true);
  }

  /** Begins a survey of the voters that have stored the term of this leader. */
  public Promises promises() {
    return new Promises(link.mandate, copies, quorum);
  }

  /**
   * Waits until changes would survive the end of this process.
   *
   * @param writeGuard a lease whose writes are also awaited if it {@linkplain WriteGuard#holdsBack
   *     holds them back}
   * @param forAll whether the members that no majority needs get them without a pause, too
   * @param waits whether the caller is still interested
   * @param to is called in a later {@link #update}
   * @return false if they would already, and {@code to} will not be called
   */
  public boolean secure(
      Now now,
      VersionVector changes,
      @Nullable WriteGuard writeGuard,
      boolean forAll,
      BooleanSupplier waits,
      PendingReleases.Secured to) {
    return releases.add(now, changes, writeGuard, forAll, waits, to);
  }

  /** Returns whether any changes wait to be secured. */
  public boolean isWaiting() {
    return releases.isWaiting();
  }

  /** Returns whether changes that were to be secured at that time still wait. */
  public boolean hasWaitedSince(long nanos) {
    return releases.hasWaitedSince(nanos);
  }

  /** Sends the writes of another node to the voters. Returns whether they are safe. */
  public boolean passOn(Now now, VersionVector writes) {
    if (copies.has(writes)) {
      copies.hurry(now, writes);
    }
    return quorum.keep(now, writes);
  }

  public void handleAnswer(Answer answer) {
    releases.handleAnswer(answer);
  }

  /** Called after each input. */
  public void update(Now now) {
    own.update(now);
    releases.update(now);
  }

  public long untilNextNanos(Now now) {
    return releases.untilNextNanos(now);
  }
}

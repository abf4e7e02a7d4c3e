package dev.starling.core.overlay;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.port.Now;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tells which changes this node and its members have, for those who must wait for that.
 *
 * <p>A <i>survey</i> asks members for their vectors. Each answer repeats its number, because a
 * state that was already on its way may be older than a write that the survey must find. An answer
 * that has more than this node starts the usual repair.
 */
public final class Copies {
  private final OverlayReplica replica;
  private final Synchronizer synchronizer;
  private final TacticalOverlay.Effects effects;

  /** The members that the present survey has asked, and whether each will repeat its number. */
  private final Map<String, Boolean> asked = new HashMap<>();

  private final Map<String, VersionVector> answers = new HashMap<>();
  private final Set<String> caughtUp = new HashSet<>();
  private long survey;

  Copies(OverlayReplica replica, Synchronizer synchronizer, TacticalOverlay.Effects effects) {
    this.replica = replica;
    this.synchronizer = synchronizer;
    this.effects = effects;
  }

  /** Returns the names of the connected members that share the state. */
  public Set<String> members() {
    return synchronizer.members();
  }

  /** Returns whether a member is connected, and can be asked for changes and pass them on. */
  public boolean isSource(String member) {
    return members().contains(member) && effects.mayWrite(member) && effects.readsSummaries(member);
  }

  /** Returns whether this node and the members that {@code has} accepts are a majority. */
  public boolean isMajority(Now now, Predicate<String> has) {
    return effects.isMajority(now, has);
  }

  /** Returns the changes that this process has made, including those that are not on disk yet. */
  public VersionVector ownChanges() {
    VersionVector own = VersionVector.EMPTY;
    for (Dot last : replica.lastOwnChanges()) {
      own = own.with(last.replica(), last.counter());
    }
    return own;
  }

  /** Returns the part of some {@link #ownChanges} that the disk has not refused since. */
  public VersionVector withoutRefused(VersionVector own) {
    VersionVector staged = replica.staged().vector();
    if (staged.covers(own)) {
      return own;
    }
    var counters = new HashMap<>(own.toMap());
    counters.replaceAll((writer, counter) -> Math.min(counter, staged.get(writer)));
    counters.values().removeIf(counter -> counter == 0);
    return VersionVector.of(counters);
  }

  /** Returns whether readers of this node see these changes. */
  public boolean has(VersionVector changes) {
    return replica.vector().covers(changes);
  }

  /** Returns whether a connected member has confirmed these changes. */
  public boolean isConfirmedBy(String member, VersionVector changes) {
    return synchronizer.hasConfirmed(member, changes);
  }

  /** Sends the writes of this node without a pause, and has them acknowledged at once. */
  public void hurryOwnWrites(Now now) {
    synchronizer.hurryOwnWrites(now, members());
  }

  /** Forgets all answers so far, and ignores those that are on their way. */
  public void resetSurvey() {
    survey++;
    asked.clear();
    answers.clear();
    caughtUp.clear();
  }

  /**
   * Asks a member, unless it has answered.
   *
   * @param again whether to repeat a question that has no answer yet
   * @param numbers whether the member repeats the number. Otherwise its next complete state counts
   */
  public void ask(String member, boolean again, boolean numbers) {
    if (!answers.containsKey(member) && (asked.put(member, numbers) == null || again)) {
      effects.send(member, new OverlayMessage.StateRequest(survey));
    }
  }

  /** Returns whether this node has all that a member had when it answered the survey. */
  public boolean isCaughtUpWith(String member) {
    VersionVector theirs = answers.get(member);
    if (theirs != null && !caughtUp.contains(member) && has(theirs)) {
      caughtUp.add(member);
    }
    return caughtUp.contains(member);
  }

  void handleState(String from, OverlayMessage.State state) {
    Boolean numbers = asked.get(from);
    if (numbers != null && state.full() && (!numbers || state.survey() == survey)) {
      answers.putIfAbsent(from, state.vector());
    }
  }

  /** What only that process had may be gone, so the next one under its name is asked again. */
  void handleDisconnected(String node) {
    asked.remove(node);
    answers.remove(node);
    caughtUp.remove(node);
  }
}

package dev.starling.core.dial;

import dev.starling.core.dial.Candidate.Standing;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The part of the {@link Connector} through which a partial view selects the nodes to dial. */
public final class DialSelection {
  /** If several members are lost at once, their dials are spread over this time for each. */
  private static final long SPREAD_NANOS = 20_000_000;

  private static final int MIN_GROUP = 8;

  private final Candidates candidates;
  private final Consumer<String> noLongerFailing;

  private boolean defersStrangers;

  DialSelection(Candidates candidates, Consumer<String> noLongerFailing) {
    this.candidates = candidates;
    this.noLongerFailing = noLongerFailing;
  }

  boolean defersStrangers() {
    return defersStrangers;
  }

  /** From now on, the first dial of each stranger waits for {@link #dialDeferred}. */
  public void deferStrangers() {
    defersStrangers = true;
    for (Candidate candidate : candidates.unconnected()) {
      if (candidate.isIdle() && candidate.isUntriedStranger()) {
        candidate.become(Standing.DEFERRED);
      }
    }
  }

  /** Dials a stranger whose first dial was deferred. */
  public void dialDeferred(String node) {
    Candidate candidate = candidates.get(node);
    if (candidate != null && candidate.is(Standing.DEFERRED)) {
      candidate.become(Standing.STRANGER);
    }
  }

  /**
   * Dials a stranger without the delay of a first dial. That delay avoids connections that a
   * partial view does not need.
   */
  public void dialNeighbor(Now now, String node) {
    Candidate candidate = candidates.get(node);
    if (candidate != null && candidate.is(Standing.DEFERRED)) {
      candidate.dialAt(now.nanos());
      dialDeferred(node);
    }
  }

  /** Sets the delay of a stranger's first dial. The end of another one's can shorten it. */
  public void delayFirstDial(Now now, String node, long delayNanos) {
    Candidate candidate = candidates.get(node);
    if (candidate != null && candidate.isIdle() && candidate.isUntriedStranger()) {
      candidate.dialAt(now.nanos() + delayNanos);
    }
  }

  /** Dials at most so many strangers that were deferred for this long. Returns their number. */
  public int dialDeferred(Now now, long waitedNanos, int most) {
    int dialed = 0;
    for (Candidate candidate : candidates.unconnected()) {
      if (dialed < most
          && candidate.is(Standing.DEFERRED)
          && now.nanos() - candidate.addedNanos >= waitedNanos) {
        dialDeferred(candidate.node);
        dialed++;
      }
    }
    return dialed;
  }

  /** Returns whether the first dial of a stranger is in progress. */
  public boolean isDialingStrangers() {
    return candidates.unconnected().stream().anyMatch(c -> c.isDialing() && c.isUntriedStranger());
  }

  /** Returns a new list of the strangers whose first dial has no result yet. */
  public List<String> untriedStrangers() {
    List<String> nodes = new ArrayList<>();
    for (Candidate candidate : candidates.unconnected()) {
      if (candidate.isUntriedStranger()) {
        nodes.add(candidate.node);
      }
    }
    return nodes;
  }

  /** Returns the nodes that have connected but are not members yet. */
  public List<String> joiningStrangers() {
    return candidates.connected().filter(Candidate::isStranger).map(each -> each.node).toList();
  }

  /** Returns how many unknown nodes have connected, and have not said yet what they are. */
  int possibleLeaves() {
    return (int)
        candidates
            .connected()
            .filter(each -> each.isStranger() && !each.sighting.isNamed())
            .count();
  }

  /** Returns the modification count of {@link #untriedStrangers}. */
  public long changesOfUntried() {
    return candidates.changesOfUntried();
  }

  /** This node reaches a member through others. It is not dialed until {@link #handleNeeded}. */
  public void handleUnneeded(Now now, String node) {
    Candidate candidate = member(now, node);
    if (!candidate.is(Standing.UNNEEDED)) {
      candidate.attempts.countAnew();
      candidate.become(Standing.UNNEEDED);
      noLongerFailing.accept(node);
    }
  }

  /** This node needs a connection to a member. */
  public void handleNeeded(Now now, String node) {
    Candidate candidate = member(now, node);
    if (candidate.attempts.count() == 0) {
      candidate.dialAt(now.nanos()); // It may wait for its turn in handleLost.
    }
    need(now, candidate, 0, false);
  }

  /**
   * No path leads to these members any more, so this node dials them. The dials are spread over
   * time, and only a few members of a large group are dialed at once.
   *
   * @param patienceNanos spreads them further. Among slow nodes a path often returns, and the dials
   *     of all others would stop a member that is only slow
   */
  public void handleLost(Now now, List<String> nodes, long patienceNanos, RandomGenerator random) {
    for (String node : nodes) {
      Candidate candidate = member(now, node);
      long delayNanos = random.nextLong(1 + (nodes.size() - 1) * SPREAD_NANOS + patienceNanos);
      need(
          now,
          candidate,
          delayNanos,
          candidate.is(Standing.LOST_IN_GROUP) || nodes.size() >= MIN_GROUP);
    }
  }

  private void need(Now now, Candidate candidate, long delayNanos, boolean lostInGroup) {
    if (candidate.is(Standing.UNNEEDED)) {
      candidate.dialAt(now.nanos() + delayNanos);
    }
    candidate.become(lostInGroup ? Standing.LOST_IN_GROUP : Standing.MEMBER);
  }

  /** Returns whether this node reaches a member through others, and does not dial it. */
  public boolean isUnneeded(String node) {
    Candidate candidate = candidates.get(node);
    return candidate != null && candidate.is(Standing.UNNEEDED);
  }

  /** Returns whether the first dial of a node is planned or in progress, and has not failed. */
  public boolean awaitsFirstDial(String node) {
    Candidate candidate = candidates.get(node);
    return candidate != null
        && !candidate.is(Standing.DEFERRED)
        && (candidate.isUntriedStranger()
            || candidate.attempts.failure() == DialFailure.SUPERSEDED);
  }

  /** Returns whether a node is connected or is being dialed. */
  public boolean isInContact(String node) {
    Candidate candidate = candidates.get(node);
    return candidate != null && !candidate.isIdle();
  }

  /** Returns whether there is a connection to a node, which need not be a member yet. */
  public boolean isConnected(String node) {
    Candidate candidate = candidates.get(node);
    return candidate != null && candidate.isConnected();
  }

  /** Returns when the last dial to a node began; the current time if there was none. */
  public long dialedNanos(Now now, String node) {
    Candidate candidate = candidates.get(node);
    return candidate == null ? now.nanos() : candidate.attempts.dialedNanos(now);
  }

  private Candidate member(Now now, String node) {
    Candidate candidate = candidates.getOrAdd(now, node);
    if (!candidate.isListed()) {
      candidate.become(Standing.MEMBER);
      candidate.dialAt(now.nanos());
    }
    return candidate;
  }
}

package dev.starling.core.monitor;

import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The part of the {@link Connector} through which a partial view selects the nodes to dial. */
public final class DialSelection {
  /** If several members are lost at once, their dials are spread over this time for each. */
  private static final long SPREAD_NANOS = 20_000_000;

  private static final int MIN_GROUP = 8;

  private final Candidates candidates;
  private final boolean isLeaf;
  private final Consumer<String> noLongerFailing;

  /** Avoids a scan of all candidates in {@link #joiningStrangers}. */
  private final Set<Candidate> connected = new LinkedHashSet<>();

  private boolean defersStrangers;
  private long changesOfUntried;

  DialSelection(Candidates candidates, boolean isLeaf, Consumer<String> noLongerFailing) {
    this.isLeaf = isLeaf;
    this.candidates = candidates;
    this.noLongerFailing = noLongerFailing;
  }

  boolean defersStrangers() {
    return defersStrangers;
  }

  /** Returns whether this node has no connection. On a leaf, only those to bases count. */
  boolean isAlone() {
    return isLeaf ? connected.stream().noneMatch(Candidate::isNamed) : connected.isEmpty();
  }

  /** A candidate is about to enter a state. */
  void entering(Candidate candidate, Candidate.State state) {
    if (candidate.isUntriedStranger() && state != Candidate.State.DIALING) {
      changesOfUntried++;
    }
    candidate.deferred &= state == Candidate.State.IDLE;
    if (state == Candidate.State.CONNECTED) {
      connected.add(candidate);
    } else {
      connected.remove(candidate);
    }
  }

  /** From now on, the first dial of each stranger waits for {@link #dialDeferred}. */
  public void deferStrangers() {
    defersStrangers = true;
    for (Candidate candidate : candidates.unconnected()) {
      candidate.deferred = candidate.state == Candidate.State.IDLE && candidate.isUntriedStranger();
      candidates.place(candidate);
    }
  }

  /** Dials a stranger whose first dial was deferred. */
  public void dialDeferred(String node) {
    Candidate candidate = candidates.get(node);
    if (candidate != null && candidate.deferred) {
      candidate.deferred = false;
      candidates.place(candidate);
    }
  }

  /**
   * Dials a stranger without the delay of a {@link FirstDial}. That delay avoids connections that a
   * partial view does not need.
   */
  public void dialNeighbor(Now now, String node) {
    Candidate candidate = candidates.get(node);
    if (candidate != null && candidate.deferred) {
      candidate.nextDialNanos = now.nanos();
      dialDeferred(node);
    }
  }

  /** Dials at most so many strangers that were deferred for this long. Returns their number. */
  public int dialDeferred(Now now, long waitedNanos, int most) {
    int dialed = 0;
    for (Candidate candidate : candidates.unconnected()) {
      if (dialed < most
          && candidate.deferred
          && now.nanos() - candidate.addedNanos >= waitedNanos) {
        dialDeferred(candidate.node);
        dialed++;
      }
    }
    return dialed;
  }

  /** Returns whether the first dial of a stranger is in progress. */
  public boolean isDialingStrangers() {
    return candidates.unconnected().stream()
        .anyMatch(c -> c.state == Candidate.State.DIALING && c.isUntriedStranger());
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
    List<String> nodes = new ArrayList<>();
    for (Candidate candidate : connected) {
      if (candidate.isStranger()) {
        nodes.add(candidate.node);
      }
    }
    return nodes;
  }

  /** Returns how many unknown nodes have connected, and have not said yet what they are. */
  int possibleLeaves() {
    return (int) connected.stream().filter(each -> each.isStranger() && !each.isNamed()).count();
  }

  /** Returns the modification count of {@link #untriedStrangers}. */
  public long changesOfUntried() {
    return changesOfUntried;
  }

  /** This node reaches a member through others. It is not dialed until {@link #handleNeeded}. */
  public void handleUnneeded(Now now, String node) {
    Candidate candidate = member(now, node);
    if (!candidate.unneeded) {
      candidate.unneeded = true;
      candidate.lostInGroup = false;
      candidate.attempts = 0;
      candidates.place(candidate);
      noLongerFailing.accept(node);
    }
  }

  /** This node needs a connection to a member. */
  public void handleNeeded(Now now, String node) {
    Candidate candidate = member(now, node);
    if (candidate.attempts == 0) {
      candidate.nextDialNanos = now.nanos(); // It may wait for its turn in handleLost.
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
      need(now, candidate, delayNanos, candidate.lostInGroup || nodes.size() >= MIN_GROUP);
    }
  }

  private void need(Now now, Candidate candidate, long delayNanos, boolean lostInGroup) {
    candidate.lostInGroup = lostInGroup;
    if (candidate.unneeded) {
      candidate.unneeded = false;
      candidate.nextDialNanos = now.nanos() + delayNanos;
    }
    candidates.place(candidate);
  }

  /** Returns whether this node reaches a member through others, and does not dial it. */
  public boolean isUnneeded(String node) {
    Candidate candidate = candidates.get(node);
    return candidate != null && candidate.unneeded;
  }

  /** Returns whether a node is connected or is being dialed. */
  public boolean isInContact(String node) {
    Candidate candidate = candidates.get(node);
    return candidate != null && candidate.state != Candidate.State.IDLE;
  }

  /** Returns whether there is a connection to a node, which need not be a member yet. */
  public boolean isConnected(String node) {
    Candidate candidate = candidates.get(node);
    return candidate != null && candidate.state == Candidate.State.CONNECTED;
  }

  /** Returns when the last dial to a node began; the current time if there was none. */
  public long dialedNanos(Now now, String node) {
    Candidate candidate = candidates.get(node);
    return candidate == null || candidate.dialedNanos == null ? now.nanos() : candidate.dialedNanos;
  }

  private Candidate member(Now now, String node) {
    Candidate candidate = candidates.getOrAdd(node);
    if (!candidate.listed) {
      candidate.listed = true;
      candidate.deferred = false;
      candidate.nextDialNanos = now.nanos();
      if (candidate.remembered) {
        candidates.stopRemembering(candidate);
      }
    }
    return candidate;
  }
}

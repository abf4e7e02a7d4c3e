package dev.starling.core.overlay;

import dev.starling.core.message.Completeness;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.core.port.Now;
import dev.starling.crdt.VersionVector;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Asks members for their vectors. Each answer repeats the number of the survey, because a state
 * that was already on its way may be older than a write that the survey must find. An answer that
 * has more than this node starts the usual repair.
 */
public final class Survey {
  /** Asks a member for its state. */
  interface Requests {
    void send(Now now, String member, OverlayMessage.StateRequest request);
  }

  private final long number;
  final boolean urgent;
  private final OverlayReplica replica;
  private final Requests requests;
  private final OverlayMembers members;
  private final Set<String> asked = new HashSet<>();
  private final Map<String, OverlayMessage.State> answers = new HashMap<>();
  private final Set<String> caughtUp = new HashSet<>();
  private final Set<String> hurried = new HashSet<>();

  Survey(
      long number,
      boolean urgent,
      OverlayReplica replica,
      Requests requests,
      OverlayMembers members) {
    this.number = number;
    this.urgent = urgent;
    this.replica = replica;
    this.requests = requests;
    this.members = members;
  }

  /** Asks a member once on each connection, and otherwise only {@code again}. */
  public void ask(Now now, String member, boolean again) {
    if (asked.add(member) || again) {
      requests.send(now, member, new OverlayMessage.StateRequest(number, urgent));
    }
  }

  /**
   * Returns whether this node has changes that a member has found for it. If not, a leaf asks for
   * them, since it would get them only in its next turn.
   */
  public boolean obtain(Now now, String member, VersionVector found) {
    boolean has = replica.vector().covers(found);
    if (!has && members.isLeaf() && hurried.add(member)) {
      requests.send(now, member, new OverlayMessage.StateRequest());
    }
    return has;
  }

  /** Returns how much the answer of a member proves; null if there is none. */
  public @Nullable Completeness copyOf(String member) {
    OverlayMessage.State answer = answers.get(member);
    return answer == null ? null : answer.copy();
  }

  /** Returns what a member had when it answered; null if it has not answered. */
  public @Nullable VersionVector vectorOf(String member) {
    OverlayMessage.State answer = answers.get(member);
    return answer == null ? null : answer.vector();
  }

  /** Returns whether this node has all that a member had when it answered. */
  public boolean isCaughtUpWith(String member) {
    OverlayMessage.State answer = answers.get(member);
    if (answer != null && !caughtUp.contains(member) && replica.vector().covers(answer.vector())) {
      caughtUp.add(member);
    }
    return caughtUp.contains(member);
  }

  /** Returns whether an answer has shown changes that this node still lacks. */
  public boolean hasFoundGap() {
    return !answers.keySet().stream().allMatch(this::isCaughtUpWith);
  }

  /** A further answer counts only if it proves more, so that the goal does not keep moving. */
  void handleState(String from, OverlayMessage.State state) {
    Completeness before = copyOf(from);
    if (asked.contains(from)
        && state.full()
        && state.survey() == number
        && (before == null || state.copy().compareTo(before) > 0)) {
      answers.put(from, state);
      caughtUp.remove(from);
    }
  }

  /** What only that process had may be gone, so the next one under its name is asked again. */
  void handleDisconnected(String node) {
    asked.remove(node);
    hurried.remove(node);
    answers.remove(node);
    caughtUp.remove(node);
  }
}

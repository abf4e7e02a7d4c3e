package dev.starling.core.overlay.retirement;

import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.problem.ProblemCause;
import dev.starling.crdt.VersionVector;
import org.jspecify.annotations.Nullable;

/** Words the warning that old incarnations pile up in the version vector. */
final class UnretiredStarts {
  private static final int MANY = 10_000;
  private static final int MANY_PER_NAME = 20;

  private final OverlayMembers members;
  private int reviewedSize;
  private @Nullable String text;

  UnretiredStarts(OverlayMembers members) {
    this.members = members;
  }

  /** Returns null if there is nothing to warn of. Cheap enough for each input. */
  @Nullable String warning(VersionVector vector) {
    if (vector.size() < MANY || members.isLeaf()) {
      return null;
    }
    if (Math.abs(vector.size() - reviewedSize) > reviewedSize / 64) {
      reviewedSize = vector.size();
      int names = vector.byNode().size();
      int most = Math.max(MANY, MANY_PER_NAME * names);
      text = vector.size() - names <= most ? null : describe(most);
    }
    return text;
  }

  private static String describe(int most) {
    return "more than "
        + most
        + " earlier starts of nodes are not retired; they take memory and disk on every"
        + " node, and are sent to each node that connects without data; "
        + ProblemCause.UNRETIRED_STARTS.advice()
        + "; a vehicle that shuts down cleanly is not listed";
  }
}

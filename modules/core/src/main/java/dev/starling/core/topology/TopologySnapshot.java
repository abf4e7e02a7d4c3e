package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.QuorumState;
import dev.starling.core.api.Role;
import dev.starling.core.api.TopologyNode;
import dev.starling.core.api.Voters;
import dev.starling.core.slice.LazyList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the commander and all roles. It can be read from any thread. Command
 * expires unless it is renewed, so each method takes the current time: a process that was suspended
 * does not believe that it still commands.
 *
 * <p>All times are nanoseconds on the monotonic clock of this node.
 */
public final class TopologySnapshot {
  private final String self;
  private final Quorum quorum;
  private final @Nullable Commander commander;
  private final long untilNanos;
  private final long[] supportUntilNanos;
  private final List<TopologyNode> members;
  private final int voters;
  private final boolean safe;
  private final Voters seats;

  /**
   * Creates a snapshot.
   *
   * @param self the full name of this node
   * @param quorum the configured quorum
   * @param commander the commander that this node follows; null if there is none
   * @param untilNanos when the information about the commander expires
   * @param supportUntilNanos when the vote of each other voter expires; empty unless this node
   *     commands with a quorum above 1
   * @param members all nodes including this one, sorted by name, with the role that each has while
   *     it does not command
   * @param voters number of voters that this node can reach, including itself
   * @param safe whether any two quorums share a voter
   * @param seats the names of the voters, and why nobody commands
   */
  public TopologySnapshot(
      String self,
      Quorum quorum,
      @Nullable Commander commander,
      long untilNanos,
      long[] supportUntilNanos,
      List<TopologyNode> members,
      int voters,
      boolean safe,
      Voters seats) {
    this.seats = seats;
    this.self = self;
    this.quorum = quorum;
    this.commander = commander;
    this.untilNanos = untilNanos;
    this.supportUntilNanos = supportUntilNanos.clone();
    this.members = members instanceof LazyList ? members : List.copyOf(members);
    this.voters = voters;
    this.safe = safe;
  }

  /** Returns the commander, or null if none is known. */
  public @Nullable Commander commander(long nowNanos) {
    Commander believed = commander;
    if (believed == null || untilNanos - nowNanos <= 0) {
      return null;
    }
    return isVoted(believed) && supports(nowNanos) < quorum.size() ? null : believed;
  }

  /**
   * Returns for how many nanoseconds this node still commands if its command is not renewed; 0 if
   * it does not command.
   */
  public long commandLeftNanos(long nowNanos) {
    Commander current = commander(nowNanos);
    if (current == null || !current.node().equals(self)) {
      return 0;
    }
    long leftNanos = untilNanos - nowNanos;
    if (!isVoted(current)) {
      return leftNanos;
    }
    long[] votesNanos =
        Arrays.stream(supportUntilNanos).map(until -> until - nowNanos).sorted().toArray();
    return Math.min(leftNanos, votesNanos[votesNanos.length - (quorum.size() - 1)]);
  }

  /** Returns the role of this node. */
  public Role role(long nowNanos) {
    return role(self, nowNanos);
  }

  /** Returns the role of a node; {@code AUTO} if the node is not known. */
  public Role role(String node, long nowNanos) {
    Commander current = commander(nowNanos);
    if (current != null && current.node().equals(node)) {
      return Role.COMMANDER;
    }
    return members.stream()
        .filter(member -> member.node().equals(node))
        .map(TopologyNode::role)
        .findFirst()
        .orElse(Role.AUTO);
  }

  /** Returns all nodes that are not down, including this one, sorted by name. */
  public List<TopologyNode> nodes(long nowNanos) {
    Commander current = commander(nowNanos);
    return members.stream()
        .map(member ->
            current != null && current.node().equals(member.node())
                ? new TopologyNode(member.node(), Role.COMMANDER, member.birth())
                : member)
        .toList();
  }

  /** Returns the number of nodes that are not down, including this one. */
  public int nodeCount() {
    return members.size();
  }

  /** Returns the state of the quorum. */
  public QuorumState quorum(long nowNanos) {
    Commander believed = commander;
    boolean voted = believed != null && isVoted(believed);
    return new QuorumState(quorum.size(), voted ? supports(nowNanos) : voters, safe);
  }

  /** Returns the voters, and why nobody commands. */
  public Voters voters() {
    return seats;
  }

  private boolean isVoted(Commander believed) {
    return quorum.size() > 1 && believed.node().equals(self);
  }

  private int supports(long nowNanos) {
    return 1 + (int) Arrays.stream(supportUntilNanos).filter(u -> u - nowNanos > 0).count();
  }

  @Override
  public String toString() {
    return "TopologySnapshot[self=%s, commander=%s, members=%s]"
        .formatted(self, commander, members);
  }
}

package dev.starling.core.message;

import dev.starling.core.api.Role;
import org.jspecify.annotations.Nullable;

/**
 * What a member of a large swarm publishes about itself. Only that member changes its record.
 *
 * @param version rises with each change, and across restarts
 * @param seniority null until the member knows its place in the join order
 * @param neighbors the {@linkplain NameHash#ofProcess process id} of each neighbor on the rings
 *     that answers the member
 * @param bridges the same for other nodes that the rest of the swarm may not reach otherwise
 * @param left whether the member has left the swarm
 */
public record MemberRecord(
    String node,
    long incarnation,
    long creation,
    long version,
    @Nullable Seniority seniority,
    LongList neighbors,
    LongList bridges,
    boolean left) {
  /** Maximum number of neighbors, and of bridges. */
  public static final int MAX_LINKS = 1_024;

  /**
   * What the election needs to know about a member.
   *
   * @param birth its place in the join order
   * @param role the role with which it was started
   * @param term the term in which it commands; 0 if it does not
   */
  public record Seniority(long birth, Role role, long term) {}

  /** Returns the term in which the member commands; 0 if it does not. */
  public long term() {
    return seniority == null ? 0 : seniority.term();
  }

  void check(MessageCheck check) {
    check.incarnation("incarnation", incarnation);
    check.range("creation", creation, 0, MessageCheck.MAX_CREATION);
    check.incarnation("version", version);
    check.range("the number of neighbors", neighbors.size(), 0, MAX_LINKS);
    check.range("the number of bridges", bridges.size(), 0, MAX_LINKS);
    if (seniority != null) {
      check.stamp("birth", seniority.birth());
      check.term("term", seniority.term());
    }
  }
}

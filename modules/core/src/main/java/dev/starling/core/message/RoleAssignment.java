package dev.starling.core.message;

import dev.starling.core.api.Role;

/**
 * A role that was assigned to one incarnation of a node.
 *
 * @param incarnation the process that has the role; a later process with the same node name does
 *     not have it
 * @param stamp when it was assigned, as a hybrid clock timestamp; the latest assignment of a node
 *     counts
 * @param writer the node that assigned the role; decides between equal stamps
 */
public record RoleAssignment(String node, long incarnation, Role role, long stamp, String writer) {
  /** Returns whether this assignment replaces {@code other}, which is for the same node. */
  public boolean replaces(RoleAssignment other) {
    return stamp != other.stamp ? stamp > other.stamp : writer.compareTo(other.writer) > 0;
  }
}

package dev.starling.core.topology;

import dev.starling.core.api.Role;
import dev.starling.core.message.RoleAssignment;
import dev.starling.core.port.Now;
import dev.starling.crdt.HybridClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Assigned roles. For each node the newest assignment counts. */
final class RoleTable {
  static final int MAX_ASSIGNMENTS = 1_024;

  private final String self;
  private final Map<String, RoleAssignment> assignments = new TreeMap<>();
  private long highestStamp;

  RoleTable(String self) {
    this.self = self;
  }

  /** Assigns a role, and returns the assignments that changed. */
  List<RoleAssignment> assign(Now now, String node, long incarnation, Role role) {
    List<RoleAssignment> news = new ArrayList<>();
    if (role == Role.COMMANDER) {
      for (RoleAssignment other : List.copyOf(assignments.values())) {
        if (other.role() == Role.COMMANDER && !other.node().equals(node)) {
          add(news, now, other.node(), other.incarnation(), Role.AUTO);
        }
      }
    }
    add(news, now, node, incarnation, role);
    return news;
  }

  private void add(List<RoleAssignment> news, Now now, String node, long incarnation, Role role) {
    long stamp = Math.max(HybridClock.stamp(now.epochMillis(), 0), highestStamp + 1);
    RoleAssignment assignment = new RoleAssignment(node, incarnation, role, stamp, self);
    take(assignment);
    news.add(assignment);
  }

  /** Adds the assignments that are newer than the known ones, and returns those. */
  List<RoleAssignment> merge(List<RoleAssignment> received) {
    List<RoleAssignment> news = new ArrayList<>();
    for (RoleAssignment assignment : received) {
      RoleAssignment known = assignments.get(assignment.node());
      if ((known == null || assignment.replaces(known)) && take(assignment)) {
        news.add(assignment);
      }
    }
    return news;
  }

  private boolean take(RoleAssignment assignment) {
    highestStamp = Math.max(highestStamp, assignment.stamp());
    assignments.put(assignment.node(), assignment);
    if (assignments.size() <= MAX_ASSIGNMENTS) {
      return true;
    }
    RoleAssignment oldest = assignment;
    for (RoleAssignment other : assignments.values()) {
      oldest = oldest.replaces(other) ? other : oldest;
    }
    assignments.remove(oldest.node());
    return !oldest.equals(assignment);
  }

  boolean isEmpty() {
    return assignments.isEmpty();
  }

  List<RoleAssignment> all() {
    return List.copyOf(assignments.values());
  }

  /** The role assigned to that incarnation; {@code AUTO} if none. */
  Role assigned(String node, long incarnation) {
    RoleAssignment assignment = assignments.get(node);
    return assignment != null && assignment.incarnation() == incarnation
        ? assignment.role()
        : Role.AUTO;
  }

  /** The assignment of that incarnation; null if there is none. */
  @Nullable RoleAssignment assignment(String node, long incarnation) {
    RoleAssignment assignment = assignments.get(node);
    return assignment != null && assignment.incarnation() == incarnation ? assignment : null;
  }

  /** The role of a node while it does not command. */
  Role shown(String node, long incarnation, Role started) {
    Role assigned = assigned(node, incarnation);
    Role role = assigned == Role.AUTO ? started : assigned;
    return role == Role.OBSERVER || role == Role.RELAY ? role : Role.WINGMATE;
  }

  Rank rank(long birth, String node, long incarnation) {
    int tier =
        switch (assigned(node, incarnation)) {
          case COMMANDER -> 0;
          case WINGMATE -> 2;
          default -> 1;
        };
    return new Rank(tier, false, birth, node, incarnation);
  }
}

package dev.starling.swarm.internal.events;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A binary heap whose members know their index, so that one can move or leave in logarithmic time
 * and without allocation. Not thread-safe.
 *
 * @param <M> the type of the members
 */
final class PlaceHeap<M extends PlaceHeap.Member> {
  /** Ordered by place, and then by turn. Only the heap changes the fields. */
  static class Member {
    long place;
    long turn;
    int index = -1;

    final boolean isPlaced() {
      return index >= 0;
    }

    final boolean isBefore(Member other) {
      return place < other.place || (place == other.place && turn < other.turn);
    }
  }

  private final List<M> members = new ArrayList<>();

  /** Adds or moves a member. */
  void put(M member, long place, long turn) {
    member.place = place;
    member.turn = turn;
    if (!member.isPlaced()) {
      member.index = members.size();
      members.add(member);
    }
    if (members.size() > 1) {
      settle(member, member.index);
    }
  }

  void remove(M member) {
    if (member.isPlaced()) {
      M last = members.remove(members.size() - 1);
      if (last.index != member.index) {
        settle(last, member.index);
      }
      member.index = -1;
    }
  }

  private void settle(M member, int start) {
    int index = start;
    while (index > 0 && member.isBefore(members.get((index - 1) / 2))) {
      set(index, members.get((index - 1) / 2));
      index = (index - 1) / 2;
    }
    for (int size = members.size(), left = 2 * index + 1; left < size; left = 2 * index + 1) {
      M child = members.get(left);
      M right = left + 1 < size ? members.get(left + 1) : child;
      child = right.isBefore(child) ? right : child;
      if (!child.isBefore(member)) {
        break;
      }
      int below = child.index;
      set(index, child);
      index = below;
    }
    set(index, member);
  }

  private void set(int index, M member) {
    members.set(index, member);
    member.index = index;
  }

  /** Returns the first member that passes a test. The time grows with those that fail it. */
  <A> @Nullable M first(BiPredicate<M, A> test, A argument) {
    return firstFrom(0, test, argument);
  }

  private <A> @Nullable M firstFrom(int index, BiPredicate<M, A> test, A argument) {
    M member = index < members.size() ? members.get(index) : null;
    if (member == null || test.test(member, argument)) {
      return member;
    }
    M left = firstFrom(2 * index + 1, test, argument);
    M right = firstFrom(2 * index + 2, test, argument);
    return left == null || (right != null && right.isBefore(left)) ? right : left;
  }

  M top() {
    return members.get(0);
  }

  int size() {
    return members.size();
  }

  void clear() {
    members.clear();
  }
}

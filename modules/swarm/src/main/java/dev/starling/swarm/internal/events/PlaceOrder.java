package dev.starling.swarm.internal.events;

import java.util.Comparator;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Members in the order of their places. Not thread-safe.
 *
 * @param <M> the type of the members
 */
final class PlaceOrder<M extends PlaceOrder.Member> {
  /** Ordered by place, and then by turn. Only the order changes the fields. */
  static class Member {
    long place;
    long turn;

    /** Tells equal places apart; 0 outside of an order. */
    long entry;

    final boolean isPlaced() {
      return entry > 0;
    }

    final boolean isBefore(Member other) {
      return place < other.place || (place == other.place && turn < other.turn);
    }
  }

  private final TreeSet<M> members =
      new TreeSet<>(
          Comparator.<M>comparingLong(each -> each.place)
              .thenComparingLong(each -> each.turn)
              .thenComparingLong(each -> each.entry));
  private long entries;

  /** Adds or moves a member. */
  void put(M member, long place, long turn) {
    remove(member);
    member.place = place;
    member.turn = turn;
    member.entry = ++entries;
    members.add(member);
  }

  void remove(M member) {
    if (member.isPlaced()) {
      members.remove(member);
      member.entry = 0;
    }
  }

  /** Returns the first member that passes a test. The time grows with those that fail it. */
  <A> @Nullable M first(BiPredicate<M, A> test, A argument) {
    for (M each : members) {
      if (test.test(each, argument)) return each;
    }
    return null;
  }

  M top() {
    return members.first();
  }

  int size() {
    return members.size();
  }

  void clear() {
    members.clear();
  }
}

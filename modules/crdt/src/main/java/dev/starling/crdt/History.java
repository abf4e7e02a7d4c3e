package dev.starling.crdt;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The entries of one node in a {@link VersionVector}, as a list from the latest incarnation back.
 * Immutable. Vectors differ in their latest incarnations, so they share the rest of the list, and a
 * comparison ends where the digests agree.
 *
 * <p>Each element also points to one further back, so that a search takes logarithmic time. Source:
 * E. W. Myers, An Applicative Random-Access Stack, 1983.
 */
final class History {
  static final History NONE = new History();

  final long incarnation;
  final long counter;
  final History earlier;
  final int size;

  /** The sum of the digests of this entry and all earlier ones. */
  final long digest;

  /** The only entry that can be {@link VersionVector#ALL}. */
  final History oldest;

  private final History jump;

  private History() {
    incarnation = Long.MIN_VALUE;
    counter = 0;
    size = 0;
    digest = 0;
    earlier = this;
    oldest = this;
    jump = this;
  }

  private History(History earlier, long incarnation, long counter, long entryDigest) {
    this.incarnation = incarnation;
    this.counter = counter;
    this.earlier = earlier;
    size = earlier.size + 1;
    digest = earlier.digest + entryDigest;
    oldest = earlier.isEmpty() ? this : earlier.oldest;
    History far = earlier.jump;
    jump = earlier.size - far.size == far.size - far.jump.size ? far.jump : earlier;
  }

  static long digestOf(Replica replica, long counter) {
    return Digests.finish(Digests.step(replica.digest(), counter));
  }

  boolean isEmpty() {
    return size == 0;
  }

  boolean isSame(History that) {
    return size == that.size && digest == that.digest;
  }

  /** Adds a later incarnation. A retired one replaces all others. */
  History plus(Replica replica, long changes) {
    return plus(replica.incarnation(), changes, digestOf(replica, changes));
  }

  private History plus(long later, long changes, long entryDigest) {
    return new History(changes == VersionVector.ALL ? NONE : this, later, changes, entryDigest);
  }

  /** Adds the latest entry of each list. They must ascend. */
  History plusAll(Iterable<History> entries) {
    History all = this;
    for (History entry : entries) {
      all =
          entry.earlier == all
              ? entry
              : all.plus(entry.incarnation, entry.counter, entry.digest - entry.earlier.digest);
    }
    return all;
  }

  /** Goes back for as long as the latest entry has at least that incarnation. */
  private History backTo(long least) {
    History at = this;
    while (at.size > 1 && at.earlier.incarnation >= least) {
      at = !at.jump.isEmpty() && at.jump.incarnation >= least ? at.jump : at.earlier;
    }
    return at;
  }

  /** Same as {@link VersionVector#get}. */
  long get(long wanted) {
    History at = backTo(wanted);
    boolean retired = at.counter == VersionVector.ALL && at.incarnation > wanted;
    return retired || at.incarnation == wanted ? at.counter : 0;
  }

  /** Returns the entries up to and including an incarnation. */
  History upTo(long through) {
    History at = backTo(through);
    return at.incarnation > through ? at.earlier : at;
  }

  /** Returns the oldest entries. */
  History first(int count) {
    History at = this;
    while (at.size > count) {
      at = at.jump.size >= count ? at.jump : at.earlier;
    }
    return at;
  }

  History without(long unwanted) {
    Deque<History> later = new ArrayDeque<>();
    History at = this;
    for (; at.incarnation > unwanted; at = at.earlier) {
      later.push(at);
    }
    return at.incarnation == unwanted ? at.earlier.plusAll(later) : this;
  }

  /** Goes back to the latest entry that exceeds {@code that}. The result is empty if none does. */
  History latestBeyond(History that) {
    History theirs = that;
    for (History at = this; !at.isEmpty(); at = at.earlier) {
      theirs = theirs.backTo(at.incarnation);
      long known = theirs.get(at.incarnation);
      if (known < at.counter) {
        return at;
      } else if (known == VersionVector.ALL || at.isSame(theirs)) {
        break;
      }
    }
    return NONE;
  }

  /** Returns the entries that exceed {@code that}, ascending. */
  Deque<History> beyond(History that) {
    Deque<History> newer = new ArrayDeque<>(2);
    for (History at = latestBeyond(that); !at.isEmpty(); at = at.earlier.latestBeyond(that)) {
      newer.push(at);
    }
    return newer;
  }

  History join(History that) {
    if (that.latestBeyond(this).isEmpty()) {
      return this;
    }
    Deque<History> later = new ArrayDeque<>(2);
    History ours = this;
    History theirs = that;
    while (!ours.isEmpty() && !theirs.isEmpty() && !ours.isSame(theirs)) {
      int order = Long.compare(ours.incarnation, theirs.incarnation);
      later.push(order > 0 || (order == 0 && ours.counter > theirs.counter) ? ours : theirs);
      ours = order >= 0 ? ours.earlier : ours;
      theirs = order <= 0 ? theirs.earlier : theirs;
    }
    return (theirs.isEmpty() ? ours : theirs).plusAll(later);
  }

  /** Returns an equal list that ends in the elements of {@code that}, as far as they are equal. */
  History sharing(History that) {
    if (isSame(that)) {
      return that;
    } else if (!oldest.isSame(that.oldest)) {
      return this;
    }
    Deque<History> later = new ArrayDeque<>(2);
    History theirs = that.first(size);
    for (History at = this; !at.isSame(theirs); at = at.earlier) {
      later.push(at);
      theirs = theirs.first(at.size - 1);
    }
    return theirs.plusAll(later);
  }
}

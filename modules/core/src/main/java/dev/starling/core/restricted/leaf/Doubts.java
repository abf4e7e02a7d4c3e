package dev.starling.core.restricted.leaf;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Mark;
import dev.starling.core.message.FeedMessage.Standing;
import java.util.ArrayList;
import java.util.List;

/** Tells which keys of a leaf depend on rounds that the base of a feed lacks. */
final class Doubts {
  private final LeafStore store;
  private final Conversion conversion;
  private final Mark base;

  /** The last rounds that the base had when the feed opened; none if it has not told them. */
  private final List<Mark> lastRounds = new ArrayList<>();

  private boolean isBehind;

  /**
   * Begins before the answer of the base.
   *
   * @param base any round of its present process
   */
  Doubts(LeafStore store, Conversion conversion, Mark base) {
    this.store = store;
    this.conversion = conversion;
    this.base = base;
  }

  void handleOpened(FeedMessage.Open request, FeedMessage.Opened answer) {
    isBehind = answer.standing() == Standing.BEHIND;
    List<Mark> named = request.named();
    for (int i = 0; i < Math.min(named.size(), answer.has().size()); i++) {
      lastRounds.add(new Mark(named.get(i).node(), named.get(i).creation(), answer.has().get(i)));
    }
  }

  boolean baseHas(Mark mark) {
    return mark.isOfSameProcess(base) || KeyRounds.isCovered(mark, lastRounds);
  }

  /** The keys of a former replica have no rounds before its first comparison has ended. */
  boolean includes(OverlayKey key) {
    return !conversion.isDone() || !store.rounds().isKnown(key, this::baseHas);
  }

  /** Returns whether a removal needs no repeat. A base that tells no rounds would ignore that. */
  boolean isSureRemoval(OverlayKey key) {
    return !lastRounds.isEmpty() && !mayHaveValueElsewhere(key);
  }

  /** A removal takes only the values that its base has, so such a value would return. */
  private boolean mayHaveValueElsewhere(OverlayKey key) {
    return includes(key)
        || store.mayBeUnanswered(key)
        || store.rounds().removedStamp(key) == KeyRounds.HIDES;
  }

  /** A round of the base has given a key its present value. */
  void handleWritten(OverlayKey key, Mark round) {
    store.rounds().put(key, round, isBehind && mayHaveValueElsewhere(key) ? KeyRounds.HIDES : 0);
  }

  /**
   * A round of the base has removed a value.
   *
   * @param stamp the timestamp of that value if this leaf has removed it, so that it can repeat the
   *     removal; otherwise 0. To repeat the removals of others would undo the restore of a backup
   *     after a mistaken deletion
   */
  void handleRemoved(OverlayKey key, Mark round, long stamp) {
    store.rounds().put(key, round, stamp);
  }
}

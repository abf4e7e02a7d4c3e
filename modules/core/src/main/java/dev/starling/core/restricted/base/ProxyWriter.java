package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.FeedMessage.Standing;
import dev.starling.core.message.MessageCheck;
import dev.starling.core.message.Room;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.Scope;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.HybridClock;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Decides on the writes of restricted leaves, and stages them as writes of this base. */
record ProxyWriter(FeedParts parts) {

  /** Returns the numbers of the writes that must wait, and the room that each needs. */
  Map<Long, Long> stage(Now now, ServedFeed feed, FeedMessage.Writes batch) {
    try {
      return stage(now, feed, batch, feed.room());
    } catch (OverlayException full) {
      feed.handleStoreFull(now);
      return stage(now, feed, batch, Room.NONE);
    }
  }

  private Map<Long, Long> stage(Now now, ServedFeed feed, FeedMessage.Writes batch, Room room) {
    long present = HybridClock.stamp(parts.writes().clockMillis(now), 0);
    AppliedNumbers applied = new AppliedNumbers(feed.appliedKey, parts.store());
    Map<OverlayKey, Item> changes = new LinkedHashMap<>();
    Map<Long, Long> delayed = new TreeMap<>();
    Set<Long> sure = new HashSet<>();
    batch.sure().forEach(sure::add);
    Room left = room;
    for (int i = 0; i < batch.items().size(); i++) {
      Item item = batch.items().get(i);
      long number = batch.numbers().get(i);
      if (!isAllowed(now, feed, item) || changes.containsKey(item.key())) {
        delayed.put(number, MessageCheck.MAX_COUNT);
        continue;
      } else if (applied.contains(batch.series(), number)) {
        parts.store().writes(feed.appliedKey).forEach(note -> feed.relyOn(note.dot()));
        continue;
      }
      var old = parts.store().write(item.key());
      if (feed.standing == Standing.BEHIND && item.value() == null) {
        if (!sure.contains(number)) {
          delayed.put(number, 0L); // The value that it removes may be yet to arrive.
        }
      } else if (feed.standing == Standing.BEHIND && followsFutureValue(item, present)) {
        // It must not show under a lower timestamp, or its repeat would replace what has followed.
        delayed.put(number, 0L);
        continue;
      }
      long growth =
          Scope.bytes(item.key(), item.value())
              - Scope.bytes(item.key(), old == null ? null : old.value());
      if (old != null
          && (item.value() == null ? item.stamp() < old.stamp() : item.stamp() <= old.stamp())) {
        continue;
      }
      Room.Part part = feed.scope.partOf(item.key());
      if (growth > 0 && growth > Math.min(room.bytes(part), left.bytes(part))) {
        delayed.put(number, growth);
      } else {
        left = left.minus(part, growth);
        changes.put(
            item.key(),
            plausible(item, old == null ? present : Math.max(present, old.stamp() + 1)));
      }
    }
    changes.put(feed.appliedKey, applied.with(batch, delayed.keySet(), present));
    parts.writes().stage(now, changes.values(), !room.equals(Room.NONE));
    return delayed;
  }

  /** Only a timestamp that was raised above another has a counter. Lowering it would undo that. */
  private static boolean followsFutureValue(Item item, long present) {
    long whole = HybridClock.stamp(HybridClock.millisOf(item.stamp()), 0);
    return whole > present && item.stamp() > whole;
  }

  private static Item plausible(Item item, long latestStamp) {
    long ttlMillis =
        item.value() != null && SharedKey.isShared(item.key())
            ? SharedEntry.ttlMillis(item.value())
            : 0;
    return new Item(
        item.key(),
        Math.min(item.stamp(), latestStamp),
        item.value(),
        Math.min(item.lifeMillis(), ttlMillis),
        null);
  }

  /**
   * The leaf has read its grants before it has opened the feed, so only a faulty one fails here.
   */
  private boolean isAllowed(Now now, ServedFeed feed, Item item) {
    if (feed.scope.mayWrite(item.key()) && Scope.isWellFormed(item)) {
      return true;
    }
    parts
        .problems()
        .occurred(
            now,
            ProblemCause.WRITE_FORBIDDEN,
            feed.node,
            1,
            "its write of "
                + Scope.describe(item.key())
                + " is refused, because it is malformed or no grant allows it; check that leaf");
    return false;
  }
}

package dev.starling.core.restricted.leaf;

import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.FeedMessage.Standing;
import dev.starling.core.message.LongList;
import dev.starling.core.message.Room;
import dev.starling.core.overlay.Durability;
import dev.starling.core.port.Now;
import dev.starling.core.restricted.Batch;
import dev.starling.core.restricted.FeedParts;
import dev.starling.crdt.HybridClock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leaf's end of one feed, upward: sends the unconfirmed writes in order, one batch at a time.
 */
final class Upload {
  /** With its note, a batch of small values becomes one delta at the base. */
  private static final int BATCH_BYTES = 12_000;

  private final FeedParts parts;
  private final LeafStore store;
  private final AckWaits acks;
  private final BaseClock clock;
  private final Download download;
  private final Consumer<FeedMessage> base;
  private final boolean isBehind;
  private final List<Unconfirmed> sent = new ArrayList<>();
  private long sentNanos;

  /** The room that the base has last told; null once delayed writes have been tried against it. */
  private @Nullable Room room;

  /** The highest number that a delayed write has got. */
  private long retried;

  /**
   * Begins with the answer of a base.
   *
   * @param base sends a message, unless the feed has ended
   */
  Upload(
      FeedParts parts,
      LeafStore store,
      AckWaits acks,
      BaseClock clock,
      Download download,
      FeedMessage.Opened opened,
      Consumer<FeedMessage> base) {
    this.parts = parts;
    this.store = store;
    this.acks = acks;
    this.clock = clock;
    this.download = download;
    this.base = base;
    this.isBehind = opened.standing() == Standing.BEHIND;
    this.room = opened.room();
    acks.handleOpened(opened.standing());
  }

  boolean awaitsAnswer() {
    return !sent.isEmpty();
  }

  /** Returns when the last batch was made, on the clock of {@link Now#elapsedNanos}. */
  long sentNanos() {
    return sentNanos;
  }

  /** The feed ends. */
  void end() {
    store.handleUnanswered(sent);
  }

  void handleRoom(Room told) {
    room = told;
  }

  /** Lets those delayed writes go that have expired, and so need no room any more. */
  void look() {
    if (room == null) {
      room = Room.NONE;
    }
  }

  void sendNext(Now now) {
    acks.ask(base);
    if (awaitsAnswer() || parts.durability().refusal(now) != null) {
      return;
    }
    if (room != null && store.ready.floorKey(retried) == null) {
      retryDelayed(now, room);
      room = null;
    }
    if (store.ready.isEmpty()) {
      return;
    }
    FeedMessage.Writes batch = nextBatch(now);
    removeExpired(now, batch);
    sentNanos = now.elapsedNanos();
    // Its numbers and times must be on disk before a base acts on them.
    parts
        .durability()
        .afterAll(
            now,
            new Durability.Callback() {
              @Override
              public void stored(Now at) {
                base.accept(batch);
              }

              @Override
              public void refused(Now at, String why) {
                sent.clear();
              }
            });
  }

  private FeedMessage.Writes nextBatch(Now now) {
    Batch batch = new Batch(BATCH_BYTES);
    long series = store.ready.firstEntry().getValue().series();
    List<Long> sure = new ArrayList<>();
    for (Unconfirmed write : store.ready.values()) {
      if (batch.isFull() || write.series() != series) {
        break;
      }
      Item item = toItem(now, write);
      sent.add(write);
      batch.add(item);
      if (isBehind && item.value() == null && download.doubts().isSureRemoval(write.key())) {
        sure.add(write.number());
      }
    }
    boolean awaited = !acks.isEmpty() || sent.size() < store.ready.size();
    return new FeedMessage.Writes(
        series,
        LongList.copyOf(sent.stream().map(Unconfirmed::number).toList()),
        batch.items,
        awaited,
        LongList.copyOf(sure));
  }

  /** The time of the base can show that a value has expired. The base would not send that back. */
  private void removeExpired(Now now, FeedMessage.Writes batch) {
    boolean any = false;
    for (Item item : batch.items()) {
      if (item.value() == null && parts.store().get(item.key()) != null) {
        store.change(item);
        any = true;
      }
    }
    if (any) {
      store.flush(now);
    }
  }

  private Item toItem(Now now, Unconfirmed write) {
    var value = parts.store().write(write.key());
    return value == null
        ? Item.removal(write.key(), write.stamp())
        : parts.writes().toItem(now, value);
  }

  /** Gives new numbers to as many delayed writes as fit into the room, and into one batch. */
  private void retryDelayed(Now now, Room told) {
    Batch batch = new Batch(BATCH_BYTES);
    Room left = told;
    for (Unconfirmed write : List.copyOf(store.delayed.values())) {
      boolean removes = parts.store().get(write.key()) == null;
      boolean isEarly =
          write.neededBytes() == 0 && HybridClock.millisOf(write.stamp()) >= clock.millis(now);
      boolean isSure = !isBehind || (removes && download.doubts().isSureRemoval(write.key()));
      Room.Part part = download.scope().partOf(write.key());
      boolean fits = write.neededBytes() <= left.bytes(part);
      if (!batch.isFull() && ((removes || isEarly) ? isSure : fits)) {
        left = left.minus(part, removes ? 0 : write.neededBytes());
        batch.add(toItem(now, write));
        store.put(store.numbered(write));
        retried = store.lastNumber();
      }
    }
    if (!batch.items.isEmpty()) {
      store.flush(now);
    }
  }

  void handleWritten(Now now, FeedMessage.Written written) {
    for (Unconfirmed write : sent) {
      Long neededBytes = written.delayed().get(write.number());
      boolean isNewest = store.ready.containsKey(write.number());
      if (neededBytes == null) {
        acks.handleConfirmed(write.key(), write.number());
        FeedMessage.Mark round = download.markOf(written.round());
        if (isNewest && parts.store().get(write.key()) == null) {
          download.doubts().handleRemoved(write.key(), round, write.stamp());
        } else {
          download.doubts().handleWritten(write.key(), round);
        }
        if (isNewest) {
          store.remove(write);
        }
      } else if (isNewest) {
        store.put(write.delayed(neededBytes));
      }
    }
    // A vehicle that never runs for long would collect more series than a base remembers.
    boolean mayRepeat = store.isOfThisProcess(sent.get(0));
    sent.clear();
    room = written.room();
    if (mayRepeat && written.delayed().isEmpty()) {
      store.flushLater(now);
    } else {
      store.flush(now); // After further batches, the base would take delayed writes for repeats.
    }
  }
}

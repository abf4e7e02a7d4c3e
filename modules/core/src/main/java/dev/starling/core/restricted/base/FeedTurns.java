package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.port.Now;
import dev.starling.core.restricted.FeedParts;
import dev.starling.crdt.CausalStore;
import java.util.LinkedHashSet;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides when each feed may send. A leaf gets changes at most once in its sync interval. If more
 * is to be sent than fits into a step, the feeds queue, and send one share each.
 */
final class FeedTurns {
  private final FeedParts parts;
  private final ChangeLogs logs;
  private final Function<String, @Nullable ServedFeed> feeds;
  private final Consumer<String> watch;

  /** The feeds with changes that wait for their turn. */
  private final NavigableSet<ServedFeed> turns =
      new TreeSet<>((a, b) ->
          a.turnNanos == b.turnNanos
              ? a.node.compareTo(b.node)
              : Long.signum(a.turnNanos - b.turnNanos));

  /** The feeds whose link has room, and that wait for the event loop. */
  private final Set<ServedFeed> queue = new LinkedHashSet<>();

  /** Links ask in any input, so all inputs between two timers share one slice. */
  private Slice slice;

  /** The feed that may pass the queue for one share. */
  private @Nullable ServedFeed called;

  /** What the slice has left when that share is used. */
  private int shareEnd;

  FeedTurns(
      FeedParts parts,
      ChangeLogs logs,
      Function<String, @Nullable ServedFeed> feeds,
      Consumer<String> watch) {
    this.watch = watch;
    this.parts = parts;
    this.slice = new Slice(parts.slices());
    this.logs = logs;
    this.feeds = feeds;
  }

  void remove(ServedFeed feed) {
    turns.remove(feed);
    queue.remove(feed);
  }

  /** Notes what a feed waits for now: a look, its next turn, or news. */
  void schedule(ServedFeed feed) {
    if (feed.needsLook()) {
      watch.accept(feed.node);
    }
    if (feed.hasEndedEmptyTurn()) {
      turns.remove(feed); // Its place there depends on the time that changes now.
      feed.forgetEmptyTurn();
    }
    boolean hasNews = feed.changes.hasNews();
    feed.changes.setIdle(!hasNews);
    if (hasNews && !feed.holdsNextTurn()) {
      turns.add(feed);
    }
  }

  @Nullable Message poll(
      Now now,
      ServedFeed feed,
      CausalStore<OverlayKey, Value.Dictionary> store,
      boolean isLogged,
      long round,
      int maxBytes) {
    if (!feed.hasWork()) {
      return null;
    } else if (feed != called && !(queue.isEmpty() && slice.hasRoom())) {
      queue.add(feed);
      return null;
    }
    slice.spend(Slice.LEAF);
    Message message = feed.poll(now, store, isLogged, round, maxBytes, slice);
    called = slice.left() > shareEnd ? called : null;
    schedule(feed);
    if (message == null && feed.hasWork()) {
      queue.add(feed);
    }
    return message;
  }

  long untilNextNanos(Now now) {
    return queue.isEmpty() && logs.grown.isEmpty() ? untilTurnNanos(now) : 0;
  }

  private long untilTurnNanos(Now now) {
    return turns.isEmpty() ? Long.MAX_VALUE : turns.first().turnNanos - now.nanos();
  }

  /**
   * Begins the turns that are due. Their first messages pass the queue, as most turns are short.
   */
  void beginTurns(Now now, CausalStore<OverlayKey, Value.Dictionary> store) {
    wake();
    slice = new Slice(parts.slices());
    while (slice.hasRoom() && untilTurnNanos(now) <= 0) {
      ServedFeed feed = Objects.requireNonNull(turns.pollFirst());
      slice.spend(Slice.LEAF / 4);
      boolean waits = feed.changes.isInTurn();
      if (!feed.holdsNextTurn()) {
        feed.beginTurn(now, store, slice);
      }
      schedule(feed);
      if (!waits && feed.changes.isInTurn()) {
        call(now, feed);
      }
    }
  }

  private void wake() {
    for (Slice waking = new Slice(parts.slices());
        waking.hasRoom() && !logs.grown.isEmpty();
        waking.spend(2)) {
      ChangeLog log = logs.grown.iterator().next();
      logs.grown.remove(log);
      LogReader reader = log.nextToWake();
      if (reader != null) {
        schedule(Objects.requireNonNull(feeds.apply(reader.node)));
        logs.grown.add(log);
      }
    }
  }

  void serveQueue(Now now) {
    slice = new Slice(parts.slices());
    while (slice.hasRoom() && !queue.isEmpty()) {
      ServedFeed feed = queue.iterator().next();
      queue.remove(feed);
      slice.spend(1);
      call(now, feed);
    }
  }

  private void call(Now now, ServedFeed feed) {
    called = feed;
    shareEnd = slice.left() - Slice.SHARE;
    parts.links().wake(feed.node, Lane.STATE);
    parts.links().pull(now, feed.node);
    called = null;
  }
}

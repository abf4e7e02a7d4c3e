package dev.starling.swarm.internal.messaging;

import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.swarm.internal.events.BufferMemory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The fresh critical messages that handlers get while the program is still adding handlers. They
 * cannot wait as stored ones do, because the start may depend on them. So each goes to the present
 * handlers at once, and is kept for those that follow. Its confirmation is held until the start
 * ends: if the start fails, the sender still has it for the next process.
 *
 * <p>Guarded by its {@link MessageInbox}.
 */
final class StartBacklog {
  private enum Phase {
    /** No start is under way. */
    CLOSED,
    /** Messages are kept, and their confirmations are held. */
    HOLDING,
    /** The start takes long, perhaps for a confirmation. Messages are kept, but confirmed. */
    KEEPING
  }

  /** A kept message. */
  static final class Entry {
    final Waiting waiting;

    /** Its unfinished calls of handlers, and one more while its confirmation is held. */
    private int open = 1;

    private boolean failed;
    private boolean answered;

    private Entry(Waiting waiting) {
      this.waiting = waiting;
    }
  }

  /** A call that a late handler is owed. */
  record Replay(Entry entry, Consumer<MessageReceived> handler) {}

  private final List<Entry> kept = new ArrayList<>();
  private final Deque<Entry> held = new ArrayDeque<>(0);
  private final Deque<Replay> replays = new ArrayDeque<>(0);
  private final Acknowledgements acknowledgements;
  private final String self;
  private final long maxBytes;
  private Phase phase = Phase.CLOSED;
  private long keptBytes;
  private boolean incomplete;

  /**
   * Creates a backlog that keeps nothing until {@link #begin}.
   *
   * @param maxBytes no confirmed message is kept beyond this memory; the core bounds the others
   */
  StartBacklog(Acknowledgements acknowledgements, String self, long maxBytes) {
    this.acknowledgements = acknowledgements;
    this.self = self;
    this.maxBytes = maxBytes;
  }

  /** The start has begun, or has made progress. */
  void begin() {
    phase = Phase.HOLDING;
  }

  /** Handlers are about to get a message. Returns null unless it is kept. */
  @Nullable Entry keep(Waiting waiting) {
    if (phase == Phase.CLOSED || waiting.stored != null || !waiting.isCritical()) {
      return null;
    }
    // A message of this node ends with a failed start anyway, and the start may await its outcome.
    boolean holds = phase == Phase.HOLDING && !waiting.from().equals(self);
    if (!holds && (kept.size() >= MessageInbox.MAX_WAITING || keptBytes >= maxBytes)) {
      incomplete = true;
      return null;
    }
    Entry entry = new Entry(waiting);
    kept.add(entry);
    keptBytes += BufferMemory.bytes(waiting.message);
    if (holds) {
      entry.open++;
      held.add(entry);
    }
    return entry;
  }

  /** Owes a new handler all kept messages. */
  void addHandler(Consumer<MessageReceived> handler) {
    for (Entry entry : kept) {
      entry.open++;
      replays.add(new Replay(entry, handler));
    }
  }

  /** Returns whether a new handler misses messages of a start. */
  boolean isIncomplete() {
    return incomplete;
  }

  boolean hasReplays() {
    return !replays.isEmpty();
  }

  /**
   * Removes the next call. It comes before any other message, so that each handler keeps the order.
   */
  Replay takeReplay() {
    return replays.remove();
  }

  /** A call has ended. The last one confirms the message, unless that is held. */
  void finish(Entry entry, boolean failed) {
    entry.failed |= failed;
    if (--entry.open == 0 && !entry.answered) {
      entry.answered = true;
      acknowledgements.add(entry.waiting.message.number(), entry.failed);
    }
  }

  /** Returns whether it holds the confirmation of a message that had arrived by that time. */
  boolean holdsSince(long nanos) {
    return !held.isEmpty() && held.element().waiting.atNanos() - nanos <= 0;
  }

  /**
   * Holds no confirmation until the start makes progress. Later handlers still get the messages.
   */
  void release() {
    phase = Phase.KEEPING;
    while (!held.isEmpty()) {
      finish(held.remove(), false);
    }
    acknowledgements.flush();
  }

  /** The program has added its handlers. Each message is confirmed once they have all had it. */
  void end() {
    release();
    phase = Phase.CLOSED;
    incomplete |= !kept.isEmpty();
    kept.clear();
    keptBytes = 0;
  }
}

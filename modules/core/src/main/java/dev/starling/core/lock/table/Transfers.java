package dev.starling.core.lock.table;

import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockEntry;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.LockMessage.Prolonged;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Carries versions of the table between nodes. A whole table travels in parts and in another lane,
 * so that neither its size nor a slow link holds up the votes. The changes after it can therefore
 * arrive first, and wait here. To the protocol, all this is only a delay of messages.
 */
public final class Transfers {
  /** So many of the longest entries fit into a message. */
  public static final int PART_ENTRIES = 256;

  /** What the changes that wait for their table may take. Beyond it, the table is sent again. */
  private static final int MAX_EARLY_BYTES = LockChanges.LARGE_LOCK_BYTES;

  /** What a change takes besides its entries. */
  private static final int CHANGE_BYTES = 100;

  /** A change that has overtaken its table. */
  public record Early(String from, LockMessage.Store store) {
    private long bytes() {
      Prolonged prolonged = store.prolonged();
      return CHANGE_BYTES
          + (prolonged == null
              ? store.locks().bytes()
              : prolonged.node().length() + (long) Long.BYTES * prolonged.except().size());
    }
  }

  /** The last table in parts to one node, for the commander of a term. */
  private static final class Sent {
    final long term;
    final boolean large;

    /** When some of it was last seen waiting for the link. */
    long writingNanos;

    Sent(Now now, long term, boolean large) {
      this.term = term;
      this.large = large;
      this.writingNanos = now.nanos();
    }
  }

  /** The parts so far from one node. */
  private static final class Received {
    final LockMessage.Part first;
    final List<LockEntry> entries = new ArrayList<>();
    long bytes;

    Received(LockMessage.Part first) {
      this.first = first;
    }

    boolean continuesWith(LockMessage.Part part) {
      return part.offset() == entries.size()
          && part.total() == first.total()
          && part.fetch() == first.fetch()
          && part.locks().with(List.of()).equals(first.locks().with(List.of()));
    }
  }

  private final Predicate<String> sendsParts;
  private final ProtocolEffects effects;
  private final Map<String, Sent> sent = new HashMap<>();
  private final Map<String, Received> received = new HashMap<>();
  private final Queue<Early> early = new ArrayDeque<>();
  private long earlyBytes;

  public Transfers(Predicate<String> sendsParts, ProtocolEffects effects) {
    this.sendsParts = sendsParts;
    this.effects = effects;
  }

  /** Leaves out the entries of a version if the node can derive them. */
  LockMessage.Store shortest(LockChanges locks, @Nullable Prolonged prolonged) {
    return prolonged != null
        ? new LockMessage.Store(locks.with(List.of()), prolonged)
        : new LockMessage.Store(locks);
  }

  void send(Now now, String node, LockMessage.Store store) {
    if (store.prolonged() == null) {
      send(now, node, 0, store.locks());
    } else {
      effects.send(node, store);
    }
  }

  /**
   * Sends a version.
   *
   * @param fetch the term of the fetch that it answers; 0 if the node is to store it
   */
  public void send(Now now, String node, long fetch, LockChanges locks) {
    if (!locks.whole() || !locks.isBulky()) {
      effects.send(node, message(fetch, locks));
      return;
    }
    sent.put(node, new Sent(now, fetch == 0 ? locks.term() : fetch, locks.large()));
    List<LockEntry> all = locks.entries();
    for (int from = 0; from < all.size(); from += PART_ENTRIES) {
      List<LockEntry> some = all.subList(from, Math.min(from + PART_ENTRIES, all.size()));
      effects.send(node, new LockMessage.Part(fetch, from, all.size(), locks.with(some)));
    }
  }

  private static LockMessage message(long fetch, LockChanges locks) {
    return fetch == 0 ? new LockMessage.Store(locks) : new LockMessage.Copy(fetch, locks);
  }

  /**
   * Returns whether it is too early to send a table again in that term. A large one also gets two
   * leases to be read and stored.
   */
  public boolean isUnderWay(Now now, String node, long term, long leaseNanos) {
    Sent last = sent.get(node);
    if (last == null || last.term != term) {
      return false;
    }
    if (sendsParts.test(node)) {
      last.writingNanos = now.nanos();
    }
    return now.nanos() - last.writingNanos < (last.large ? 2 * leaseNanos : leaseNanos / 2);
  }

  /** Returns the message that a last part completes; otherwise null. */
  public @Nullable LockMessage handlePart(String from, LockMessage.Part part) {
    Received parts = part.offset() == 0 ? new Received(part) : received.get(from);
    received.remove(from);
    if (parts == null || !parts.continuesWith(part) || !part.locks().whole()) {
      return null;
    }
    parts.entries.addAll(part.locks().entries());
    parts.bytes += part.locks().bytes();
    if (parts.bytes > part.locks().maxBytes()) {
      return null;
    }
    if (parts.entries.size() < part.total()) {
      received.put(from, parts);
      return null;
    }
    return message(part.fetch(), part.locks().with(parts.entries));
  }

  /** Keeps a change until the next whole table has arrived. The oldest ones make room. */
  public void keep(String from, LockMessage.Store store) {
    Early change = new Early(from, store);
    early.add(change);
    earlyBytes += change.bytes();
    while (earlyBytes > MAX_EARLY_BYTES) {
      earlyBytes -= early.remove().bytes();
    }
  }

  /** Returns and forgets the changes that were kept, in their order. */
  public List<Early> takeEarly() {
    List<Early> all = List.copyOf(early);
    early.clear();
    earlyBytes = 0;
    return all;
  }

  public void handleDisconnected(String node) {
    sent.remove(node);
    received.remove(node);
  }
}

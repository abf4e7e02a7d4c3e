package dev.starling.core.outbox;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Value;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.message.StoredMessage.Verdict;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The first messages for one node, by their positions in a session, until their verdicts come. A
 * body is in memory only shortly before it leaves, and is read again if it must be repeated.
 */
final class Window {
  private static final long READ_AHEAD_BYTES = 64 << 10;
  private static final int MAX_BATCH_BYTES = 8 << 10;

  /** About the size of an item without its body. */
  private static final int ITEM_BYTES = 4;

  /** A message on which the receiver's program keeps failing. */
  record Blocker(Pending message, String reason) {}

  final WorkLimit work = new WorkLimit();

  /** That for the node's name and the borrowed ones, in the order of their turns. */
  private final List<Backlog> backlogs = new ArrayList<>(1);

  private final String to;
  private final OutboxStore store;
  private final TreeMap<Long, Pending> slots = new TreeMap<>();
  private final Map<LetterId, Value> bodies = new HashMap<>();
  private long bytes;
  private long delivered;
  private long next = 1;

  /** The position that leaves next. */
  private long cursor = 1;

  private boolean reading;
  private @Nullable Blocker blocker;

  Window(Backlog backlog, OutboxStore store) {
    this.to = backlog.to;
    backlogs.add(backlog);
    this.store = store;
  }

  boolean isEmpty() {
    return slots.isEmpty();
  }

  List<Backlog> backlogs() {
    return backlogs;
  }

  boolean hasBacklog() {
    for (int i = 0; i < backlogs.size(); i++) {
      if (!backlogs.get(i).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  boolean hasBorrowed() {
    return backlogs.size() > 1;
  }

  void borrow(Backlog backlog) {
    backlogs.add(backlog);
  }

  /** Returns the messages of that backlog that had a position. If any had, the session is over. */
  List<Pending> giveBack(Backlog backlog) {
    List<Pending> taken =
        slots.values().stream().filter(each -> each.backlog.equals(backlog)).toList();
    if (slots.values().removeIf(each -> each.backlog.equals(backlog))) {
      handleSessionEnded();
    }
    taken.forEach(Pending::handleSessionEnded);
    backlogs.remove(backlog);
    backlog.rewind();
    return taken;
  }

  /** Returns how many messages the node has confirmed. */
  long delivered() {
    return delivered;
  }

  int firstBytes() {
    return slots.isEmpty() ? 0 : slots.firstEntry().getValue().letter.bytes();
  }

  long sentUpTo() {
    return cursor - 1;
  }

  boolean awaitsVerdicts() {
    return floor() < cursor;
  }

  long floor() {
    return slots.isEmpty() ? next : slots.firstKey();
  }

  /** Counts from 1 again. Ended messages stay if the receiver may know more about them. */
  void handleSessionEnded() {
    List<Pending> before = List.copyOf(slots.values());
    slots.clear();
    blocker = null;
    bodies.clear();
    bytes = 0;
    next = 1;
    cursor = 1;
    for (Pending message : before) {
      message.handleSessionEnded();
      if (!message.hasEnded() || message.hasLeft()) {
        add(message);
      }
    }
  }

  /**
   * Gives positions to ended messages, so that they get verdicts. They leave without bodies. One
   * that is no repeat has a position already, and only that session can know of it.
   */
  void inquire(List<Pending> ended) {
    Set<Pending> present = new HashSet<>(slots.values());
    for (Pending message : ended) {
      if (message.isRepeat() && !present.contains(message) && hasFreePosition()) {
        add(message);
      }
    }
  }

  private boolean hasFreePosition() {
    return next - floor() < StoredMessage.WINDOW;
  }

  private void add(Pending message) {
    slots.put(next++, message);
    bytes += message.letter.bytes();
  }

  private @Nullable Pending remove(long position) {
    Pending message = slots.remove(position);
    if (message != null) {
      bytes -= message.letter.bytes();
      bodies.remove(message.id());
    }
    return message;
  }

  /**
   * Takes messages from the backlogs until they exceed {@code maxBytes}, and reads the next ones.
   */
  void fill(long maxBytes, Runnable whenRead) {
    long first = next;
    while (bytes <= maxBytes && hasFreePosition()) {
      Pending message = takeNext();
      if (message == null) {
        break;
      }
      add(message);
    }
    if (next > first && hasBorrowed()) {
      backlogs.add(backlogs.remove(0));
    }
    List<Pending> wanted = reading ? List.of() : toRead();
    if (!wanted.isEmpty()) {
      reading = true;
      store.take(
          wanted.stream().map(Pending::id).toList(),
          read -> {
            reading = false;
            wanted.forEach(message -> handleRead(message, read.get(message.id())));
            whenRead.run();
          });
    }
  }

  private @Nullable Pending takeNext() {
    Pending message = null;
    for (int i = 0; message == null && i < backlogs.size(); i++) {
      message = backlogs.get(i).takeNext();
    }
    return message;
  }

  /** Reads only when half of the bodies have left, since each reading syncs the disk. */
  private List<Pending> toRead() {
    List<Pending> wanted = new ArrayList<>();
    long aheadBytes = 0;
    for (Pending message : slots.tailMap(cursor).values()) {
      if (aheadBytes >= (wanted.isEmpty() ? READ_AHEAD_BYTES / 2 : READ_AHEAD_BYTES)) {
        break;
      }
      aheadBytes += message.letter.bytes();
      if (!isReady(message)) {
        wanted.add(message);
      }
    }
    return wanted;
  }

  private void handleRead(Pending message, @Nullable Value body) {
    if (message.hasEnded() || !backlogs.contains(message.backlog)) {
      return;
    }
    if (body == null) {
      message.backlog.end(message, State.DAMAGED, message.hasLeft());
    } else {
      bodies.put(message.id(), body);
    }
  }

  private boolean isReady(Pending message) {
    return message.hasEnded() || bodies.containsKey(message.id());
  }

  boolean hasBatch() {
    Pending first = slots.get(cursor);
    return first != null && isReady(first) && roomFor(first) > 0;
  }

  /** Returns how many messages may be in the batch that begins with this one. */
  private long roomFor(Pending first) {
    int most = StoredMessage.Batch.MAX_ITEMS;
    if (first.backlog.forPattern && first.hasEnded()) {
      // They cause no work, and a backlog that has expired must not hold up fresh messages.
      return slots.tailMap(cursor).values().stream()
          .limit(most)
          .takeWhile(Pending::hasEnded)
          .count();
    }
    return first.backlog.forPattern
        ? Math.min(most, work.room(slots.size() - (next - cursor)))
        : most;
  }

  void dropBodies() {
    bodies.clear();
  }

  /** Returns the body of a message, which leaves now; null if it has ended or is not read yet. */
  @Nullable Value release(Now now, Pending message) {
    Value body = bodies.remove(message.id());
    if (!message.hasEnded() && message.remainingMillis(now) <= 0) {
      message.backlog.giveUp(message, State.EXPIRED);
    }
    if (body == null || message.hasEnded()) {
      return null;
    }
    message.leave();
    return body;
  }

  /**
   * Returns the next messages, if {@link #hasBatch}.
   *
   * @param ageMillis at most the age that the session has at the receiver now
   */
  StoredMessage.Batch nextBatch(Now now, long token, long ageMillis, int maxBytes) {
    long first = cursor;
    Pending head = Objects.requireNonNull(slots.get(first));
    long series = head.id().series();
    long most = roomFor(head);
    long roomBytes = Math.min(maxBytes, MAX_BATCH_BYTES);
    List<StoredMessage.Item> items = new ArrayList<>();
    for (Pending message : slots.tailMap(first).values()) {
      roomBytes -= ITEM_BYTES + message.letter.bytes();
      boolean fits = roomBytes >= 0 && items.size() < most;
      if (!items.isEmpty() && !(fits && isReady(message) && message.id().series() == series)) {
        break;
      }
      Value body = release(now, message);
      long deadline = body == null ? 0 : Math.max(0, ageMillis + message.remainingMillis(now));
      items.add(new StoredMessage.Item(message.id().number(), deadline, message.isMarked(), body));
    }
    cursor += items.size();
    return new StoredMessage.Batch(token, first, floor(), series, items);
  }

  /** Returns the positions of messages that have ended after they left. */
  List<Long> withdrawn() {
    return slots.entrySet().stream()
        .filter(slot -> slot.getValue().hasEnded() && slot.getValue().hasLeft())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns whether a position was given to a message. */
  boolean hasUsed(long position) {
    return position < next;
  }

  /** Continues behind a position. */
  void sendAfter(long position) {
    cursor = position + 1;
  }

  /** Ends the messages that have a verdict. Returns whether there were any. */
  boolean conclude(StoredMessage.Answer answer) {
    int before = slots.size();
    answer.verdicts().forEach(this::conclude);
    while (floor() <= answer.concluded()) {
      conclude(floor(), Verdict.HANDLED);
    }
    StoredMessage.Blocked blocked = answer.blocked();
    Pending failing = blocked == null ? null : slots.get(blocked.position());
    blocker = blocked == null || failing == null ? null : new Blocker(failing, blocked.reason());
    return slots.size() < before;
  }

  /** Returns the pending message that blocks, by the last answer; null if none does. */
  @Nullable Blocker blocker() {
    return blocker == null || blocker.message().hasEnded() ? null : blocker;
  }

  private void conclude(long position, Verdict verdict) {
    Pending message = remove(position);
    if (message == null) {
      return;
    }
    if (verdict == Verdict.HANDLED) {
      delivered++;
      message.backlog.end(message, State.DELIVERED, true);
    } else {
      message.backlog.handleUnhandled(
          message, to, verdict != Verdict.SKIPPED || message.isRepeat());
    }
  }

  /** A receiver that gives no verdicts has confirmed a message, which may have been given back. */
  void handleDelivered(Pending message) {
    if (backlogs.contains(message.backlog) && message.state() != State.DELIVERED) {
      delivered++;
      message.backlog.end(message, State.DELIVERED, true);
    }
  }

  /** For receivers that give no verdicts: drops ended messages, and returns the first other one. */
  @Nullable Pending firstPending() {
    Pending first = slots.get(floor());
    while (first != null && first.hasEnded()) {
      remove(floor());
      first = slots.get(floor());
    }
    return first;
  }
}

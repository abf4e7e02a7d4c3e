package dev.starling.swarm.internal.outbox;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.outbox.Handled;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import dev.starling.core.outbox.LetterKey;
import dev.starling.core.outbox.OutboxStore;
import dev.starling.core.outbox.OutboxStore.ClockMark;
import dev.starling.swarm.internal.outbox.Change.Row;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of the outbox, without bodies. Only the disk's thread changes it, and so reads
 * it without the lock. Other threads use the synchronized methods.
 */
final class Index {
  /** At least the size of a record in a snapshot, without its name. */
  private static final long RECORD_BYTES = 96;

  private static final long KEY_BYTES = 24;

  /** A reader copies so many rows at a time. */
  private static final int PART_ROWS = 256;

  private final Usage usage;
  private final OrderedRows pending = new OrderedRows();
  private final Outcomes ended = new Outcomes();

  /** Those of pending messages. */
  private final Map<LetterKey, LetterId> keys = new TreeMap<>(Keys.ORDER);

  private final Map<Long, ClockMark> clocks = new HashMap<>();
  private final Map<Handled.Key, Handled> handled = new LinkedHashMap<>();

  /** The bytes of pending bodies in each file that has any. */
  private final Map<Long, Long> liveBytes = new HashMap<>();

  private final Map<State, Long> outcomes = new EnumMap<>(State.class);
  private long copiedBytes;
  private int longestName;
  private long lostRecords;

  private final int maxSeries;

  Index(OutboxLimits limits) {
    // The limit of messages follows the heap, and the series get a small part of as much.
    this.maxSeries = Handled.maxSeries(limits.maxMessages() / 16);
    this.usage = new Usage(limits);
  }

  synchronized void apply(Change change) {
    if (change instanceof Row row) {
      put(row);
    } else if (change instanceof Change.Status status) {
      Row row = find(status.id());
      if (row != null && (status.state() != State.PENDING || row.state() == State.PENDING)) {
        put(row.with(status));
      }
    } else if (change instanceof Change.Clock clock) {
      clocks.merge(
          clock.mark().series(),
          clock.mark(),
          (known, next) -> next.ageMillis() < known.ageMillis() ? known : next);
    } else if (change instanceof Change.Received received) {
      handled.remove(received.handled().key());
      handled.put(received.handled().key(), received.handled());
      trim(handled, maxSeries);
    } else if (change instanceof Change.Packed packed) {
      ended.add(packed.block());
      ended.keep(usage.maxOutcomes());
    }
  }

  private void put(Row row) {
    LetterId id = row.letter().id();
    longestName = Math.max(longestName, row.letter().to().length());
    Row before = pending.get(id);
    if (row.state() == State.PENDING) {
      if (row.key() != null && before == null) {
        keys.put(row.key(), id);
      }
      pending.put(row);
      count(row, 1);
    } else {
      end(row, before != null);
    }
    if (before != null) {
      count(before, -1);
    }
  }

  private void end(Row row, boolean wasPending) {
    LetterId id = row.letter().id();
    long position = wasPending ? 0 : ended.position(id);
    if (position > 0) {
      ended.replace(position, row);
      return;
    }
    outcomes.merge(row.state(), wasPending ? 1L : 0L, Long::sum);
    ended.add(row, pending.position(id));
    ended.keep(usage.maxOutcomes());
    pending.remove(id);
    if (row.key() != null) {
      keys.remove(row.key(), id);
    }
  }

  private void count(Row row, int sign) {
    usage.count(row.letter(), sign);
    copiedBytes += row.place().copy() == null ? 0 : (long) sign * row.place().length();
    liveBytes.merge(row.place().file(), (long) sign * row.place().length(), Long::sum);
    liveBytes.remove(row.place().file(), 0L);
  }

  private static void trim(Map<?, ?> oldestFirst, int most) {
    if (oldestFirst.size() > most) {
      oldestFirst.remove(oldestFirst.keySet().iterator().next());
    }
  }

  /** Lets new messages try whether they fit, which no reader must see. Returns whether all do. */
  synchronized boolean admit(Intake intake) {
    return intake.admit(usage);
  }

  synchronized @Nullable Row find(LetterId id) {
    Row row = pending.get(id);
    return row == null ? ended.get(id) : row;
  }

  /** Returns the message that has a key, whatever its content is. */
  synchronized @Nullable Row find(LetterKey key) {
    LetterId id = keys.get(key);
    return id == null ? ended.get(key) : pending.get(id);
  }

  /**
   * Returns the pending or the ended rows, read in parts. Those that are added meanwhile are left
   * out.
   *
   * @throws IllegalArgumentException if the place of {@code after} is not known
   */
  synchronized Stream<Row> list(boolean isPending, @Nullable LetterId after) {
    // Outcomes are forgotten in their order, so all that are left come after a forgotten one.
    long start = after == null ? 0 : isPending ? pendingPosition(after) : ended.position(after);
    long last = isPending ? pending.lastPosition() : ended.lastPosition();
    return Stream.iterate(
            part(isPending, start, last),
            part -> !part.rows().isEmpty(),
            part -> part(isPending, part.end(), last))
        .flatMap(part -> part.rows().stream());
  }

  private long pendingPosition(LetterId id) {
    long position = Math.max(pending.position(id), ended.formerPosition(id));
    if (position == 0) {
      throw new IllegalArgumentException(
          "the place of " + id + " in the list is no longer known; begin with the first page");
    }
    return position;
  }

  private record Part(List<Row> rows, long end) {}

  private synchronized Part part(boolean isPending, long after, long last) {
    List<Row> some =
        isPending
            ? pending.between(after, last).limit(PART_ROWS).toList()
            : ended.between(after, last, PART_ROWS);
    if (some.isEmpty()) {
      return new Part(some, last);
    }
    LetterId id = some.get(some.size() - 1).letter().id();
    return new Part(some, isPending ? pending.position(id) : ended.position(id));
  }

  synchronized List<Row> oldest(int limit) {
    return pending.stream().limit(limit).toList();
  }

  /** Returns the messages among these whose delivery is not stored yet. */
  private List<Letter> unstored(List<LetterId> delivered) {
    return delivered.stream().map(pending::get).filter(Objects::nonNull).map(Row::letter).toList();
  }

  synchronized Map<String, Long> pendingByReceiver(List<LetterId> delivered) {
    Map<String, Long> counts = usage.messagesByReceiver();
    for (Letter each : unstored(delivered)) {
      counts.computeIfPresent(each.to(), (receiver, count) -> count > 1 ? count - 1 : null);
    }
    return counts;
  }

  synchronized Map<String, Long> gauges(List<LetterId> delivered) {
    List<Letter> gone = unstored(delivered);
    return Map.of(
        "outbox_messages", (long) pending.size() - gone.size(),
        "outbox_bytes", usage.bytes() - gone.stream().mapToLong(Letter::bytes).sum(),
        "outbox_used_percent", usage.percent());
  }

  synchronized long deliveries(List<LetterId> delivered) {
    return outcomes(State.DELIVERED) + unstored(delivered).size();
  }

  /**
   * Returns how many messages have first ended in a state since {@link #begin}. Lost records count
   * as damaged.
   */
  synchronized long outcomes(State state) {
    return outcomes.getOrDefault(state, 0L);
  }

  /** Returns what the core continues with, once the journal is read. */
  synchronized OutboxStore.Kept begin() {
    outcomes.clear();
    outcomes.put(State.DAMAGED, lostRecords);
    return new OutboxStore.Kept(
        pending.stream().map(Row::letter).toList(),
        pending.stream()
            .filter(Row::mayHaveArrived)
            .map(row -> row.letter().id())
            .collect(Collectors.toSet()),
        Map.copyOf(clocks),
        List.copyOf(handled.values()));
  }

  /** Adapts the limits to the free space of the disk. */
  synchronized void follow(long usableBytes) {
    usage.follow(usableBytes, ended.size());
  }

  /** Keeps as many outcomes as were loaded, except for those beyond an earlier limit. */
  void keepLoadedOutcomes(int earlierLimit) {
    usage.keepOutcomes(Math.min(ended.size(), earlierLimit));
  }

  /** Returns the size of the bodies that are also in the heap and the journal. */
  long copiedBytes() {
    return copiedBytes;
  }

  int keptOutcomes() {
    return ended.size();
  }

  int maxOutcomes() {
    return usage.maxOutcomes();
  }

  int fileBytes() {
    return usage.fileBytes();
  }

  synchronized void countLost(long records) {
    lostRecords += records;
  }

  boolean hasClock(long series) {
    return clocks.containsKey(series);
  }

  long lastPendingPosition() {
    return pending.lastPosition();
  }

  List<Row> pendingUpTo(long position) {
    return pending.between(0, position).toList();
  }

  Map<Long, Long> liveBytes() {
    return Collections.unmodifiableMap(liveBytes);
  }

  List<Row> pendingIn(long file) {
    return pending.stream().filter(row -> row.place().file() == file).toList();
  }

  /** Returns about the size of a snapshot with some more messages. */
  long snapshotBytes(int more) {
    long records = (long) more + pending.size() + handled.size() + clocks.size();
    return records * (RECORD_BYTES + longestName)
        + keys.size() * KEY_BYTES
        + copiedBytes
        + ended.snapshotBytes(RECORD_BYTES + longestName);
  }

  /** Returns records that give this state. They are encoded one at a time. */
  Iterable<byte[]> snapshot() {
    clocks
        .keySet()
        .retainAll(
            pending.stream().map(row -> row.letter().id().series()).collect(Collectors.toSet()));
    List<Change> all = ended.snapshot();
    handled.values().forEach(each -> all.add(new Change.Received(each)));
    clocks.values().forEach(each -> all.add(new Change.Clock(each)));
    pending.stream().forEach(all::add);
    return () -> all.stream().map(ChangeFormat::encode).iterator();
  }
}

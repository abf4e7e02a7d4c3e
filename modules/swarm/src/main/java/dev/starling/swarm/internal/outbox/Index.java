package dev.starling.swarm.internal.outbox;

import dev.starling.core.api.OutboxException;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.outbox.Handled;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import dev.starling.core.outbox.OutboxStore;
import dev.starling.core.outbox.OutboxStore.ClockMark;
import dev.starling.swarm.internal.outbox.Change.Row;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The durable state of the outbox, without bodies. Only the disk's thread changes it, and so reads
 * it without the lock. Other threads use the synchronized methods.
 */
final class Index {
  /** At least the size of a record in a snapshot, without its name. */
  private static final long RECORD_BYTES = 96;

  private final int maxOutcomes;
  private final Usage usage;
  private final Map<LetterId, Row> pending = new LinkedHashMap<>();
  private final Map<LetterId, Row> ended = new LinkedHashMap<>();
  private final Map<Long, ClockMark> clocks = new HashMap<>();
  private final Map<Handled.Key, Handled> handled = new LinkedHashMap<>();

  /** The bytes of pending bodies in each file that has any. */
  private final Map<Long, Long> liveBytes = new HashMap<>();

  private final Map<State, Long> outcomes = new EnumMap<>(State.class);
  private int longestName;

  Index(OutboxLimits limits) {
    this.maxOutcomes = limits.maxOutcomes();
    this.usage = new Usage(limits);
  }

  synchronized void apply(Change change) {
    if (change instanceof Row row) {
      put(row);
    } else if (change instanceof Change.Status status) {
      Row row = find(status.id());
      if (row != null && status.state() != State.PENDING) {
        put(new Row(row.letter(), status.state(), status.mayHaveArrived(), Change.Place.NONE));
      } else if (row != null && row.state() == State.PENDING) {
        put(new Row(row.letter(), State.PENDING, status.mayHaveArrived(), row.place()));
      }
    } else if (change instanceof Change.Clock clock) {
      clocks.merge(
          clock.mark().series(),
          clock.mark(),
          (known, next) -> next.ageMillis() < known.ageMillis() ? known : next);
    } else if (change instanceof Change.Received received) {
      handled.remove(received.handled().key());
      handled.put(received.handled().key(), received.handled());
      trim(handled, Handled.MAX_SERIES);
    }
  }

  private void put(Row row) {
    LetterId id = row.letter().id();
    longestName = Math.max(longestName, row.letter().to().length());
    Row before;
    if (row.state() == State.PENDING) {
      before = pending.put(id, row);
      count(row, 1);
    } else {
      before = pending.remove(id);
      outcomes.merge(row.state(), before == null ? 0L : 1L, Long::sum);
      ended.put(id, row);
      trim(ended, maxOutcomes);
    }
    if (before != null) {
      count(before, -1);
    }
  }

  private void count(Row row, int sign) {
    usage.count(row.letter(), sign);
    liveBytes.merge(row.place().file(), (long) sign * row.place().length(), Long::sum);
    liveBytes.remove(row.place().file(), 0L);
  }

  private static void trim(Map<?, ?> oldestFirst, int most) {
    if (oldestFirst.size() > most) {
      oldestFirst.remove(oldestFirst.keySet().iterator().next());
    }
  }

  /** Returns why each of these new messages does not fit behind the others, if it does not. */
  synchronized Map<LetterId, OutboxException> refusals(List<Letter> letters) {
    Map<LetterId, OutboxException> refusals = new HashMap<>();
    List<Letter> fitting = new ArrayList<>();
    for (Letter letter : letters) {
      OutboxException refusal = usage.refusal(letter);
      if (refusal == null) {
        usage.count(letter, 1);
        fitting.add(letter);
      } else {
        refusals.put(letter.id(), refusal);
      }
    }
    fitting.forEach(letter -> usage.count(letter, -1));
    return refusals;
  }

  synchronized @Nullable Row find(LetterId id) {
    Row row = pending.get(id);
    return row == null ? ended.get(id) : row;
  }

  synchronized List<Row> oldest(int limit) {
    return pending.values().stream().limit(limit).toList();
  }

  synchronized Map<String, Long> gauges() {
    return Map.of(
        "outbox_messages", (long) pending.size(),
        "outbox_bytes", usage.bytes(),
        "outbox_used_percent", usage.percent());
  }

  /** Returns how many messages have first ended in a state since {@link #begin}. */
  synchronized long outcomes(State state) {
    return outcomes.getOrDefault(state, 0L);
  }

  /** Returns what the core continues with, once the journal is read. */
  synchronized OutboxStore.Kept begin() {
    outcomes.clear();
    return new OutboxStore.Kept(
        pending.values().stream().map(Row::letter).toList(),
        pending.values().stream()
            .filter(Row::mayHaveArrived)
            .map(row -> row.letter().id())
            .collect(Collectors.toSet()),
        Map.copyOf(clocks),
        List.copyOf(handled.values()));
  }

  Map<Long, Long> liveBytes() {
    return Collections.unmodifiableMap(liveBytes);
  }

  List<Row> pendingIn(long file) {
    return pending.values().stream().filter(row -> row.place().file() == file).toList();
  }

  /** Returns about the size of a snapshot with some more messages. */
  long snapshotBytes(int more) {
    long records = (long) more + pending.size() + ended.size() + handled.size() + clocks.size();
    return records * (RECORD_BYTES + longestName);
  }

  /** Returns records that give this state. They are encoded one at a time. */
  Iterable<byte[]> snapshot() {
    clocks
        .keySet()
        .retainAll(pending.keySet().stream().map(LetterId::series).collect(Collectors.toSet()));
    List<Change> all = new ArrayList<>(ended.values());
    handled.values().forEach(each -> all.add(new Change.Received(each)));
    clocks.values().forEach(each -> all.add(new Change.Clock(each)));
    all.addAll(pending.values());
    return () -> all.stream().map(ChangeFormat::encode).iterator();
  }
}

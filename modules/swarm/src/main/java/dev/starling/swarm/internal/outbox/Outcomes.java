package dev.starling.swarm.internal.outbox;

import dev.starling.core.outbox.LetterId;
import dev.starling.core.outbox.LetterKey;
import dev.starling.swarm.internal.outbox.Change.Row;
import dev.starling.swarm.internal.wire.Varints;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The messages that have ended, in that order, packed into blocks. Each has a position, from 1,
 * that never changes. Reads change nothing. Not thread-safe.
 */
final class Outcomes {
  /** So many of the newest have records of their own in a snapshot, which all releases read. */
  private static final int UNPACKED = Usage.MIN_OUTCOMES;

  /** What the record of a block has beside its bytes. */
  private static final int FRAME_BYTES = 37;

  private static final int KEY_BYTES = 24;
  private static final byte[] UNKNOWN = {};

  /** A block and its first position. */
  private static final class Run {
    final long start;

    /** As differences. */
    final byte[] formerPositions;

    OutcomeBlock block;

    Run(long start, OutcomeBlock block, byte[] formerPositions) {
      this.start = start;
      this.block = block;
      this.formerPositions = formerPositions;
    }
  }

  private final List<Run> runs = new ArrayList<>();

  /** The newest rows, until they fill a block. */
  private final List<Row> tail = new ArrayList<>();

  private final long[] formerOfTail = new long[OutcomeBlock.ROWS];
  private final HashChains byId = new HashChains();
  private final HashChains byKey = new HashChains();
  private long first = 1;
  private long last;
  private long lastWithKey;
  private long packedBytes;

  int size() {
    return (int) (last - first + 1);
  }

  long lastPosition() {
    return last;
  }

  /** Adds a message that is not here yet, with its position among the pending ones, or 0. */
  void add(Row row, long formerPosition) {
    formerOfTail[tail.size()] = formerPosition;
    tail.add(row);
    link(row.letter().id().series(), row.letter().id().number(), row.key());
    if (tail.size() == OutcomeBlock.ROWS) {
      packTail();
    }
  }

  /** Adds a block of a snapshot. */
  void add(OutcomeBlock block) {
    packTail();
    addRun(new Run(last + 1, block, UNKNOWN));
    for (OutcomeBlock.Cursor each = block.cursor(); each.next(); ) {
      link(each.series, each.number, each.key);
    }
  }

  private void link(long series, long number, @Nullable LetterKey key) {
    byId.add(Long.hashCode(series + number), ++last, first);
    if (key != null) {
      byKey.add(Long.hashCode(key.low()), last, first);
      lastWithKey = last;
    }
  }

  private void packTail() {
    if (tail.isEmpty()) {
      return;
    }
    ByteBuffer former = ByteBuffer.allocate(10 * tail.size());
    for (int i = 0; i < tail.size(); i++) {
      Varints.writeSigned(former, formerOfTail[i] - (i == 0 ? 0 : formerOfTail[i - 1]));
    }
    byte[] formerPositions = Arrays.copyOf(former.array(), former.position());
    addRun(new Run(tailStart(), OutcomeBlock.of(tail), formerPositions));
    tail.clear();
  }

  private void addRun(Run run) {
    runs.add(run);
    packedBytes += FRAME_BYTES + run.block.bytes().length;
  }

  /** Forgets the oldest outcomes beyond a number. */
  void keep(int most) {
    first = Math.max(first, last - most + 1);
    while (!runs.isEmpty() && startOf(1) <= first) {
      packedBytes -= FRAME_BYTES + runs.remove(0).block.bytes().length;
    }
  }

  /** Gives the message at a position a more exact outcome. */
  void replace(long position, Row row) {
    if (position >= tailStart()) {
      tail.set((int) (position - tailStart()), row);
    } else {
      Run run = runAt(position);
      List<Row> rows = run.block.rows();
      rows.set((int) (position - run.start), row);
      run.block = OutcomeBlock.of(rows);
    }
  }

  /** Returns 0 if the message is absent. */
  long position(LetterId id) {
    int hash = Long.hashCode(id.series() + id.number());
    return byId.find(hash, first, position -> at(position).letter().id().equals(id));
  }

  @Nullable Row get(LetterId id) {
    long position = position(id);
    return position == 0 ? null : at(position);
  }

  /** Returns the newest message with a key, whatever its content is. */
  @Nullable Row get(LetterKey key) {
    long position =
        byKey.find(
            Long.hashCode(key.low()),
            first,
            each -> Keys.ORDER.compare(Objects.requireNonNull(at(each).key()), key) == 0);
    return position == 0 ? null : at(position);
  }

  /** Returns the position that a message had among the pending ones; 0 if that is unknown. */
  long formerPosition(LetterId id) {
    long position = position(id);
    if (position == 0) {
      return 0;
    } else if (position >= tailStart()) {
      return formerOfTail[(int) (position - tailStart())];
    }
    Run run = runAt(position);
    ByteBuffer differences = ByteBuffer.wrap(run.formerPositions);
    long former = 0;
    for (long each = run.start; each <= position && differences.hasRemaining(); each++) {
      former += Varints.readSigned(differences);
    }
    return former;
  }

  /** Returns up to {@code limit} rows behind one position, up to and including another. */
  List<Row> between(long after, long upTo, int limit) {
    List<Row> rows = new ArrayList<>();
    long from = Math.max(after + 1, first);
    long end = Math.min(upTo + 1, from + limit);
    while (from < end) {
      Run run = from < tailStart() ? runAt(from) : null;
      List<Row> some = run == null ? tail : run.block.rows();
      long start = run == null ? tailStart() : run.start;
      rows.addAll(some.subList((int) (from - start), (int) Math.min(some.size(), end - start)));
      from = start + some.size();
    }
    return rows;
  }

  private Row at(long position) {
    if (position >= tailStart()) {
      return tail.get((int) (position - tailStart()));
    }
    Run run = runAt(position);
    return run.block.row((int) (position - run.start));
  }

  private Run runAt(long position) {
    int low = 0;
    int high = runs.size();
    while (high - low > 1) {
      int middle = (low + high) >>> 1;
      if (runs.get(middle).start <= position) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return runs.get(low);
  }

  private long tailStart() {
    return last - tail.size() + 1;
  }

  private long startOf(int run) {
    return run < runs.size() ? runs.get(run).start : tailStart();
  }

  /** Returns about the size of {@link #snapshot}, given that of a record without a key. */
  long snapshotBytes(long recordBytes) {
    long size = size();
    long unpacked = Math.min(size, UNPACKED);
    return unpacked * (recordBytes + (lastWithKey > last - unpacked ? KEY_BYTES : 0))
        + (size == unpacked ? 0 : packedBytes * (size - unpacked) / size);
  }

  /** Returns records that give these outcomes. */
  List<Change> snapshot() {
    List<Change> records = new ArrayList<>();
    int run = 0;
    for (; run < runs.size() && startOf(run + 1) - 1 <= last - UNPACKED; run++) {
      OutcomeBlock block =
          startOf(run) >= first
              ? runs.get(run).block
              : OutcomeBlock.of(between(0, startOf(run + 1) - 1, size()));
      records.add(new Change.Packed(block));
    }
    records.addAll(between(startOf(run) - 1, last, size()));
    return records;
  }
}

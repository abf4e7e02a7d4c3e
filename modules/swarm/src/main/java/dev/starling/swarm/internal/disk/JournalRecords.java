package dev.starling.swarm.internal.disk;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.Vote;
import dev.starling.core.overlay.catchup.SnapshotRanges;
import dev.starling.core.overlay.store.HiddenEntries;
import dev.starling.core.port.Home;
import dev.starling.core.port.StateJournal;
import dev.starling.core.restricted.leaf.Conversion;
import dev.starling.core.value.OverlayLimits;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import dev.starling.erldist.codec.TermDecoder;
import dev.starling.erldist.codec.TermFormatException;
import dev.starling.erldist.codec.TermLimits;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.text.ReadableText;
import dev.starling.swarm.internal.wire.MessageCodec;
import dev.starling.swarm.internal.wire.MessageWriter;
import dev.starling.swarm.internal.wire.TermBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the records of the journal, which {@code docs/internals/protocols/journal.md}
 * describes. Each record is one of these terms:
 *
 * <ul>
 *   <li>{@code {life, Incarnation}}
 *   <li>{@code {promise, {Term, Node, Incarnation}}}
 *   <li>{@code {changes, [Message]}}, with messages {@code overlay_changes} as on the wire
 *   <li>{@code {part, [Message]}}, the same, but applied only together with the next {@code
 *       changes}
 *   <li>{@code {range, Message}}, a message {@code overlay_range} with a part of a snapshot; the
 *       first range of a snapshot starts at 0
 * </ul>
 *
 * <p>Not safe for use by multiple threads.
 */
public final class JournalRecords {
  private static final Atom LIFE = Atom.of("life");
  private static final Atom CHANGES = Atom.of("changes");
  private static final Atom PART = Atom.of("part");
  private static final Atom RANGE = Atom.of("range");

  /** Makes earlier releases refuse the store of a restricted leaf, which they would replicate. */
  private static final Term RESTRICTED = TupleTerm.of(Atom.of("restricted"), IntegerTerm.of(1));

  private static final byte[] CHANGES_HEAD = head(CHANGES);
  private static final byte[] PART_HEAD = head(PART);
  private static final byte[] RANGE_HEAD = head(RANGE);
  private static final int TARGET_RANGE_BYTES = 16 << 10;

  /** A larger range is split into several records. */
  private static final int MAX_RANGE_BYTES = 4 << 20;

  /** Any hash other than 0, which marks the start and the end of a snapshot. */
  private static final int MIDDLE = 1;

  private static final int MAX_CHANGES_PER_RECORD = 64;

  /** A larger version vector is split into several records. A name has up to 255 bytes. */
  private static final int MAX_REPLICAS_PER_RECORD = 30_000;

  private final TermBuffer out = new TermBuffer();
  private final MessageWriter messages = new MessageWriter(out);
  private final TermDecoder decoder = new TermDecoder(TermLimits.DEFAULT);

  /** Encodes an entry; into several records if it has too many changes for one. */
  public List<byte[]> encode(StateJournal.Entry entry) {
    return switch (entry) {
      case StateJournal.IncarnationChanged started -> List.of(incarnation(started.incarnation()));
      case StateJournal.Voted promised -> promise(promised.vote());
      case StateJournal.Locks locks -> locks(locks.changes());
      case StateJournal.HomeChanged changed -> MoveRecords.encode(changed.home());
      case StateJournal.Superseded _, StateJournal.LeftBehind _ ->
          throw new IllegalArgumentException("superseded state is not part of the journal");
      case StateJournal.Changes changes -> encodeChanges(changes);
      case StateJournal.Confirmed confirmed ->
          List.of(bytes(GuardRecords.confirmed(confirmed.upTo())));
    };
  }

  private List<byte[]> encodeChanges(StateJournal.Changes changes) {
    List<Delta<OverlayKey, Value.Dictionary>> deltas = changes.deltas();
    List<byte[]> all = new ArrayList<>(1);
    if (!changes.guarded().isEmpty()) { // First, so that no crash leaves a value without it.
      all.addAll(guarded(changes.guarded()));
    }
    for (int from = 0; from < deltas.size(); from += MAX_CHANGES_PER_RECORD) {
      int to = Math.min(from + MAX_CHANGES_PER_RECORD, deltas.size());
      out.clear()
          .encoded(to < deltas.size() ? PART_HEAD : CHANGES_HEAD)
          .list(
              deltas.subList(from, to),
              delta -> messages.write(new OverlayMessage.Changes(0, false, delta, true)));
      all.add(out.toArray());
    }
    return all;
  }

  private List<byte[]> guarded(Map<Dot, Dot> values) {
    return values.isEmpty() ? List.of() : List.of(bytes(GuardRecords.guarded(values)));
  }

  private List<byte[]> promise(Vote promise) {
    return VoteRecords.encode(promise).stream().map(this::bytes).toList();
  }

  private List<byte[]> locks(LockChanges changes) {
    return changes.term() == 0
        ? List.of()
        : LockRecords.encode(changes).stream().map(this::bytes).toList();
  }

  /** Encodes the mark that the JVM is shutting down. It is no part of the state. */
  byte[] shutdown() {
    return bytes(
        TupleTerm.of(VoteRecords.ALIVE, TupleTerm.of(Atom.of("shutdown"), IntegerTerm.of(1))));
  }

  /** Encodes the record that each snapshot of a restricted leaf has. */
  public byte[] restricted() {
    return bytes(RESTRICTED);
  }

  private byte[] incarnation(long incarnation) {
    return bytes(TupleTerm.of(LIFE, IntegerTerm.of(incarnation)));
  }

  /** Encodes a snapshot. Creates each record only when it is read. */
  public Iterable<byte[]> encode(StateJournal.Image image) {
    return () ->
        new Iterator<>() {
          private final Iterator<byte[]> first =
              Stream.of(
                      List.of(incarnation(image.incarnation())),
                      Conversion.isRestricted(image.store())
                          ? List.of(restricted())
                          : List.<byte[]>of(),
                      MoveRecords.encode(image.home()),
                      AsideRecords.encode(image.aside()),
                      guarded(image.unconfirmed()),
                      promise(image.vote()),
                      locks(image.locks()))
                  .flatMap(List::stream)
                  .iterator();
          private final Queue<OverlayMessage.Range> pieces = new ArrayDeque<>();
          private int from;
          private boolean ended;

          @Override
          public boolean hasNext() {
            return !ended || !pieces.isEmpty();
          }

          @Override
          public byte[] next() {
            if (first.hasNext()) {
              return first.next();
            }
            if (!hasNext()) {
              throw new NoSuchElementException();
            }
            if (pieces.isEmpty()) {
              OverlayMessage.Range range =
                  SnapshotRanges.from(from, image.store(), TARGET_RANGE_BYTES);
              from = range.next();
              ended = from == 0;
              split(range, pieces);
            }
            out.clear().encoded(RANGE_HEAD);
            messages.write(pieces.remove());
            return out.toArray();
          }
        };
  }

  /**
   * Splits a range that is too large for one record. This can happen because a range includes all
   * writes with its last hash, and the first range the whole version vector. If the range starts or
   * ends at 0, so does the first or the last piece, and no other.
   */
  private static void split(OverlayMessage.Range whole, Queue<OverlayMessage.Range> pieces) {
    OverlayMessage.Range range = whole;
    if (whole.vector().size() > MAX_REPLICAS_PER_RECORD) {
      int from = whole.from();
      for (VersionVector part : parts(whole.vector())) {
        pieces.add(
            new OverlayMessage.Range(whole.exchange(), part, from, MIDDLE, List.of(), List.of()));
        from = MIDDLE;
      }
      range =
          new OverlayMessage.Range(
              whole.exchange(),
              VersionVector.EMPTY,
              MIDDLE,
              whole.next(),
              whole.known(),
              whole.writes());
    }
    List<Write<OverlayKey, Value.Dictionary>> writes = range.writes();
    int start = 0;
    long bytes = 0;
    for (int i = 0; i < writes.size(); i++) {
      bytes += OverlayLimits.size(writes.get(i).value());
      if (bytes > MAX_RANGE_BYTES && i + 1 < writes.size()) {
        pieces.add(piece(range, start, i + 1));
        start = i + 1;
        bytes = 0;
      }
    }
    pieces.add(piece(range, start, writes.size()));
  }

  /** Returns vectors that together have the entries of this one. */
  private static List<VersionVector> parts(VersionVector vector) {
    List<VersionVector> parts = new ArrayList<>();
    Map<Replica, Long> counters = new HashMap<>();
    vector
        .toMap()
        .forEach((replica, counter) -> {
          counters.put(replica, counter);
          if (counters.size() == MAX_REPLICAS_PER_RECORD) {
            parts.add(VersionVector.of(counters));
            counters.clear();
          }
        });
    parts.add(VersionVector.of(counters));
    Map<String, Long> retired = new HashMap<>();
    vector
        .retired()
        .forEach((node, incarnation) -> {
          retired.put(node, incarnation);
          if (retired.size() == MAX_REPLICAS_PER_RECORD) {
            parts.add(VersionVector.of(Map.of(), retired));
            retired.clear();
          }
        });
    parts.add(VersionVector.of(Map.of(), retired));
    return parts;
  }

  private static OverlayMessage.Range piece(OverlayMessage.Range range, int start, int end) {
    boolean first = start == 0;
    boolean last = end == range.writes().size();
    return new OverlayMessage.Range(
        range.exchange(),
        first ? range.vector() : VersionVector.EMPTY,
        first ? range.from() : MIDDLE,
        last ? range.next() : MIDDLE,
        List.of(),
        range.writes().subList(start, end));
  }

  byte[] bytes(Term term) {
    return out.clear().term(term).toArray();
  }

  /** Encodes the beginning of a record, up to its content. */
  private static byte[] head(Atom tag) {
    return new TermBuffer().tuple(2).term(tag).toArray();
  }

  /**
   * Returns the values in these records, by key.
   *
   * @param isComplete whether the records are complete; if not, the last value of each key is
   *     returned
   */
  public Map<OverlayKey, Value.Dictionary> values(List<byte[]> all, boolean isComplete) {
    Map<OverlayKey, Value.Dictionary> values = entries(all, isComplete);
    values.keySet().removeIf(HiddenEntries::includes);
    return values;
  }

  private Map<OverlayKey, Value.Dictionary> entries(List<byte[]> all, boolean isComplete) {
    Map<OverlayKey, Value.Dictionary> values = new LinkedHashMap<>();
    if (isComplete) {
      try {
        Replay sum = new Replay();
        all.forEach(sum::add);
        sum.image().store().forEach(write -> values.put(write.key(), write.value()));
        return values;
      } catch (IllegalArgumentException e) {
        // A record has an unknown format or contradicts the others. Read each on its own.
        values.clear();
      }
    }
    for (byte[] record : all) {
      try {
        putLast(pair(record), values);
      } catch (IllegalArgumentException e) {
        // Skip this record; the others may be readable.
      }
    }
    return values;
  }

  private static void putLast(TupleTerm pair, Map<OverlayKey, Value.Dictionary> values) {
    if (pair.get(0).equals(RANGE)) {
      message(OverlayMessage.Range.class, pair.get(1))
          .writes()
          .forEach(write -> values.put(write.key(), write.value()));
    } else if (pair.get(1) instanceof ListTerm envelopes) {
      for (Term envelope : envelopes.elements()) {
        message(OverlayMessage.Changes.class, envelope)
            .delta()
            .entries()
            .forEach(entry -> putLast(entry, values));
      }
    }
  }

  private static void putLast(
      Delta.Entry<OverlayKey, Value.Dictionary> entry, Map<OverlayKey, Value.Dictionary> values) {
    values.remove(entry.key());
    entry.writes().forEach(write -> values.put(write.key(), write.value()));
  }

  TupleTerm pair(byte[] record) {
    Term term;
    try {
      term = decoder.decode(out.clear().encoded(record).contents());
    } catch (TermFormatException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    if (!(term instanceof TupleTerm tuple) || tuple.arity() != 2) {
      throw new IllegalArgumentException("a record must be a tuple of 2 elements");
    }
    return tuple;
  }

  static <T extends Message> T message(Class<T> type, Term envelope) {
    return type.cast(stored(type, envelope).message());
  }

  private static MessageCodec.Known stored(Class<? extends Message> type, Term envelope) {
    MessageCodec.Decoded decoded = MessageCodec.decodeStored(envelope);
    if (decoded instanceof MessageCodec.Known known && type.isInstance(known.message())) {
      return known;
    }
    throw new IllegalArgumentException(
        "expected " + type.getSimpleName() + ", got " + ReadableText.of(decoded));
  }

  /** Combines the records of a journal to the state that they describe. */
  public final class Replay {
    private StateJournal.Image image = StateJournal.Image.EMPTY;
    private CausalStore.@Nullable SnapshotBuilder<OverlayKey, Value.Dictionary> assembly;
    private VersionVector vector = VersionVector.EMPTY;
    private final List<Delta<OverlayKey, Value.Dictionary>> parts = new ArrayList<>();
    private final LockRecords locks = new LockRecords();
    private final AsideRecords aside = new AsideRecords();
    private final GuardRecords guards = new GuardRecords();
    private Home home = Home.NONE;
    private long records;
    private int refused;
    private @Nullable String refusal;

    /**
     * Adds the next record.
     *
     * @throws IllegalArgumentException if the record is invalid
     */
    public void add(byte[] record) {
      TupleTerm tuple = pair(record);
      Term content = tuple.get(1);
      home = MoveRecords.apply(home, tuple);
      if (aside.add(tuple) || locks.add(tuple) || guards.add(tuple) || tuple.equals(RESTRICTED)) {
        records++;
        return;
      }
      if (tuple.get(0).equals(LIFE)
          && content instanceof IntegerTerm incarnation
          && incarnation.isLong()) {
        parts.clear();
        image = image.with(new StateJournal.IncarnationChanged(incarnation.small()));
      } else if (VoteRecords.reads(tuple.get(0))) {
        image =
            image.with(
                new StateJournal.Voted(VoteRecords.apply(image.vote(), tuple.get(0), content)));
      } else if (tuple.get(0).equals(PART) && content instanceof ListTerm envelopes) {
        addParts(envelopes);
      } else if (tuple.get(0).equals(CHANGES) && content instanceof ListTerm envelopes) {
        addParts(envelopes);
        image = image.with(new StateJournal.Changes(parts));
        parts.clear();
      } else if (tuple.get(0).equals(RANGE)) {
        add(message(OverlayMessage.Range.class, content));
      } else {
        throw new IllegalArgumentException("unknown kind of record: " + tuple.get(0));
      }
      records++;
    }

    private void addParts(ListTerm envelopes) {
      for (Term envelope : envelopes.elements()) {
        parts.add(message(OverlayMessage.Changes.class, envelope).delta());
      }
    }

    private void add(OverlayMessage.Range range) {
      CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary> target = assembly;
      if (range.from() == 0 || target == null || !range.vector().isEmpty()) {
        // All parts of the vector come before the writes.
        vector = range.from() == 0 ? range.vector() : vector.join(range.vector());
        target = new CausalStore.SnapshotBuilder<>(vector);
        assembly = target;
      }
      range.writes().forEach(target::add);
      if (range.next() == 0) {
        image = new StateJournal.Image(image.incarnation(), image.vote(), target.toStore());
        assembly = null;
        vector = VersionVector.EMPTY;
      }
    }

    private <T extends Message> T message(Class<T> type, Term envelope) {
      MessageCodec.Known known = stored(type, envelope);
      refused += known.refused();
      refusal = refusal == null ? known.refusal() : refusal;
      return type.cast(known.message());
    }

    public StateJournal.Image image() {
      return new StateJournal.Image(
          image.incarnation(),
          image.vote(),
          image.store(),
          locks.table(),
          home,
          aside.result(),
          guards.unconfirmed());
    }

    /** Returns the number of records that were added. */
    long records() {
      return records;
    }

    /** Returns the number of stored writes that are no longer valid. */
    int refused() {
      return refused;
    }

    /** Returns why the first of them is invalid; null if there is none. */
    @Nullable String refusal() {
      return refusal;
    }
  }
}

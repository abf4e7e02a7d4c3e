package dev.starling.core.atomic.leader;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.MessageCheck;
import dev.starling.core.overlay.StampedWrites;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.port.Now;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Reads the terms and markers in the stored data of releases 0.11 and 0.12.
 *
 * <p>A leader of 0.11 wrote results into the maps at once, within a <i>term</i> that it closed at
 * its end. While a term is open, a write of it can still arrive. So later leaders left a
 * <i>marker</i> with each removal, which voids the atomic writes of that key from lower epochs.
 */
public final class StoredTerms {
  /** The timestamps of a term's writes have these bits, which those of plain ones hardly have. */
  private static final long ATOMIC_BITS = 0x800f;

  /** A number about the process of an open term. Release 0.12 takes it for a closed term. */
  enum Note {
    /** When leaders began to wait for it, in milliseconds of the swarm's time. */
    SINCE(0),
    /** Its last change, as its own disk has it; the highest count if that disk is gone. */
    LAST(-1);

    private final int epoch;

    Note(int epoch) {
      this.epoch = epoch;
    }

    OverlayKey keyFor(Replica writer) {
      return AtomicEntries.termKey(epoch, writer);
    }

    Item about(Replica writer, long number) {
      return new Item(keyFor(writer), 1, closed(0, number), 0, null);
    }
  }

  /** The timestamp of the entry is above those of all writes of the term. */
  private record Term(OverlayKey key, Dot dot, long stamp, long epoch, boolean open) {
    boolean mayInclude(Dot change) {
      return change.replica().equals(dot.replica()) && (open || change.counter() < dot.counter());
    }
  }

  private final StampedWrites store;
  private final AtomicEntries entries;
  private List<Term> terms = List.of();
  private List<Replica> openWriters = List.of();
  private long termChanges = -1;
  private OptionalLong startNanos = OptionalLong.empty();

  public StoredTerms(StampedWrites store) {
    this.store = store;
    this.entries = store.atomicEntries();
  }

  private List<Term> terms() {
    if (termChanges != entries.termChanges()) {
      termChanges = entries.termChanges();
      terms = entries.terms().stream().flatMap(key -> read(key).stream()).toList();
      openWriters =
          terms.stream().filter(Term::open).map(term -> term.dot().replica()).distinct().toList();
    }
    return terms;
  }

  /** An entry that cannot be read counts as open. A late one does not open its term again. */
  private List<Term> read(OverlayKey key) {
    var writes = store.staged().writes(key);
    boolean open =
        writes.stream()
            .noneMatch(it -> Value.of(false).equals(it.value().entries().get(Value.of("open"))));
    return writes.stream()
        .map(it -> new Term(key, it.dot(), it.stamp(), number(it, "epoch"), open))
        .toList();
  }

  private static long number(Write<OverlayKey, Value.Dictionary> write, String field) {
    return write.value().entries().get(Value.of(field)) instanceof Value.Int number
        ? Math.clamp(number.value().longValue(), 0, MessageCheck.MAX_COUNT)
        : 0;
  }

  private static Value.Dictionary closed(long epoch, long note) {
    return Value.map(
        Map.of(
            "format", Value.of(1),
            "epoch", Value.of(epoch),
            "open", Value.of(false),
            "note", Value.of(note)));
  }

  /** Returns the processes that have left a term open. */
  List<Replica> openWriters() {
    terms();
    return openWriters;
  }

  /** Returns whether a ballot may decide. It could not void a late write. */
  boolean areOver() {
    return openWriters().isEmpty() && entries.markers().isEmpty();
  }

  OptionalLong note(Note note, Replica writer) {
    return store.staged().writes(note.keyFor(writer)).stream()
        .mapToLong(write -> number(write, "note"))
        .min();
  }

  /**
   * Notes what this node knows of the open terms of its earlier processes. Called after each input.
   * At the first, the store has only what the own disk had. A term that arrives later is noted too,
   * or the next process would take the copy for the original.
   */
  public void noteOwnTerms(Now now, boolean mayWrite) {
    boolean isOwnDisk = startNanos.isEmpty();
    if (isOwnDisk) {
      startNanos = OptionalLong.of(now.nanos());
    }
    if (!mayWrite || openWriters().isEmpty()) {
      return;
    }
    for (Replica writer : openWriters()) {
      if (isEarlierProcess(writer)
          && note(Note.LAST, writer).isEmpty()
          && store.refusal(now) == null) {
        long last = isOwnDisk ? store.staged().vector().get(writer) : MessageCheck.MAX_COUNT;
        store.write(now, Note.LAST.about(writer, last), false, WriteCallback.IGNORED);
      }
    }
  }

  private boolean isEarlierProcess(Replica writer) {
    return writer.node().equals(store.self().node()) && !writer.equals(store.self());
  }

  /** Returns for how long this process has run. */
  long runMillis(Now now) {
    return (now.nanos() - startNanos.orElse(now.nanos())) / 1_000_000;
  }

  long highestEpoch(Now now) {
    return terms().stream()
        .mapToLong(Term::epoch)
        .filter(epoch -> MessageCheck.isPlausible(Replica.of("", epoch), now.epochMillis()))
        .max()
        .orElse(0);
  }

  /** Returns a timestamp above those of all writes of the terms. */
  long stamp() {
    return terms().stream().mapToLong(Term::stamp).max().orElse(0);
  }

  /** Returns the changes of the terms, which a majority must have before anyone builds on them. */
  VersionVector changes(VersionVector known) {
    List<Dot> last = new ArrayList<>(terms().stream().map(Term::dot).toList());
    for (Replica writer : openWriters) {
      long counter = known.get(writer);
      if (counter > 0 && counter != VersionVector.ALL) {
        last.add(new Dot(writer, counter));
      }
    }
    return Batches.vectorOf(last, known);
  }

  /** Returns the next changes that end the terms: void writes with their markers, then the rest. */
  List<Item> nextEnding(Now now, int mostMarkers) {
    List<Item> items = new ArrayList<>();
    if (!entries.markers().isEmpty()) {
      entries.markers().stream().limit(mostMarkers).forEach(marker -> sweep(now, marker, items));
      return items;
    }
    terms().stream()
        .filter(Term::open)
        .forEach(it -> items.add(new Item(it.key(), it.stamp(), closed(it.epoch(), 0), 0, null)));
    for (Replica writer : openWriters) {
      for (Note note : Note.values()) {
        items.add(Item.removal(note.keyFor(writer), 0));
      }
    }
    return items;
  }

  private void sweep(Now now, OverlayKey marker, List<Item> items) {
    Write<OverlayKey, Value.Dictionary> mark = store.staged().write(marker);
    long epoch = mark == null ? 0 : mark.stamp();
    OverlayKey key = AtomicEntries.markedBy(marker);
    var writes = store.staged().writes(key);
    if (writes.stream().anyMatch(write -> isVoid(write, epoch))) {
      items.add(
          writes.stream()
              .filter(write -> !isVoid(write, epoch))
              .max(Comparator.comparingLong(Write::stamp))
              .map(valid -> store.toItem(now, valid, valid.stamp() | ATOMIC_BITS))
              .orElse(Item.removal(key, 0)));
    }
    items.add(Item.removal(marker, 0));
  }

  /** Compares writers, since a plain write after the removal can have a lower timestamp. */
  private boolean isVoid(Write<OverlayKey, Value.Dictionary> write, long markedEpoch) {
    return (write.stamp() & ATOMIC_BITS) == ATOMIC_BITS
        && terms().stream().anyMatch(it -> it.epoch() < markedEpoch && it.mayInclude(write.dot()));
  }
}

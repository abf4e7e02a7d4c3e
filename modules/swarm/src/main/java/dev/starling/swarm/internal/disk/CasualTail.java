package dev.starling.swarm.internal.disk;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.port.StateJournal;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.journal.Gap;
import dev.starling.journal.Journal;
import dev.starling.journal.JournalException;
import dev.starling.journal.SetAsideFile;
import dev.starling.journal.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Marks the end of a log that has only changes of other nodes for which nobody waited. They are
 * synced late, so a power cut can leave a gap among them. A mark behind the gap proves that it took
 * nothing that this node has acknowledged, and names the changes that members must supply. Belongs
 * to the thread of the journal.
 */
final class CasualTail {
  private static final Atom CASUAL = Atom.of("casual");
  private static final IntegerTerm VERSION = IntegerTerm.of(1);

  /** A mark follows each multiple of this offset, and so the start of each page. */
  private static final int SPACING_BYTES = 1_024;

  /** A mark names each writer. So that marks stay a small part of the log, they become rarer. */
  private static final int SPACING_PER_WRITER_BYTES = 256;

  private final Journal files;
  private final JournalRecords records;

  /** Where the casual changes begin; 0 if the log ends with something else. */
  private long start;

  private long markedOffset;

  /** The last change of each writer in the stretch. */
  private final Map<Replica, Long> counters = new HashMap<>();

  CasualTail(Journal files, JournalRecords records) {
    this.files = files;
    this.records = records;
  }

  /** Appends an entry, and the marks that are due. */
  void append(StateJournal.Entry entry, boolean isCasual) throws JournalException {
    if (isCasual && start == 0) {
      start = files.logBytes();
      markedOffset = start;
    } else if (!isCasual) {
      end();
    }
    for (byte[] record : records.encode(entry)) {
      files.append(record);
    }
    if (isCasual && entry instanceof StateJournal.Changes changes) {
      changes.deltas().forEach(delta -> count(delta, counters));
      if (isMarkDue()) {
        mark(start);
      }
    }
  }

  private boolean isMarkDue() {
    return files.logBytes() / SPACING_BYTES > markedOffset / SPACING_BYTES
        && files.logBytes() - markedOffset >= (counters.size() - 1L) * SPACING_PER_WRITER_BYTES;
  }

  private static void count(Delta<?, ?> delta, Map<Replica, Long> counters) {
    delta.spans().forEach(span -> counters.merge(span.replica(), span.upTo(), Math::max));
  }

  /** Ends the stretch, so that a gap in it is damage from now on. */
  void end() throws JournalException {
    if (markedOffset > start) {
      counters.clear();
      mark(files.logBytes()); // An empty stretch takes the earlier marks back.
    }
    reset();
  }

  /** Forgets the stretch, as for a new log. */
  void reset() {
    start = 0;
    markedOffset = 0;
    counters.clear();
  }

  private void mark(long from) throws JournalException {
    markedOffset = files.logBytes();
    List<Term> writers = new ArrayList<>();
    counters.forEach((writer, counter) ->
        writers.add(
            TupleTerm.of(
                BinaryTerm.utf8(writer.node()),
                IntegerTerm.of(writer.incarnation()),
                IntegerTerm.of(counter))));
    Term mark = TupleTerm.of(CASUAL, VERSION, IntegerTerm.of(from), new ListTerm(writers));
    files.append(records.bytes(TupleTerm.of(VoteRecords.ALIVE, mark)));
  }

  /**
   * Returns the changes in and behind the first gap of a log that was set aside. The result is
   * empty unless all from that gap on is known to be casual.
   */
  static Optional<VersionVector> unusedIn(Storage storage, String file) {
    Reading reading = new Reading();
    try {
      if (!file.matches("log-\\d+\\.damaged-1")
          || storage.size(file.replace("log", "snapshot")) >= 0) {
        return Optional.empty();
      }
      SetAsideFile.scan(storage, file, reading::add, reading::skip);
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
    return reading.isCasual ? Optional.of(VersionVector.of(reading.counters)) : Optional.empty();
  }

  private static final class Reading {
    final JournalRecords records = new JournalRecords();
    final Map<Replica, Long> counters = new HashMap<>();
    long gapOffset = Long.MAX_VALUE;
    boolean isCasual;

    void skip(Gap gap) {
      gapOffset = Math.min(gapOffset, gap.offset());
      isCasual &= gap.endsLog(); // Only a later mark tells what this gap has taken.
    }

    void add(byte[] record) {
      if (gapOffset == Long.MAX_VALUE) {
        return;
      }
      Term content = records.pair(record).get(1);
      if (content instanceof ListTerm envelopes) {
        for (Term envelope : envelopes.elements()) {
          count(JournalRecords.message(OverlayMessage.Changes.class, envelope).delta(), counters);
        }
      } else if (content instanceof TupleTerm mark
          && mark.arity() == 4
          && mark.get(0).equals(CASUAL)) {
        isCasual = mark.get(1).equals(VERSION) && MoveRecords.number(mark.get(2)) <= gapOffset;
        if (isCasual && mark.get(3) instanceof ListTerm writers) {
          writers.elements().forEach(this::addWriter);
        }
      }
    }

    private void addWriter(Term term) {
      if (!(term instanceof TupleTerm writer
          && writer.arity() == 3
          && writer.get(0) instanceof BinaryTerm node)) {
        throw new IllegalArgumentException("a writer is not {Node, Incarnation, Counter}");
      }
      counters.merge(
          Replica.of(node.utf8(), MoveRecords.number(writer.get(1))),
          MoveRecords.number(writer.get(2)),
          Math::max);
    }
  }
}

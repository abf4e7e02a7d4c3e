package dev.starling.swarm.internal.disk;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.port.StateJournal;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.erldist.term.Atom;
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
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Marks the end of a log that has only changes of other nodes for which nobody waited. They are
 * synced late, so a power cut can leave a gap among them. A mark behind the gap proves that it took
 * nothing that this node has acknowledged. Belongs to the thread of the journal.
 */
final class CasualTail {
  private static final Atom CASUAL = Atom.of("casual");
  private static final IntegerTerm VERSION = IntegerTerm.of(1);

  /** A mark follows each multiple of this offset, and so the start of each page. */
  private static final int SPACING_BYTES = 1_024;

  private final Journal files;
  private final JournalRecords records;

  /** Where the casual changes begin; 0 if the log ends with something else. */
  private long start;

  private long markedOffset;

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
      if (markedOffset > start) {
        mark(files.logBytes()); // An empty stretch takes the earlier marks back.
      }
      reset();
    }
    for (byte[] record : records.encode(entry)) {
      files.append(record);
    }
    if (isCasual && files.logBytes() / SPACING_BYTES > markedOffset / SPACING_BYTES) {
      mark(start);
    }
  }

  /** Forgets the stretch, as for a new log. */
  void reset() {
    start = 0;
    markedOffset = 0;
  }

  private void mark(long from) throws JournalException {
    markedOffset = files.logBytes();
    Term mark = TupleTerm.of(CASUAL, VERSION, IntegerTerm.of(from));
    files.append(records.bytes(TupleTerm.of(VoteRecords.ALIVE, mark)));
  }

  /**
   * Returns the changes behind the first gap of a log that was set aside. The result is empty
   * unless all from that gap on is known to be casual.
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
    }

    void add(byte[] record) {
      if (gapOffset == Long.MAX_VALUE) {
        return;
      }
      Term content = records.pair(record).get(1);
      if (content instanceof ListTerm envelopes) {
        for (Term envelope : envelopes.elements()) {
          JournalRecords.message(OverlayMessage.Changes.class, envelope)
              .delta()
              .spans()
              .forEach(span -> counters.merge(span.replica(), span.upTo(), Math::max));
        }
      } else if (content instanceof TupleTerm mark
          && mark.arity() == 3
          && mark.get(0).equals(CASUAL)) {
        isCasual =
            mark.get(1).equals(VERSION)
                && mark.get(2) instanceof IntegerTerm from
                && from.isLong()
                && from.small() <= gapOffset;
      }
    }
  }
}

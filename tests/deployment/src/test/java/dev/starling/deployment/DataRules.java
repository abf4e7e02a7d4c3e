package dev.starling.deployment;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The rules for what instances read from the {@link Store}.
 *
 * <p>A write is safe once a majority has acknowledged it, or all instances have agreed on it. The
 * first read of a ready instance must show all that was safe when its process started. An agreed
 * read must show all that is safe. No read may show more than was written.
 */
final class DataRules {
  /** Covers the conversion between clocks when a life is read from a disk. */
  private static final long EARLY_MICROS = 500_000;

  /** Covers the time for which a restarted node expires nothing, and a slow machine. */
  private static final long LATE_MICROS = 40_000_000;

  /** The effects of safe writes. */
  private static final class Safe {
    private final BitSet entries = new BitSet();
    private final BitSet removed = new BitSet();
    private final BitSet sessions = new BitSet();
    private long count;

    private Safe plus(Safe other) {
      entries.or(other.entries);
      removed.or(other.removed);
      sessions.or(other.sessions);
      count += other.count;
      return this;
    }

    private Safe copy() {
      return new Safe().plus(this);
    }
  }

  private final List<Event> events;
  private final Verdict verdict;
  private final long sessionMicros;
  private final Map<String, Event> open = new HashMap<>();
  private final Map<String, Safe> safeAtStart = new HashMap<>();
  private final Map<Integer, Long> sessionWrittenAt = new HashMap<>();
  private final Map<Integer, Long> sessionAckedAt = new HashMap<>();
  private final BitSet puts = new BitSet();
  private final BitSet removals = new BitSet();
  private Safe safe = new Safe();
  private Safe agreed = new Safe();
  private Safe backedUp = new Safe();
  private long adds;
  private long writes;
  private long acked;
  private long reads;

  DataRules(List<Event> events, Verdict verdict) {
    this.events = events;
    this.verdict = verdict;
    sessionMicros = Event.micros(events.get(0).word(0)) * Store.SESSION_LEASES;
  }

  void check() {
    for (Event event : events) {
      switch (event.kind()) {
        case "write" -> write(event);
        case "acked" -> acknowledge(event);
        case "start" -> safeAtStart.put(event.word(0), safe.copy());
        case "first-read" -> read(event, Objects.requireNonNull(safeAtStart.get(event.source())));
        case "agreed" -> agree(event);
        case "majority-lost" -> keepOnly(agreed.copy());
        case "all-lost" -> {
          backedUp = agreed;
          keepOnly(new Safe());
        }
        case "restored" -> {
          safe.plus(backedUp);
          // Restored sessions begin their life again.
          sessionAckedAt.replaceAll((key, at) -> event.micros());
        }
        default -> {}
      }
    }
    verdict.figure(
        "%d writes, %d acknowledged; %d reads; count %d of %d additions"
            .formatted(writes, acked, reads, safe.count, adds));
    if (writes > 0 && acked == 0) {
      verdict.violation(events.get(events.size() - 1).micros(), "no write was acknowledged");
    }
  }

  private void write(Event write) {
    writes++;
    open.put(write.word(0), write);
    int key = Integer.parseInt(write.word(2));
    switch (write.word(1)) {
      case "put" -> puts.set(key);
      case "remove" -> removals.set(key);
      case "session" -> sessionWrittenAt.put(key, write.micros());
      default -> adds++;
    }
  }

  private void acknowledge(Event ack) {
    Event write = open.remove(ack.word(0));
    if (write == null) {
      return;
    }
    acked++;
    int key = Integer.parseInt(write.word(2));
    switch (write.word(1)) {
      case "put" -> safe.entries.set(key);
      case "remove" -> safe.removed.set(key);
      case "session" -> {
        safe.sessions.set(key);
        sessionAckedAt.put(key, ack.micros());
      }
      default -> safe.count++;
    }
  }

  /** Acknowledgements promise nothing when a majority loses its data, also those under way. */
  private void keepOnly(Safe kept) {
    safe = kept;
    open.clear();
  }

  private void agree(Event event) {
    read(event, safe);
    safe.count = Long.parseLong(event.word(1));
    safe.entries.clear();
    safe.entries.or(Numbers.parse(event.word(2)));
    agreed = safe.copy();
    // Instances do not agree on sessions, so only a majority has them.
    agreed.sessions.clear();
  }

  /** Checks {@code BEGIN COUNT ENTRIES SESSIONS}, which was read from BEGIN until the event. */
  private void read(Event read, Safe expected) {
    reads++;
    long count = Long.parseLong(read.word(1));
    if (count < expected.count || count > adds) {
      violation(read, "the count is " + count + ", not " + expected.count + " to " + adds);
    }
    BitSet entries = Numbers.parse(read.word(2));
    expectNone(read, "lost entries", without(without(expected.entries, removals), entries));
    expectNone(read, "entries that nobody wrote", without(entries, puts));
    expectNone(read, "removed entries", without(entries, without(entries, expected.removed)));

    BitSet sessions = Numbers.parse(read.word(3));
    BitSet early = without(expected.sessions, sessions);
    BitSet late = new BitSet();
    long begin = Event.micros(read.word(0));
    sessionWrittenAt.forEach((key, at) ->
        early.set(key, early.get(key) && read.micros() < at + sessionMicros - EARLY_MICROS));
    sessionAckedAt.forEach(
        (key, at) -> late.set(key, sessions.get(key) && begin > at + sessionMicros + LATE_MICROS));
    expectNone(read, "sessions that are gone early", early);
    expectNone(read, "sessions that have not expired", late);
  }

  private static BitSet without(BitSet numbers, BitSet others) {
    BitSet rest = (BitSet) numbers.clone();
    rest.andNot(others);
    return rest;
  }

  private void expectNone(Event read, String what, BitSet keys) {
    if (!keys.isEmpty()) {
      violation(read, what + ": " + Numbers.format(keys));
    }
  }

  private void violation(Event read, String text) {
    String who = read.is("agreed") ? "all instances" : "the ready instance " + read.source();
    verdict.violation(read.micros(), "on " + who + ", " + text);
  }
}

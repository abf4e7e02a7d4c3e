package dev.starling.core.outbox;

import dev.starling.core.message.StoredMessage;
import dev.starling.core.message.StoredMessage.Verdict;
import dev.starling.core.port.Now;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The receiving side of one session: accepts its positions in order, and keeps their verdicts. */
final class Reception {
  /** Longer than any lifetime, and short enough to count in nanoseconds. */
  private static final long MAX_AGE_MILLIS = 1L << 42;

  /** After so long without another failure, the program no longer tries a message. */
  private static final long BLOCKED_NANOS = 120_000_000_000L;

  final String from;
  final long session;
  final long token;
  private final long startNanos;

  /** The messages of the positions above {@link #concluded}. */
  private final Deque<LetterId> open = new ArrayDeque<>(0);

  private final TreeMap<Long, Verdict> verdicts = new TreeMap<>();

  /** The numbers of the events that handlers have, by position. */
  private final Map<Long, Long> offered = new LinkedHashMap<>();

  /** The memory of those events. */
  long offeredBytes;

  private long floor = 1;
  private long concluded;
  private long ask;
  private StoredMessage.@Nullable Blocked blocked;
  private long failedNanos;

  Reception(Now now, String from, long session, long token) {
    this.from = from;
    this.session = session;
    this.token = token;
    this.startNanos = now.elapsedNanos();
  }

  void handleAsk(long number) {
    ask = Math.max(ask, number);
  }

  /** The sender has the verdicts below a position. */
  void raiseFloor(long position) {
    floor = Math.max(floor, Math.min(position, concluded + 1));
    verdicts.headMap(floor).clear();
  }

  /** Returns false if the position is not the next one, or lies beyond the window. */
  boolean accept(long position, LetterId id) {
    return position == concluded + open.size() + 1
        && position - floor < StoredMessage.WINDOW
        && open.add(id);
  }

  void handleOffered(long position, long number) {
    offered.put(position, number);
  }

  /** Returns the numbers of the events that have no verdict yet, by position. */
  Map<Long, Long> offered() {
    return Collections.unmodifiableMap(offered);
  }

  /** Keeps the first message that fails. Returns whether that is news for the sender. */
  boolean handleFailure(Now now, StoredMessage.Blocked failure) {
    StoredMessage.Blocked before = blocked(now);
    if (before != null && before.position() < failure.position()) {
      return false;
    }
    blocked = failure;
    failedNanos = now.nanos();
    return !failure.equals(before);
  }

  private StoredMessage.@Nullable Blocked blocked(Now now) {
    return blocked != null
            && offered.containsKey(blocked.position())
            && now.nanos() - failedNanos < BLOCKED_NANOS
        ? blocked
        : null;
  }

  long toNanos(long ageMillis) {
    return startNanos + Math.min(ageMillis, MAX_AGE_MILLIS) * 1_000_000;
  }

  /** Notes a verdict, and reports each handled message once all before it have theirs. */
  void conclude(long position, Verdict verdict, Consumer<LetterId> handled) {
    offered.remove(position);
    verdicts.put(position, verdict);
    while (verdicts.containsKey(concluded + 1)) {
      LetterId id = open.remove();
      if (verdicts.remove(++concluded, Verdict.HANDLED)) {
        handled.accept(id);
      }
    }
  }

  StoredMessage.Answer answer(Now now, long clockMillis) {
    long ageMillis = (now.elapsedNanos() - startNanos) / 1_000_000;
    return new StoredMessage.Answer(
        session,
        token,
        ask,
        concluded + open.size(),
        concluded,
        verdicts,
        ageMillis,
        clockMillis,
        blocked(now));
  }
}

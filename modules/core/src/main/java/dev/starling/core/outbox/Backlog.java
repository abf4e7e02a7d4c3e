package dev.starling.core.outbox;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Value;
import dev.starling.core.grant.Glob;
import dev.starling.core.outbox.OutboxStore.ClockMark;
import dev.starling.core.port.Now;
import dev.starling.core.value.OverlayLimits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The pending messages for one name or pattern, in their order and by their deadlines. */
final class Backlog {
  /** So that a long backlog that expires at once does not stall the event loop. */
  private static final int EXPIRED_AT_ONCE = 10_000;

  /** The messages that one process has accepted. */
  private final class Series {
    final long id;
    final SeriesClock clock;
    final TreeMap<Long, Pending> byNumber = new TreeMap<>();
    final TreeSet<Pending> byDeadline =
        new TreeSet<>(
            Comparator.comparingLong((Pending each) -> each.letter.deadlineMillis())
                .thenComparingLong(each -> each.id().number()));

    /** The number that {@link #takeNext} has returned last. */
    long taken;

    Series(long id, SeriesClock clock) {
      this.id = id;
      this.clock = clock;
    }

    void add(Letter letter, boolean hasLeft) {
      Pending message = new Pending(Backlog.this, letter, clock, hasLeft);
      byNumber.put(letter.id().number(), message);
      byDeadline.add(message);
    }
  }

  final String to;
  final boolean forPattern;

  /** Its own, so that the time of its receiver does not affect the messages for others. */
  final Dates dates;

  final Inquiries inquiries = new Inquiries();

  private final OutboxStore store;
  private final Series own;

  /** Those with pending messages, the oldest first. */
  private final Map<Long, Series> all = new LinkedHashMap<>();

  private long lastNumber;
  private int unstored;
  private long expiredCount;
  private boolean inDoubt;
  private long contacts;

  Backlog(Now now, String to, long series, OutboxStore store, Dates dates) {
    this.to = to;
    this.forPattern = Glob.isPattern(to);
    this.store = store;
    this.dates = dates;
    this.own = new Series(series, SeriesClock.begin(now, dates, series));
  }

  /** Adds a message of an earlier process. */
  void restore(Now now, Letter letter, ClockMark mark, boolean hasLeft) {
    all.computeIfAbsent(mark.series(), id -> new Series(id, SeriesClock.resume(now, dates, mark)))
        .add(letter, hasLeft);
  }

  /** Stores a new message, which is pending from then on. Returns its id. */
  LetterId add(
      Now now, Value body, long lifetimeMillis, @Nullable LetterKey key, OutboxStore.Stored done) {
    markClock(now, own);
    ClockMark mark = own.clock.mark(now);
    Letter letter =
        new Letter(
            new LetterId(own.id, ++lastNumber),
            to,
            (int) OverlayLimits.size(body),
            dates.clockMillis(now),
            lifetimeMillis,
            mark.ageMillis() + lifetimeMillis);
    unstored++;
    store.add(
        letter,
        body,
        key,
        mark,
        refusal -> {
          unstored--;
          if (refusal == null) {
            all.putIfAbsent(own.id, own);
            own.add(letter, false);
          }
          done.handle(refusal);
        });
    return letter.id();
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** Returns how many messages have expired since the last call. */
  long takeExpiredCount() {
    long count = expiredCount;
    expiredCount = 0;
    return count;
  }

  boolean hasRestored() {
    return all.size() > (own.byNumber.isEmpty() ? 0 : 1);
  }

  /** Makes the outcomes so far durable without delay. */
  void sync() {
    store.sync(refusal -> {});
  }

  boolean isStoring() {
    return unstored > 0;
  }

  /** Returns whether messages wait because their age is unknown. */
  boolean isHeld() {
    return all.values().stream().anyMatch(series -> series.clock.isHeld());
  }

  /** Returns the series of earlier processes that have pending messages. */
  Stream<Long> restoredSeries() {
    return all.keySet().stream().filter(id -> id != own.id);
  }

  Stream<Letter> lettersOf(Set<Long> ids) {
    return all.values().stream()
        .filter(series -> ids.contains(series.id))
        .flatMap(series -> series.byNumber.values().stream())
        .map(message -> message.letter);
  }

  /** Returns a message that is pending on the disk. */
  @Nullable Pending find(LetterId id) {
    Pending asked = inquiries.unreported(id);
    if (asked != null && asked.hasLeftOnlyBeforeStart()) {
      return asked;
    }
    Series series = all.get(id.series());
    return series == null ? null : series.byNumber.get(id.number());
  }

  /** Returns each message once, in order; null if none is left, or the next one is held. */
  @Nullable Pending takeNext() {
    for (Series series : all.values()) {
      if (series.clock.mustWait()) {
        return null;
      }
      Map.Entry<Long, Pending> next = series.byNumber.higherEntry(series.taken);
      if (next != null) {
        series.taken = next.getKey();
        return next.getValue();
      }
    }
    return null;
  }

  /** Lets {@link #takeNext} begin again. */
  void rewind() {
    all.values().forEach(series -> series.taken = 0);
  }

  /**
   * Ends a pending message without a verdict. If only an earlier process has sent one that expires,
   * it stays pending on the disk until its alarm is due. Otherwise the program would read a wrong
   * outcome after each power cut, and a further restart would end the asking.
   */
  void giveUp(Pending message, State state) {
    if (state != State.EXPIRED || !message.hasLeft() || !inquiries.add(message)) {
      end(message, state, message.hasLeft());
      return;
    }
    remove(message);
    message.end(state);
    if (!message.hasLeftOnlyBeforeStart()) {
      store.end(message.id(), state, true);
    }
  }

  /** A node has not handled a message, or cannot tell whether it has. */
  void handleUnhandled(Pending message, String node, boolean mayHaveArrived) {
    boolean othersMayKnow = forPattern && message.isRepeat();
    if (othersMayKnow && !message.hasEnded()) {
      giveUp(message, State.EXPIRED);
    }
    if (!othersMayKnow || !inquiries.handleDenial(message, node)) {
      end(message, message.hasEnded() ? message.state() : State.EXPIRED, mayHaveArrived);
    }
  }

  /** Counts messages as expired although no verdict has come. */
  void report(List<Pending> unanswered) {
    expiredCount += unanswered.size();
    unanswered.stream()
        .filter(Pending::hasLeftOnlyBeforeStart)
        .forEach(message -> store.end(message.id(), State.EXPIRED, true));
  }

  /** Stores the outcome of a message, or a more exact one. */
  void end(Pending message, State state, boolean mayHaveArrived) {
    remove(message);
    boolean isNews = inquiries.close(message) || !message.hasEnded();
    expiredCount += state == State.EXPIRED && isNews ? 1 : 0;
    message.end(state);
    store.end(message.id(), state, mayHaveArrived);
  }

  private void remove(Pending message) {
    Series series = all.get(message.id().series());
    if (series != null) {
      series.byNumber.remove(message.id().number());
      series.byDeadline.remove(message);
      if (series.byNumber.isEmpty()) {
        all.remove(series.id);
      }
    }
  }

  /** The receiver is ready, so the time off is settled now, before anything leaves. */
  void handleContact(Now now) {
    contacts++;
    dates.handleContact(now);
    for (Series series : all.values()) {
      if (!series.clock.isSettled()) {
        markClock(now, series);
      }
      inDoubt |= series.clock.takeDoubt();
    }
  }

  /** Returns how often a receiver has been heard. */
  long contacts() {
    return contacts;
  }

  /** Returns whether messages of an unknown age were let go since the last call. */
  boolean takeDoubt() {
    boolean was = inDoubt;
    inDoubt = false;
    return was;
  }

  /** Compares the clocks, and stores the marks that are due. */
  void markClocks(Now now) {
    for (Series series : all.values()) {
      markClock(now, series);
    }
  }

  private void markClock(Now now, Series series) {
    if (series.clock.follow(now)) {
      store.note(series.clock.mark(now));
    }
    inDoubt |= series.clock.takeDoubt();
  }

  /** Returns messages whose lifetime is over. */
  List<Pending> expired(Now now) {
    List<Pending> expired = new ArrayList<>();
    for (Series series : all.values()) {
      for (Pending message : series.byDeadline) {
        if (message.remainingMillis(now) > 0 || expired.size() == EXPIRED_AT_ONCE) {
          break;
        }
        expired.add(message);
      }
    }
    return expired;
  }

  /** Returns the message with the least remaining life; null if there is none. */
  @Nullable Pending nextToExpire(Now now) {
    return all.values().stream()
        .map(series -> series.byDeadline.first())
        .min(Comparator.comparingLong(message -> message.remainingMillis(now)))
        .orElse(null);
  }

  /** Returns for how long the oldest message has waited; 0 if there is none. */
  long oldestMillis(Now now) {
    Pending oldest = first();
    return oldest == null ? 0 : oldest.letter.lifetimeMillis() - oldest.remainingMillis(now);
  }

  /** Returns the oldest message; null if there is none. */
  @Nullable Pending first() {
    return isEmpty() ? null : all.values().iterator().next().byNumber.values().iterator().next();
  }
}

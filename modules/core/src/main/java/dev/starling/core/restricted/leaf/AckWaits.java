package dev.starling.core.restricted.leaf;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Standing;
import dev.starling.core.overlay.AckCallback;
import dev.starling.core.port.Now;
import dev.starling.core.port.Timed;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The callers on a restricted leaf that wait until other nodes have their writes. */
final class AckWaits implements Timed {
  private static final int MAX_WAITING = 65_536;
  private static final Duration LONGEST = Duration.ofDays(365);

  private static final class Waiter {
    final long call;
    final Ack ack;
    final long deadlineNanos;
    final AckCallback callback;

    /** The lowest number of each key that a base has yet to confirm. */
    final Map<OverlayKey, Long> open;

    boolean anyConfirmed;

    Waiter(
        long call, Ack ack, long deadlineNanos, AckCallback callback, Map<OverlayKey, Long> open) {
      this.call = call;
      this.ack = ack;
      this.deadlineNanos = deadlineNanos;
      this.callback = callback;
      this.open = open;
    }
  }

  private final NavigableSet<Waiter> all =
      new TreeSet<>((a, b) ->
          Long.signum(
              a.deadlineNanos == b.deadlineNanos
                  ? a.call - b.call
                  : a.deadlineNanos - b.deadlineNanos));
  private final Map<OverlayKey, Set<Waiter>> byKey = new HashMap<>();

  /** Those that wait for further nodes, and of these the ones that a request to the base covers. */
  private final Map<Ack, Set<Waiter>> confirmed = new EnumMap<>(Ack.class);

  private final Map<Ack, List<Waiter>> asked = new EnumMap<>(Ack.class);
  private final Map<OverlayKey, Long> last = new HashMap<>();
  private long calls;

  /** The program has written. Its next call of {@link #add} waits for these writes. */
  void handleWritten(List<Unconfirmed> writes) {
    last.clear();
    writes.forEach(write -> last.put(write.key(), write.number()));
  }

  void add(Now now, Ack ack, Duration timeout, AckCallback callback) {
    long deadlineNanos = now.nanos() + Collections.min(List.of(timeout, LONGEST)).toNanos();
    Waiter waiter = new Waiter(calls++, ack, deadlineNanos, callback, new HashMap<>(last));
    all.add(waiter);
    last.keySet()
        .forEach(key -> byKey.computeIfAbsent(key, none -> new LinkedHashSet<>()).add(waiter));
    if (all.size() > MAX_WAITING) {
      end(waiter, MAX_WAITING + " other writes already wait for acknowledgements");
    } else {
      proceed(waiter);
    }
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  boolean awaits(OverlayKey key) {
    return byKey.containsKey(key);
  }

  void handleConfirmed(OverlayKey key, long number) {
    for (Waiter waiter : List.copyOf(byKey.getOrDefault(key, Set.of()))) {
      if (waiter.open.getOrDefault(key, 0L) <= number) {
        waiter.open.remove(key);
        waiter.anyConfirmed = true;
        unlist(key, waiter);
        proceed(waiter);
      }
    }
  }

  private void proceed(Waiter waiter) {
    if (waiter.open.isEmpty() && waiter.ack.compareTo(Ack.ONE) <= 0) {
      end(waiter, null);
    } else if (waiter.open.isEmpty()) {
      confirmed.computeIfAbsent(waiter.ack, none -> new LinkedHashSet<>()).add(waiter);
    }
  }

  /** A feed begins. A base that lacks data cannot vouch for what another one has confirmed. */
  void handleOpened(Standing standing) {
    asked.clear();
    if (standing != Standing.COVERS) {
      all.stream()
          .filter(waiter -> waiter.anyConfirmed)
          .toList()
          .forEach(waiter -> end(waiter, "the base that has confirmed the write is out of reach"));
    }
  }

  /** Sends one request at a time for each kind of acknowledgement. */
  void ask(Consumer<FeedMessage> base) {
    confirmed.forEach((ack, waiters) -> {
      if (!waiters.isEmpty() && !asked.containsKey(ack)) {
        asked.put(ack, List.copyOf(waiters));
        base.accept(new FeedMessage.Keep(ack));
      }
    });
  }

  void handleKept(Ack ack) {
    asked.getOrDefault(ack, List.of()).forEach(waiter -> end(waiter, null));
    asked.remove(ack);
  }

  void fail(OverlayKey key, String why) {
    List.copyOf(byKey.getOrDefault(key, Set.of())).forEach(waiter -> end(waiter, why));
  }

  void failAll(String why) {
    List.copyOf(all).forEach(waiter -> end(waiter, why));
  }

  private void unlist(OverlayKey key, Waiter waiter) {
    byKey.computeIfPresent(
        key, (same, waiters) -> waiters.remove(waiter) && waiters.isEmpty() ? null : waiters);
  }

  private void end(Waiter waiter, @Nullable String failure) {
    if (!all.remove(waiter)) {
      return;
    }
    waiter.open.keySet().forEach(key -> unlist(key, waiter));
    confirmed.values().forEach(waiters -> waiters.remove(waiter));
    if (failure == null) {
      waiter.callback.acknowledged();
    } else {
      waiter.callback.unknown(
          new OutcomeUnknownException(
              "outcome unknown: " + failure + "; the write may still reach all nodes"));
    }
  }

  @Override
  public void advance(Now now) {
    while (untilNextNanos(now) <= 0) {
      Waiter late = all.first();
      end(
          late,
          late.open.isEmpty()
              ? "a base has the write, but too few other nodes have confirmed it in time for "
                  + late.ack
              : "no base has confirmed the write in time");
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return all.isEmpty() ? Long.MAX_VALUE : all.first().deadlineNanos - now.nanos();
  }
}

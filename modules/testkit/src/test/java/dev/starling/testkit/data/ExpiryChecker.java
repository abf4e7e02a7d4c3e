package dev.starling.testkit.data;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Judges claims of keys that expire, by what their callers were told and when. A claim writes its
 * own number if it finds its key absent.
 */
final class ExpiryChecker {
  static final Duration TTL = Duration.ofSeconds(6);

  /** Nodes estimate each other's time, from which the life of a received entry counts. */
  private static final Duration PRECISION = Duration.ofMillis(100);

  /** One call. */
  final class Call {
    final int number = calls.size();
    private final String key;
    private final int stopsBefore = stops;

    /** When it was about to write; null if it has not got that far. */
    private @Nullable Duration wrote;

    /** When it has succeeded; null if it has not. */
    private @Nullable Duration ended;

    private int stopsAtEnd;
    private int callsAtEnd;
    private boolean refused;
    private boolean hasTurn;

    /** The number that the key had afterwards. */
    private int winner;

    private Call(String key) {
      this.key = key;
    }

    void succeed(int numberOfWinner) {
      winner = numberOfWinner;
      ended = clock.get();
      stopsAtEnd = stops;
      callsAtEnd = calls.size();
      counts.merge(winner == number ? "claim won" : "claim lost", 1, Integer::sum);
    }

    /** Its function runs, with the value that the leader has decided on. */
    void noteTurn() {
      hasTurn = true;
    }

    void refuse() {
      refused = true;
    }
  }

  private final Supplier<Duration> clock;
  private final List<Call> calls = new ArrayList<>();
  private int stops;

  /** How often each situation has occurred. */
  final Map<String, Integer> counts = new TreeMap<>();

  ExpiryChecker(Supplier<Duration> clock) {
    this.clock = clock;
  }

  Call begin(String key) {
    Call call = new Call(key);
    calls.add(call);
    return call;
  }

  /** The call with that number is about to write, its own number or that of the winner. */
  void noteWrite(int number) {
    Call call = calls.get(number);
    call.wrote = call.wrote == null ? clock.get() : call.wrote;
  }

  /** All nodes stop, so that only their wall clocks count the time. */
  void noteStop() {
    stops++;
  }

  /** Returns the violations. */
  List<String> judge() {
    List<String> violations = new ArrayList<>();
    List<Call> told = new ArrayList<>();
    for (Call call : calls.stream().filter(it -> it.ended != null).toList()) {
      if (calls.get(call.winner).refused || writerFor(call).wrote == null) {
        violations.add(
            "claim %s was told of %s, which has not written".formatted(call.number, call.winner));
        continue;
      }
      for (Call first : told) {
        if (first.key.equals(call.key)
            && first.winner != call.winner
            && !mayFollow(first, call)
            && !mayFollow(call, first)) {
          violations.add(
              "%s belongs to %s until %s, but claim %s was told of %s at %s"
                  .formatted(
                      first.key,
                      first.winner,
                      deadline(first),
                      call.number,
                      call.winner,
                      call.ended));
        }
      }
      told.add(call);
    }
    return violations;
  }

  /** An update renews the entry that it finds. */
  private Call writerFor(Call call) {
    return call.hasTurn ? call : calls.get(call.winner);
  }

  private Duration deadline(Call call) {
    return writerFor(call).wrote.plus(TTL).minus(PRECISION);
  }

  /**
   * The leader decides a {@code putIfAbsent} at any time between its encoding and its end. Only
   * calls that overlap may take effect in either order.
   */
  private boolean mayFollow(Call first, Call later) {
    if (later.callsAtEnd <= first.number) {
      return false;
    }
    Duration decided = later.hasTurn ? later.wrote : later.ended;
    return later.stopsAtEnd > writerFor(first).stopsBefore
        || decided.compareTo(deadline(first)) >= 0;
  }
}

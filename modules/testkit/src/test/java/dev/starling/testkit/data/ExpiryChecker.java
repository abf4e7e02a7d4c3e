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
    private final Duration began = clock.get();
    private final int stopsBefore = stops;

    /** When it was about to write; null if it has not got that far. */
    private @Nullable Duration wrote;

    /** When it has succeeded; null if it has not. */
    private @Nullable Duration ended;

    private int stopsAtEnd;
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
    for (Call first : calls) {
      if (first.ended == null) {
        continue;
      }
      Call winner = calls.get(first.winner);
      Call writer = first.wrote == null ? winner : first;
      if (winner.refused || writer.wrote == null) {
        violations.add(
            "claim %s was told of %s, which has not written".formatted(first.number, first.winner));
        continue;
      }
      Duration deadline = writer.wrote.plus(TTL).minus(PRECISION);
      for (Call later : calls) {
        // A putIfAbsent encodes its value at once, and the leader decides at any time before its
        // end.
        Duration decided = later.wrote == null || !later.hasTurn ? later.ended : later.wrote;
        Duration since = later.wrote == null ? later.began : later.wrote;
        if (later.ended != null
            && later.key.equals(first.key)
            && later.winner != first.winner
            && later.stopsAtEnd == writer.stopsBefore
            && since.compareTo(first.wrote == null ? first.ended : first.wrote) >= 0
            && decided.compareTo(deadline) < 0) {
          violations.add(
              "%s belongs to %s until %s, but claim %s was told of %s at %s"
                  .formatted(
                      first.key, first.winner, deadline, later.number, later.winner, decided));
        }
      }
    }
    return violations;
  }
}

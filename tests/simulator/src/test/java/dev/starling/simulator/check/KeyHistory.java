package dev.starling.simulator.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The atomic calls of one key as their callers saw them, and the search of Wing and Gong (1993) for
 * an order in which they could have taken effect one at a time. Each write has its own number.
 */
public final class KeyHistory {
  public static final int ABSENT = 0;

  /** What a call that writes nothing leaves. */
  public static final int SAME = -1;

  /** Reads as absent. */
  private static final int EXPIRED = -2;

  private static final long NEVER = Long.MAX_VALUE;

  /** One call. Until it is told otherwise, it may or may not have had its effect. */
  public final class Call {
    private final String text;
    private final long began = ++ticks;
    private final long beganMillis = millis.getAsLong();
    private long ended = NEVER;
    private long endedMillis = NEVER;
    private IntPredicate needs = any -> false;
    private int leaves = SAME;
    private String outcome = "unknown";

    private Call(String text) {
      this.text = text;
    }

    /** Says which values it changes, and to what. */
    public Call changing(IntPredicate from, int to) {
      needs = from;
      leaves = to;
      if (to > 0) {
        writers.put(to, this);
      }
      return this;
    }

    /** It has succeeded, and has met such a value. */
    public void succeed(IntPredicate met, int left, Object result) {
      changing(met, left);
      end();
      outcome = String.valueOf(result);
    }

    private void end() {
      if (ended == NEVER) {
        ended = ++ticks;
        endedMillis = millis.getAsLong();
      }
    }

    /** It has said that it has written nothing. */
    public void fail() {
      outcome = "failed";
      calls.remove(this);
    }

    @Override
    public String toString() {
      return "%d ms: %s -> %s%s"
          .formatted(beganMillis, text, outcome, ended == NEVER ? "" : " at " + endedMillis);
    }
  }

  private record State(BitSet done, int value) {}

  private final LongSupplier millis;
  private final long leastLifeMillis;
  private final List<Call> calls = new ArrayList<>();
  private final Map<Integer, Call> writers = new HashMap<>();
  private final Set<Call> shown = new LinkedHashSet<>();
  private long ticks;

  /** Creates the history of a key whose values live for at least that long. */
  public KeyHistory(LongSupplier millis, long leastLifeMillis) {
    this.millis = millis;
    this.leastLifeMillis = leastLifeMillis;
  }

  public Call begin(String text) {
    Call call = new Call(text);
    calls.add(call);
    return call;
  }

  /** A plain reader or a listener has seen a value, so its call must have had its effect by now. */
  public void handleShown(int value) {
    Call call = writers.get(value);
    call.end();
    shown.add(call);
  }

  /** Returns the calls up to the first that no order explains; null if one explains all. */
  public @Nullable String violation() {
    for (Call call : shown) {
      if (!calls.contains(call)) {
        return "no order explains that a reader has seen " + call;
      }
    }
    Set<State> seen = new HashSet<>();
    Deque<State> open = new ArrayDeque<>(List.of(new State(new BitSet(), ABSENT)));
    long furthest = 0;
    while (!open.isEmpty()) {
      State state = open.pop();
      long due = firstEnd(state.done());
      if (due == NEVER) {
        return null;
      }
      furthest = Math.max(furthest, due);
      for (State next : successors(state, due)) {
        if (seen.add(next)) {
          open.push(next);
        }
      }
    }
    long end = furthest;
    List<String> lines = calls.stream().filter(it -> it.began < end).map(Call::toString).toList();
    return "no order explains "
        + calls.stream().filter(it -> it.ended == end).findAny().orElseThrow()
        + " after\n  "
        + String.join("\n  ", lines.subList(Math.max(0, lines.size() - 25), lines.size()));
  }

  private long firstEnd(BitSet done) {
    long first = NEVER;
    for (int i = done.nextClearBit(0); i < calls.size(); i = done.nextClearBit(i + 1)) {
      first = Math.min(first, calls.get(i).ended);
    }
    return first;
  }

  /**
   * Lists the calls that can come next. Those that have succeeded come last, and so are tried
   * first.
   */
  private List<State> successors(State state, long due) {
    Deque<State> next = new ArrayDeque<>();
    for (int i = 0; i < calls.size() && calls.get(i).began < due; i++) {
      Call call = calls.get(i);
      boolean unknown = call.ended == NEVER;
      if (state.done().get(i) || (unknown && call.leaves == SAME)) {
        continue;
      }
      int value = state.value();
      if (call.leaves == SAME && call.needs.test(Math.max(ABSENT, value))) {
        return List.of(after(state, i, value)); // To put off a read that fits gains nothing.
      }
      boolean mayExpire =
          value > 0
              && leastLifeMillis != NEVER
              && call.endedMillis - writers.get(value).beganMillis >= leastLifeMillis;
      for (int met : mayExpire ? List.of(EXPIRED, value) : List.of(value)) {
        if (call.needs.test(Math.max(ABSENT, met))) {
          (unknown ? (Consumer<State>) next::addFirst : (Consumer<State>) next::addLast)
              .accept(after(state, i, met));
        }
      }
    }
    return List.copyOf(next);
  }

  private State after(State state, int index, int met) {
    BitSet done = (BitSet) state.done().clone();
    done.set(index);
    int leaves = calls.get(index).leaves;
    return new State(done, leaves == SAME ? met : leaves);
  }
}

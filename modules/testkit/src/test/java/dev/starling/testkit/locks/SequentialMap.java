package dev.starling.testkit.locks;

import dev.starling.core.api.Token;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replays what the confirmed holders of one lock have read and written against one map. A holder is
 * confirmed if {@code handedOver()} was true. All other changes are <i>loose</i>: they may take
 * effect at any later time, or never. But none of them brings back a value that was replaced, and
 * no guarded one hides the value of a later holder.
 */
final class SequentialMap {
  static final int ABSENT = 0;

  /** One lease. */
  static final class Holder {
    final Token token;
    boolean confirmed;
    boolean forced;

    Holder(Token token) {
      this.token = token;
    }
  }

  enum Kind {
    READ,
    PUT,
    REMOVE
  }

  /**
   * One call of a program.
   *
   * @param number its place in the history, and the value of a put
   * @param holder null for a plain write
   * @param found what its node showed just before
   * @param late whether the lease was known to have ended
   */
  record Step(int number, Kind kind, String key, @Nullable Holder holder, int found, boolean late) {
    boolean isConfirmed() {
      return holder != null && holder.confirmed && !late;
    }

    /** A holder that has not heard of a forced release overlaps with the next one. */
    boolean mayReplace(Step other) {
      return holder == null
          || other.holder == null
          || (holder.forced && !late)
          || holder.token.compareTo(other.holder.token) >= 0;
    }

    @Override
    public String toString() {
      return "%s %s of %s under %s"
          .formatted(kind, number, key, holder == null ? "no lock" : holder.token);
    }
  }

  private final List<Step> steps = new ArrayList<>();
  private final Set<Step> refused = new HashSet<>();

  Step add(Kind kind, String key, @Nullable Holder holder, int found, boolean late) {
    Step step = new Step(steps.size() + 1, kind, key, holder, found, late);
    steps.add(step);
    return step;
  }

  void refuse(Step change) {
    refused.add(change);
  }

  long confirmed() {
    return steps.stream().filter(Step::isConfirmed).count();
  }

  /** Reports each step that no sequential map explains. */
  void judge(Consumer<String> violations) {
    Map<String, Cell> cells = new HashMap<>();
    Token latest = null;
    for (Step step : steps) {
      Cell cell = cells.computeIfAbsent(step.key(), key -> new Cell());
      if (step.isConfirmed()) {
        Token token = Objects.requireNonNull(step.holder()).token;
        if (latest != null && token.compareTo(latest) < 0) {
          violations.accept("confirmed holders overlap: " + step);
        }
        latest = token;
        cell.replay(step, violations);
      } else if (step.kind() != Kind.READ && !refused.contains(step)) {
        cell.loose.add(step);
      }
    }
  }

  private Step putOf(int value) {
    return steps.get(value - 1);
  }

  /** One key of the map. */
  private final class Cell {
    private final List<Step> loose = new ArrayList<>();
    private final Set<Integer> shown = new HashSet<>();
    private final Set<Integer> replaced = new HashSet<>();
    private int value = ABSENT;
    private @Nullable Step last;

    void replay(Step step, Consumer<String> violations) {
      if (last != null && step.found() != value && !mayBecome(step.found())) {
        violations.accept(
            "a holder misses the last %s: %s finds %s, but %s left %s"
                .formatted(last.kind(), step, step.found(), last, value));
      }
      shown.add(step.found());
      if (step.kind() != Kind.READ || step.found() == ABSENT) {
        replaced.addAll(shown);
        shown.clear();
      } else {
        replaced.add(putOf(step.found()).found());
      }
      value =
          switch (step.kind()) {
            case READ -> step.found();
            case PUT -> step.number();
            case REMOVE -> ABSENT;
          };
      shown.add(value);
      last = step;
    }

    private boolean mayBecome(int next) {
      boolean mayBeAbsent =
          value == ABSENT
              || loose.stream()
                  .anyMatch(each -> each.kind() == Kind.REMOVE && mayHaveReplaced(each));
      if (next == ABSENT) {
        return mayBeAbsent;
      }
      Step put = putOf(next);
      return !replaced.contains(next)
          && !refused.contains(put)
          && (mayBeAbsent || put.mayReplace(putOf(value)));
    }

    private boolean mayHaveReplaced(Step change) {
      return change.number() > value && change.mayReplace(putOf(value));
    }
  }
}

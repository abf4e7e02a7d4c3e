package dev.starling.core.slice;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/** Visits a set of names in slices. The set may change in between. Not thread-safe. */
public final class Walk {
  private final NavigableSet<String> names;
  private final Slices slices;

  /** The rounds to finish, including the current one. */
  private int rounds;

  /** Null at the beginning of a round. */
  private @Nullable String last;

  /** Creates a walk that has not started. */
  public Walk(NavigableSet<String> names, Slices slices) {
    this.names = names;
    this.slices = slices;
  }

  /**
   * Each name is visited after this call. A round that is under way is finished first, or frequent
   * starts would never reach the last names.
   */
  public void start() {
    rounds = last == null ? 1 : 2;
  }

  /** Returns whether names remain to be visited. */
  public boolean isRunning() {
    return rounds > 0;
  }

  /** Returns the next slice, which is empty unless the walk is running. */
  public List<String> next() {
    if (rounds == 0) {
      return List.of();
    }
    int most = slices.stepOf(names.size());
    List<String> slice = new ArrayList<>();
    Iterator<String> rest = (last == null ? names : names.tailSet(last, false)).iterator();
    while (slice.size() < most && rest.hasNext()) {
      last = rest.next();
      slice.add(last);
    }
    if (!rest.hasNext()) {
      last = null;
      rounds--;
    }
    return slice;
  }
}

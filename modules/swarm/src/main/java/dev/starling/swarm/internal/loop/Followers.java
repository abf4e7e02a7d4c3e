package dev.starling.swarm.internal.loop;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.internal.loop.SharedIndex.Draft;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The followers of a {@link SharedIndex}, whose monitor guards their list and their news. */
final class Followers {
  private final Map<String, List<Follower>> byPrefix = new HashMap<>();

  /** How many followers have a prefix of each length. */
  private final NavigableMap<Integer, Integer> lengths = new TreeMap<>();

  private final Map<Follower, Set<Draft>> awaited = new LinkedHashMap<>();

  /** The followers with news. Guarded by itself. */
  private final Set<Follower> told = new LinkedHashSet<>();

  private volatile boolean hasNews;

  /** Lets a node without followers pay nothing for a change. */
  boolean any;

  private final ScopedValue<Follower> reader = ScopedValue.newInstance();

  /** How many threads read for a follower. Most reads need look no further. */
  private final AtomicInteger readers = new AtomicInteger();

  boolean callFor(Follower follower, BooleanSupplier work) {
    readers.incrementAndGet();
    try {
      return ScopedValue.where(reader, follower).call(work::getAsBoolean);
    } finally {
      readers.decrementAndGet();
    }
  }

  /** Returns the follower for which the calling thread reads; null if there is none. */
  @Nullable Follower ofThread() {
    return readers.get() > 0 && reader.isBound() ? reader.get() : null;
  }

  void add(Follower follower) {
    byPrefix.computeIfAbsent(follower.prefix(), _ -> new ArrayList<>(1)).add(follower);
    lengths.merge(follower.prefix().length(), 1, Integer::sum);
    any = true;
  }

  void remove(Follower follower) {
    if (has(follower)) {
      String prefix = follower.prefix();
      byPrefix.computeIfPresent(
          prefix, (_, all) -> all.remove(follower) && all.isEmpty() ? null : all);
      lengths.computeIfPresent(prefix.length(), (_, count) -> count == 1 ? null : count - 1);
    }
    awaited.remove(follower);
    any = !byPrefix.isEmpty();
  }

  private boolean has(Follower follower) {
    return byPrefix.getOrDefault(follower.prefix(), List.of()).contains(follower);
  }

  void await(Follower follower, Set<Draft> drafts) {
    if (drafts.isEmpty()) {
      follower.handleSettled();
    } else if (has(follower)) {
      awaited.put(follower, drafts);
    }
  }

  /**
   * Tells the followers of a key that readers may have seen another value than the stored one.
   *
   * @param author has written that value in vain when it was told again, and would go on for ever
   */
  void mark(
      OverlayKey key, @Nullable Value before, @Nullable Value after, @Nullable Follower author) {
    if (!SharedKey.isShared(key)) {
      return;
    }
    String id = key.id();
    for (int length : lengths.keySet()) {
      if (length > id.length()) {
        break;
      }
      for (Follower follower : byPrefix.getOrDefault(id.substring(0, length), List.of())) {
        follower.mark(id, follower.equals(author) ? after : before, after);
        tell(follower);
      }
    }
  }

  void handleDropped(Draft draft) {
    if (awaited.isEmpty()) {
      return;
    }
    for (Follower follower : List.copyOf(awaited.keySet())) {
      Set<Draft> drafts = awaited.get(follower);
      if (drafts != null && drafts.remove(draft) && drafts.isEmpty()) {
        awaited.remove(follower);
        follower.handleSettled();
        tell(follower);
      }
    }
  }

  private void tell(Follower follower) {
    synchronized (told) {
      told.add(follower);
      hasNews = true;
    }
  }

  /** Only for the event loop. */
  void afterInput() {
    if (hasNews) {
      List<Follower> due;
      synchronized (told) {
        hasNews = false;
        due = List.copyOf(told);
        told.clear();
      }
      due.forEach(Follower::afterNews);
    }
  }
}

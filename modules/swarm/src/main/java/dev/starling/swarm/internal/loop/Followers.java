package dev.starling.swarm.internal.loop;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.internal.loop.SharedIndex.Draft;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/** The followers of a {@link SharedIndex}, whose monitor guards all but {@link #afterInput}. */
final class Followers {
  private final List<Follower> all = new CopyOnWriteArrayList<>();
  private final Map<Follower, Set<Draft>> awaited = new HashMap<>();
  private volatile boolean hasNews;

  /** Lets a node without followers pay nothing for a change. */
  boolean any;

  void add(Follower follower) {
    all.add(follower);
    any = true;
  }

  void remove(Follower follower) {
    all.remove(follower);
    awaited.remove(follower);
    any = !all.isEmpty();
  }

  void await(Follower follower, Set<Draft> drafts) {
    if (drafts.isEmpty()) {
      follower.handleSettled();
    } else if (all.contains(follower)) {
      awaited.put(follower, drafts);
    }
  }

  void mark(OverlayKey key, boolean exists) {
    if (SharedKey.isShared(key)) {
      for (Follower follower : all) {
        if (key.id().startsWith(follower.prefix())) {
          follower.mark(key.id(), exists);
          hasNews = true;
        }
      }
    }
  }

  void handleDropped(Draft draft) {
    if (awaited.isEmpty()) {
      return;
    }
    for (Follower follower : all) {
      Set<Draft> drafts = awaited.get(follower);
      if (drafts != null && drafts.remove(draft) && drafts.isEmpty()) {
        awaited.remove(follower);
        follower.handleSettled();
        hasNews = true;
      }
    }
  }

  /** Only for the event loop. */
  void afterInput() {
    if (hasNews) {
      hasNews = false;
      all.forEach(Follower::afterNews);
    }
  }
}

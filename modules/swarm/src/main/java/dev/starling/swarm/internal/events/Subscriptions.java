package dev.starling.swarm.internal.events;

import dev.starling.swarm.Subscription;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers subscriptions while they are open, to close them for their owners. Thread-safe. */
public final class Subscriptions {
  private final Set<Subscription> open = ConcurrentHashMap.newKeySet();

  /** Returns what the owner closes in place of {@code subscription}. */
  public Subscription add(Subscription subscription) {
    open.add(subscription);
    return () -> close(subscription);
  }

  /** A subscription has closed itself. */
  public void forget(Subscription subscription) {
    open.remove(subscription);
  }

  public boolean isEmpty() {
    return open.isEmpty();
  }

  /** Closes those that are open now. */
  public void closeAll() {
    List.copyOf(open).forEach(this::close);
  }

  private void close(Subscription subscription) {
    open.remove(subscription);
    subscription.close();
  }
}

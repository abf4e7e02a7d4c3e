package dev.starling.swarm.internal.lock;

import dev.starling.core.api.Token;
import dev.starling.swarm.Lease;
import dev.starling.swarm.internal.guard.LeaseScope;
import dev.starling.swarm.internal.host.Exclusive;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The lease that a program gets. The node refers to it only weakly, and so learns from the garbage
 * collector that nobody can close it any more.
 */
final class LeaseHandle implements Lease, LeaseScope.Derived, Exclusive {
  private final HeldLease held;

  LeaseHandle(HeldLease held) {
    this.held = held;
  }

  @Override
  public HeldLease origin() {
    return held;
  }

  @Override
  public boolean isExclusive() {
    return held.isExclusive();
  }

  @Override
  public String name() {
    return held.name();
  }

  @Override
  public Token token() {
    return held.token();
  }

  @Override
  public boolean isCurrent() {
    return held.isCurrent();
  }

  @Override
  public Duration remaining() {
    return held.remaining();
  }

  @Override
  public void onLost(Consumer<String> listener) {
    held.onLost(listener);
  }

  @Override
  public boolean extend(Duration atLeast, Duration atMost) {
    return held.extend(atLeast, atMost);
  }

  @Override
  public CompletionStage<Boolean> extendAsync(Duration atLeast, Duration atMost) {
    return held.extendAsync(atLeast, atMost);
  }

  @Override
  public CompletionStage<Boolean> handedOver() {
    return held.handedOver();
  }

  @Override
  public CompletionStage<Void> closeAsync() {
    try {
      return held.closeAsync();
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  @Override
  public void close() {
    try {
      held.close();
    } finally {
      Reference.reachabilityFence(this); // Or it could be reported while it is being closed.
    }
  }

  @Override
  public String toString() {
    return held.toString();
  }
}

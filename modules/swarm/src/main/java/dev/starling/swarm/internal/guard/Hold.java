package dev.starling.swarm.internal.guard;

import dev.starling.core.lock.client.Deadline;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The lease of a lock, from its grant until it is closed. Thread-safe.
 *
 * <p>It is first <b>lost</b>, then its holder is <b>told</b>, and then its guard is <b>narrow</b>.
 * Each step includes those before it. A narrow guard ends a minute after the telling, because a
 * program need not close a lease that it has lost.
 */
public final class Hold {
  private static final Duration NARROW_TIME = Duration.ofMinutes(1);

  /** What a hold needs of its lease. */
  public interface Source {
    /** Returns the name of the lock. */
    String name();

    /** Returns null if the lease carries no shared data. */
    @Nullable WriteGuard writeGuard();

    /** Calls {@link #lose} if the lease has run out. */
    void checkEnd();

    Now now();

    void after(Duration delay, Runnable task);
  }

  final Source lease;
  final ThreadRecord owner;

  /** False if the owner has only asked for it, or if it carries no shared data. */
  final boolean guardsOwner;

  final long firstTick;
  private final ThreadGuards node;

  // Changed under the monitor of the node. A tick is 0 until that step.
  @Nullable Deadline end;
  private volatile long lostTick;
  private volatile long toldTick;
  private volatile long toldNanos;
  private volatile boolean over;
  private boolean narrow;
  private boolean expired;
  private boolean outlastsLease;

  Hold(ThreadGuards node, Source lease, ThreadRecord owner, boolean guardsOwner) {
    this.node = node;
    this.lease = lease;
    this.owner = owner;
    this.guardsOwner = guardsOwner;
    this.firstTick = node.nextTick();
  }

  /** The lease has ended, if it had not before. */
  public void lose() {
    synchronized (node) {
      if (!over && lostTick == 0) {
        lostTick = node.nextTick();
        owner.handleLost(this);
        node.handleLost(this);
      }
    }
  }

  /**
   * The news of the loss is on its way to the holder, which may act on it long before it says so.
   * The minute begins, and what it reads from now on may be for other work.
   */
  public void tell() {
    synchronized (node) {
      lose();
      if (over || toldTick != 0) {
        return;
      }
      toldNanos = lease.now().nanos();
      toldTick = node.nextTick();
      owner.handleTold(this);
    }
    lease.after(NARROW_TIME, this::expire);
  }

  /** The holder may go on to other work. */
  public void narrow() {
    tell();
    synchronized (node) {
      narrow = true;
      owner.handleNarrow(this);
      closeIfDue();
    }
  }

  /** The same, also beyond a release that the holder has not asked for. */
  public void narrowBeyondRelease() {
    synchronized (node) {
      outlastsLease = true;
    }
    narrow();
  }

  private void expire() {
    synchronized (node) {
      expired = true;
      closeIfDue();
    }
  }

  private void closeIfDue() {
    if (narrow && expired) {
      close();
    }
  }

  /** The lease is given back. */
  public void handleReleased() {
    synchronized (node) {
      if (!outlastsLease) {
        close();
      }
    }
  }

  /** The lease has another end, which may be earlier. */
  public void handleEnd(Deadline next) {
    synchronized (node) {
      end = next;
      node.lookAt(this);
    }
  }

  void close() {
    synchronized (node) {
      if (!over) {
        over = true;
        owner.remove(this);
        node.remove(this);
      }
    }
  }

  long lostTick() {
    return lostTick;
  }

  long toldTick() {
    return toldTick;
  }

  boolean isOver() {
    return over;
  }

  /** Returns whether another lease has begun since the holder was told. */
  boolean isToldBefore(WriteGuard other) {
    return other.beganNanos() - toldNanos > 0;
  }
}

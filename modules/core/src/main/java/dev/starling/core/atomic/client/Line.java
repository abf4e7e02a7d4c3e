package dev.starling.core.atomic.client;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.port.Now;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The unfinished calls of one key on this node. They share turns. */
final class Line {
  /** A turn serves at most so many calls, so that other nodes get theirs. */
  private static final int MAX_WRITES = AtomicMessage.MAX_STEPS;

  final OverlayKey key;
  final Deque<AtomicCall> waiting = new ArrayDeque<>(2);
  @Nullable AtomicCall running;
  int calls;
  long bytes;

  /** Whether it has or awaits a turn at the leader. */
  boolean placed;

  /** Whether the leader has said that another node has the turn. */
  boolean taken;

  /** Whether this node has paused since it asked, so that the next turn may have ended already. */
  boolean paused;

  long turn;

  /** The number of writes in this turn. */
  int writes;

  long writtenBytes;

  /** The value that the next call of this turn gets. */
  Value.@Nullable Dictionary value;

  /** The last call that is older than the survey before this turn; 0 if the turn may be lost. */
  private long covered;

  private long endNanos;

  Line(OverlayKey key) {
    this.key = key;
  }

  /** Begins a turn, which serves further calls for at most that time. */
  void begin(Now now, AtomicMessage.Reply grant, long lengthNanos) {
    turn = grant.turn();
    value = grant.value();
    covered = grant.id();
    writes = 0;
    writtenBytes = 0;
    taken = false;
    endNanos = now.nanos() + lengthNanos;
  }

  /** The leader may not know this turn any more. */
  void doubtTurn() {
    covered = 0;
    taken = false;
  }

  boolean trustsTurn() {
    return covered != 0;
  }

  /** Returns whether the first call that waits may run in this turn. */
  boolean servesNext(Now now) {
    return !waiting.isEmpty()
        && waiting.element().id <= covered
        && writes < MAX_WRITES
        && (writes == 0 || endNanos - now.nanos() > 0);
  }
}

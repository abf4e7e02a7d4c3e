package dev.starling.core.topology;

import dev.starling.core.message.Vote;
import dev.starling.core.message.VoteMemory;
import dev.starling.core.message.VoteMessage;
import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/** How the members choose their commander. */
interface Election {
  /** A member sent a message about votes. */
  void handleMessage(Now now, String from, VoteMessage message);

  /**
   * A member sent its state.
   *
   * @param reconnected whether this is the first state since it was connected
   */
  void handleState(Now now, PeerState peer, boolean reconnected);

  /** A process has announced on its own connection that it leaves. */
  default void handleLeft(Now now, PeerState peer) {}

  /** This process ends, or changes its incarnation. It gives up the term that it has or wants. */
  default void release(Now now) {}

  /** A vote of this node is on disk. */
  default void handleVoteStored(Now now, Vote vote) {}

  /** The disk did not take a vote of this node. */
  default void handleVoteNotStored(Now now, Vote vote) {}

  /**
   * Detects whether this process was suspended. Called first for each input.
   *
   * @return whether this node lost its command because of that
   */
  boolean detectPause(Now now);

  /** Performs what is due, and returns the commander that this node follows now. */
  LeaderView advance(Now now);

  /** What this node remembers of its votes. */
  VoteMemory memory();

  /**
   * Describes the election after {@link #advance}.
   *
   * @param commanded whether this node shows a commander
   */
  ElectionStatus status(Now now, boolean commanded);

  /** Returns whether this node leaves, and should command until its successor has a seat. */
  default boolean preparesSuccessor() {
    return false;
  }

  /** Returns what this node has resigned and could not hand over yet; null if there is nothing. */
  default @Nullable Unfinished unfinished() {
    return null;
  }

  /** While this node commands: when its command ends if this process stands still. */
  long commandEndNanos(Now now);

  /** While this node commands: when the vote of each other voter ends. */
  default long[] voteEndsNanos() {
    return new long[0];
  }

  /** Nanoseconds until {@link #advance} is due. */
  long untilNextNanos(Now now);
}

package dev.starling.core.topology;

import dev.starling.core.message.VoteMessage;
import dev.starling.core.port.Now;
import java.util.Set;

/**
 * Makes members write to their disks just before a commander relies on them. A member announces a
 * hung disk only after seconds, and never if it has nothing to write.
 *
 * <p>The commander asks for a lease that is a little shorter. That is another vote, which nodes of
 * all releases store before they answer. A voter whose disk is known to fail is left alone. It can
 * renew only the vote that it has stored, which keeps the command if a second disk hangs.
 *
 * @param number of the first request with the shorter lease
 * @param endNanos when the answers are too old to prove anything
 */
record DiskProbe(Set<PeerState> asked, long number, long shorterMillis, long endNanos) {
  boolean isOver(Now now) {
    return now.nanos() - endNanos >= 0;
  }

  /** Returns what a member gets in place of the usual request. */
  VoteMessage.Request adapt(Now now, PeerState peer, VoteMessage.Request request) {
    return asked.contains(peer) && !isOver(now)
        ? request.withLease(Math.max(1, request.leaseMillis() - shorterMillis))
        : request;
  }
}

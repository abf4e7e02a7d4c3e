package dev.starling.swarm.internal.loop;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Loads the classes that only a leader uses, which a voter would otherwise do in a failover. */
final class LeaderClasses {
  private static final AtomicBoolean BEGUN = new AtomicBoolean();
  private static final String NAMES =
      """
      topology.Candidacy topology.Command topology.FailingDisks topology.SeatPlan
      lock.table.Replication lock.server.LockServer lock.server.LockQueues lock.server.ShardServer
      lock.server.RenewalServer lock.data.LeaseStamps lock.data.JobStamps lock.data.ReleasedWrites
      quorum.Promises quorum.CatchUp quorum.PendingReleases message.AtomicMessage
      atomic.leader.AtomicServer atomic.leader.LeasedWrites atomic.leader.Replies
      atomic.leader.Batches atomic.leader.Turns atomic.leader.BallotParts atomic.leader.Ballot
      atomic.leader.Caller atomic.leader.Adoption atomic.leader.Unapplied atomic.leader.Pipeline
      atomic.leader.KeyWriter atomic.leader.Orphans atomic.leader.Proposal atomic.leader.Receipts
      """;

  private LeaderClasses() {}

  /** Loads them once in this JVM, on a thread that ends afterwards. */
  static void loadSoon() {
    if (!BEGUN.get() && BEGUN.compareAndSet(false, true)) {
      Thread.ofPlatform().daemon().name("starling-classes").start(LeaderClasses::load);
    }
  }

  /** Returns whether all names exist. If a tool has renamed one, it is loaded when it is needed. */
  static boolean load() {
    try {
      for (String name : List.of(NAMES.split("\\s+", 0))) {
        for (Class<?> member : Class.forName("dev.starling.core." + name).getNestMembers()) {
          Class.forName(member.getName());
        }
      }
      return true;
    } catch (ClassNotFoundException _) {
      return false;
    }
  }
}

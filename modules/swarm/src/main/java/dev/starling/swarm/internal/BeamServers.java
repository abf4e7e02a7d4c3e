package dev.starling.swarm.internal;

import dev.starling.erldist.node.ErlNode;
import dev.starling.swarm.Self;
import dev.starling.swarm.internal.beam.AtomicRequests;
import dev.starling.swarm.internal.beam.BoundedExecutor;
import dev.starling.swarm.internal.beam.GuardedRequests;
import dev.starling.swarm.internal.beam.LocalSwarm;
import dev.starling.swarm.internal.beam.LockRequests;
import dev.starling.swarm.internal.beam.NodeRequests;
import dev.starling.swarm.internal.beam.NotReady;
import dev.starling.swarm.internal.beam.OpenCalls;
import dev.starling.swarm.internal.beam.QuantumProbe;
import dev.starling.swarm.internal.beam.RemoteShell;
import dev.starling.swarm.internal.beam.Requests;
import dev.starling.swarm.internal.beam.ShardRequests;
import dev.starling.swarm.internal.beam.StarlingRequests;
import dev.starling.swarm.internal.beam.StatusRequests;
import dev.starling.swarm.internal.beam.Subscribers;
import dev.starling.swarm.internal.beam.TransactionRequests;
import dev.starling.swarm.internal.beam.UpdateRequests;
import dev.starling.swarm.internal.events.BufferMemory;
import dev.starling.swarm.internal.loop.CoreLoop;
import dev.starling.swarm.internal.loop.PendingCalls;
import dev.starling.swarm.internal.raxol.RaxolServers;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Starts everything that this node offers to BEAM nodes. */
public final class BeamServers {
  /** The registered name and the module for programs that use Starling without Raxol. */
  public static final String STARLING = "starling";

  /**
   * How many answers with large parts of the shared state are created at the same time. Each takes
   * memory until its receiver has read it.
   */
  private static final int MAX_READS = 8;

  /** What the process {@code starling} answers. */
  final Requests requests;

  private final LockRequests locks;
  private final StatusRequests status;

  /**
   * Starts the servers.
   *
   * @param calls those of {@code swarm}
   */
  BeamServers(
      ErlNode node,
      Supplier<Self> self,
      LocalSwarm swarm,
      CoreLoop loop,
      PendingCalls calls,
      BufferMemory memory) {
    Subscribers subscribers = new Subscribers(node);
    Executor reads = new BoundedExecutor(swarm.executor(), MAX_READS);
    RaxolServers.start(node, swarm, subscribers, reads);
    requests = new Requests(swarm.permissions());
    NodeRequests.addTo(requests, self, swarm);
    StarlingRequests general = new StarlingRequests(swarm, subscribers, reads);
    general.addTo(requests);
    GuardedRequests guarded = new GuardedRequests();
    locks = new LockRequests(node, swarm.locks(), guarded);
    locks.addTo(requests);
    OpenCalls open = new OpenCalls(node, swarm, memory);
    UpdateRequests updates = new UpdateRequests(swarm, open, locks);
    updates.addTo(requests);
    new AtomicRequests(node, swarm, updates, open).addTo(requests);
    TransactionRequests transactions = new TransactionRequests(swarm, updates, open);
    transactions.addTo(requests);
    // Shards need no such step, since their owners have to ask for them again and again.
    Runnable revoke =
        () -> {
          locks.handleRightsChanged(swarm.permissions());
          open.handleRightsChanged();
          general.handleRightsChanged();
        };
    swarm.permissions().whenChanged(() -> node.eventLoop().execute(revoke));
    new ShardRequests(node, swarm, guarded).addTo(requests);
    status = new StatusRequests(node, loop);
    status.addTo(requests);
    requests.wrap((name, handler) -> transactions.underTransactionOfCaller(handler));
    requests.wrap(
        (name, handler) -> locks.underLeasesOfCaller(updates.underUpdatesOfCaller(handler)));
    requests.wrap(new NotReady(loop::knowsSwarm, calls::refusesNew, subscribers)::guard);
    // Their inner requests pass the wrappers, whose scopes cannot be entered twice.
    guarded.addTo(requests);
    requests.addAcknowledgedWrites();
    requests.registerFunctions(node, STARLING);
    RemoteShell.register(node);
    QuantumProbe.register(node);
  }

  /** Tells clients and holders of locks that this node has begun to leave. */
  void handleLeaving(Duration leaveTimeout, Duration drained) {
    status.handleLeaving();
    // Half of the time for which the node waits for its leases.
    locks.handleLeaving(leaveTimeout.dividedBy(8), drained);
  }
}

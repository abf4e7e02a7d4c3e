package dev.starling.server.metrics;

import dev.starling.core.api.SwarmEvent;
import dev.starling.swarm.Monitor;
import dev.starling.swarm.Subscription;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;

/**
 * Decides when a registry gains and loses the series of nodes. A refresh visits all members, so in
 * a large fleet many events share one. It waits a millisecond for each leaf, and so takes the same
 * share of a processor in any fleet. Thread-safe.
 */
final class SeriesUpdates implements Subscription {
  private static final int FEW_LEAVES = 200;

  private final Monitor monitor;
  private final SwarmMeters meters;
  private final LongFunction<Executor> afterMillis;
  private long leaves;
  private boolean isPlanned;
  private volatile boolean isClosed;

  SeriesUpdates(Monitor monitor, SwarmMeters meters, LongFunction<Executor> afterMillis) {
    this.monitor = monitor;
    this.meters = meters;
    this.afterMillis = afterMillis;
  }

  void handle(SwarmEvent event) {
    if (event instanceof SwarmEvent.NodeUp
        || event instanceof SwarmEvent.NodeForgotten
        || event instanceof SwarmEvent.StatusChange
        || event instanceof SwarmEvent.LinkChanged
        || event instanceof SwarmEvent.EventsMissed) {
      plan();
    }
  }

  private synchronized void plan() {
    if (leaves <= FEW_LEAVES) {
      refresh();
    } else if (!isPlanned) {
      isPlanned = true;
      afterMillis.apply(leaves).execute(this::refresh);
    }
  }

  synchronized void refresh() {
    isPlanned = false;
    if (!isClosed) {
      meters.refresh();
      leaves = monitor.all().stream().filter(member -> monitor.isLeaf(member.node())).count();
    }
  }

  @Override
  public void close() {
    isClosed = true;
  }
}

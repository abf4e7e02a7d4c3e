package dev.starling.swarm.internal;

import dev.starling.swarm.Comms;
import dev.starling.swarm.Monitor;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.Topology;
import dev.starling.swarm.internal.beam.LocalSwarm;
import dev.starling.swarm.internal.events.ChangeLog;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.label.Labels;
import dev.starling.swarm.internal.label.MonitorView;
import dev.starling.swarm.internal.label.Tags;
import dev.starling.swarm.internal.leader.CommanderTasks;
import dev.starling.swarm.internal.leader.TopologyView;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.lock.ShardGroups;
import dev.starling.swarm.internal.loop.CoreChanges;
import dev.starling.swarm.internal.loop.CoreLoop;
import dev.starling.swarm.internal.loop.PendingCalls;
import dev.starling.swarm.internal.messaging.CommsView;
import dev.starling.swarm.internal.messaging.MessageInbox;
import dev.starling.swarm.internal.security.Permissions;
import dev.starling.swarm.internal.state.OverlayView;
import dev.starling.swarm.internal.state.SharedData;
import dev.starling.swarm.internal.topic.Topics;
import java.util.concurrent.Executor;

/**
 * The parts of a swarm's API, with the events and pending calls of their users. A node has two: one
 * for the program, and one for BEAM nodes, whose requests do not wait for the program's executor.
 */
final class SwarmViews {
  private final CoreLoop loop;
  final EventHub events;
  final PendingCalls calls;
  final Monitor monitor;
  final Topology topology;
  final Overlay overlay;
  final SharedData shared;
  final Comms comms;
  final Locks locks;
  final ShardGroups shards;
  final Topics topics;

  SwarmViews(
      String self,
      CoreLoop loop,
      CommanderTasks tasks,
      MessageInbox inbox,
      Labels labels,
      Runnable onTagQuery,
      Topics topics,
      EventHub events,
      PendingCalls calls) {
    this.loop = loop;
    this.events = events;
    this.calls = calls;
    this.topics = topics;
    this.monitor =
        new MonitorView(
            loop::nodes,
            loop::isLeaf,
            events,
            new Tags(labels, events, onTagQuery),
            new CoreChanges(loop, calls));
    this.topology = new TopologyView(self, loop, System::nanoTime, events, calls, tasks);
    this.comms = new CommsView(loop, self, inbox, calls);
    this.locks = new Locks(self, loop, CoreLoop::now, calls, Locks.Waiting.REAL);
    this.overlay = new OverlayView(loop, events, calls, locks);
    this.shared = new SharedData(loop, events, calls, locks);
    this.shards = new ShardGroups(locks, tasks, line -> ChangeLog.write(self, line));
  }

  /**
   * Returns these views for the servers that answer BEAM nodes.
   *
   * @param executor for work that may block or take long
   */
  LocalSwarm toLocalSwarm(String self, Permissions permissions, Executor executor) {
    return new LocalSwarm(
        self,
        monitor,
        topology,
        overlay,
        shared,
        comms,
        locks,
        shards,
        topics,
        loop,
        events,
        permissions,
        executor);
  }
}

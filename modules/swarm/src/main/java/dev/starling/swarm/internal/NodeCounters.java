package dev.starling.swarm.internal;

import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.NodeStats;
import dev.starling.swarm.internal.beam.Receivers;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.leader.CommanderTasks;
import dev.starling.swarm.internal.loop.CoreLoop;
import dev.starling.swarm.internal.messaging.BusyReports;
import dev.starling.swarm.internal.messaging.MessageInbox;
import dev.starling.swarm.internal.messaging.PlainMessageServer;
import dev.starling.swarm.internal.messaging.StarlingServer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Collects the counters of all parts of a node.
 *
 * @param events the events for the program
 * @param beamEvents the events for BEAM nodes
 */
record NodeCounters(
    ErlNode node,
    BusyReports busy,
    CoreLoop loop,
    StarlingServer server,
    PlainMessageServer plain,
    MessageInbox inbox,
    CommanderTasks tasks,
    EventHub events,
    EventHub beamEvents,
    Receivers receivers) {

  Map<String, Long> read() {
    NodeStats stats = node.stats();
    Map<String, Long> counters = new LinkedHashMap<>();
    counters.put("messages_unknown", server.unknownMessages());
    counters.put("messages_malformed", server.malformedMessages() + plain.malformedMessages());
    counters.put("overlay_writes_refused", server.refusedWrites());
    counters.put("own_writes_failed", loop.shared().faults().failedWrites());
    counters.put("entries_unreadable", loop.shared().faults().unreadableEntries());
    counters.put("messages_unhandled", inbox.unhandled() + receivers.dropped());
    counters.put("operations_unknown", stats.unknownOperations());
    counters.put("operations_malformed", stats.malformedOperations());
    counters.put("messages_too_large", plain.tooLargeMessages());
    counters.put("messages_lost", stats.lostMessages() + server.lostMessages());
    counters.put("messages_undeliverable", stats.undeliverableMessages());
    counters.put("refused_at_limit", stats.refusedAtLimit());
    counters.put("callers_turned_away", busy.turnedAwayCallers());
    counters.put(
        "handlers_failed",
        stats.failedHandlers()
            + events.failed()
            + inbox.failed()
            + tasks.failed()
            + receivers.failed());
    counters.put("processes_restarted", stats.restartedProcesses());
    counters.put("steps_failed", loop.health().failures());
    counters.put("events_dropped", events.dropped() + beamEvents.dropped());
    counters.put("loop_overruns", loop.steps().overruns());
    counters.put("loop_overrun_millis", loop.steps().overrunMillis());
    counters.putAll(loop.counters());
    return counters;
  }
}

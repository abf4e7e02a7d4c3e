package dev.starling.core.view;

import dev.starling.core.comms.CommsManager;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.lock.LockManager;
import dev.starling.core.monitor.Connector;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.topic.TopicManager;
import dev.starling.core.topology.TopologyManager;

/** The protocols of a node that work with any set of connections. */
public record Protocols(
    Connector connector,
    NodeMonitor monitor,
    TacticalOverlay overlay,
    CommsManager comms,
    TopologyManager topology,
    LockManager locks,
    LabelExchange labels,
    TopicManager topics) {}

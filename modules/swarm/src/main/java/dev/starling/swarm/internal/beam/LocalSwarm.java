package dev.starling.swarm.internal.beam;

import dev.starling.swarm.Comms;
import dev.starling.swarm.Monitor;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.Topology;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.lock.ShardGroups;
import dev.starling.swarm.internal.loop.CoreAccess;
import dev.starling.swarm.internal.security.Permissions;
import dev.starling.swarm.internal.state.SharedData;
import dev.starling.swarm.internal.topic.Topics;
import java.util.concurrent.Executor;

/**
 * The parts of a swarm that BEAM nodes use. Completion stages complete on the event loop, and
 * listeners run on threads of the swarm, so that the user's executor is not needed.
 *
 * @param self the name of this node
 * @param events all events
 * @param permissions what other nodes may do
 * @param executor for work that may block or take long
 */
public record LocalSwarm(
    String self,
    Monitor monitor,
    Topology topology,
    Overlay overlay,
    SharedData shared,
    Comms comms,
    Locks locks,
    ShardGroups shards,
    Topics topics,
    CoreAccess loop,
    EventHub events,
    Permissions permissions,
    Executor executor) {}

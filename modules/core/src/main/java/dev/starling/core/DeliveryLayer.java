package dev.starling.core;

import dev.starling.core.label.LabelExchange;
import dev.starling.core.outbox.OutboxManager;
import dev.starling.core.register.Register;
import dev.starling.core.session.LinkSampler;
import dev.starling.core.topic.TopicManager;
import org.jspecify.annotations.Nullable;

/**
 * The fourth step of a node's assembly: what finds the receivers of publications and stored
 * messages.
 */
final class DeliveryLayer {
  final LabelExchange labels;
  final TopicManager topics;
  final OutboxManager outbox;
  final LinkSampler sampler;

  /** Null unless this node is a base with a register. */
  final @Nullable Register register;

  DeliveryLayer(
      CoreStart start,
      NetworkLayer network,
      DataLayer data,
      CoordinationLayer coordination,
      LaterProtocols later) {
    CoreConfig config = start.config();
    String self = config.node();
    this.labels =
        new LabelExchange(
            self,
            config.creation(),
            config.health(),
            network.monitor.members(),
            network.peers,
            network.output);
    this.topics =
        new TopicManager(
            coordination.comms,
            labels,
            network.monitor.members(),
            network.peers,
            () -> data.overlay.hasMembers() && later.knowsSwarm(),
            start.random()::nextLong);
    this.outbox =
        new OutboxManager(
            self,
            config.comms(),
            coordination.comms.outbox(),
            network.peers,
            network.monitor.members(),
            start.problems(),
            data.time,
            start.kept().incarnation() == 0,
            start.random()::nextLong);

    this.sampler = new LinkSampler(network.monitor.members(), coordination.comms, network.links);
    String map = config.register();
    this.register =
        map == null
            ? null
            : new Register(map, data.parts, labels, network.leafProblems, later::mayServeLeaves);
  }
}

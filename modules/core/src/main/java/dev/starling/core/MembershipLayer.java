package dev.starling.core;

import dev.starling.core.grant.RightsAccess;
import dev.starling.core.lifecycle.Arrival;
import dev.starling.core.lifecycle.Introductions;
import dev.starling.core.lifecycle.JournalStatus;
import dev.starling.core.lifecycle.LastMessages;
import dev.starling.core.lifecycle.Lifecycle;
import dev.starling.core.message.Feature;
import dev.starling.core.message.Profile;
import dev.starling.core.session.OwnIncarnation;
import dev.starling.core.session.SessionManager;
import dev.starling.core.session.SwarmMove;
import dev.starling.core.session.SwarmName;
import dev.starling.core.view.PartialView;
import java.util.ArrayList;
import java.util.List;

/**
 * The last step of a node's assembly: how this process joins its swarm, greets others, and leaves.
 */
final class MembershipLayer {
  final SwarmMove move;
  final OwnIncarnation incarnation;
  final PartialView view;
  final SessionManager sessions;
  final Introductions introductions;
  final Lifecycle lifecycle;
  final JournalStatus storage;

  MembershipLayer(
      CoreStart start,
      NetworkLayer network,
      DataLayer data,
      CoordinationLayer coordination,
      DeliveryLayer delivery,
      LaterProtocols later) {
    CoreConfig config = start.config();
    String self = config.node();
    // Without a name of its own, an ordinary node would carry its data into any swarm that it
    // meets.
    boolean remembers = config.swarm().isEmpty() && !config.leaf();
    SwarmName swarm =
        new SwarmName(remembers ? start.kept().home().swarm() : config.swarm(), start.problems());
    this.move =
        new SwarmMove(
            start.kept().home(),
            swarm,
            start.incarnation(),
            network.peers,
            network.monitor.members(),
            network.links,
            data.durability,
            data.overlay,
            delivery.outbox,
            coordination.topology,
            start.problems());
    data.overlay.holdWhile(later::isMoveHolding);
    delivery.outbox.holdWhile(later::isMoveHolding);
    this.incarnation =
        new OwnIncarnation(
            self,
            config.release(),
            announcedFeatures(config),
            swarm,
            start.incarnation(),
            start.random(),
            network.links,
            network.peers,
            data.durability,
            network.monitor.members(),
            data.overlay,
            coordination.comms,
            coordination.topology,
            delivery.labels);
    this.view =
        new PartialView(
            self,
            config.creation(),
            config.view(),
            config.health().maxMembers(),
            network.connector,
            network.monitor,
            data.overlay,
            coordination.comms,
            coordination.topology,
            start.random(),
            this.incarnation::micros,
            network.punctuality,
            later::closeUnneeded,
            network.output);
    this.sessions =
        new SessionManager(
            self,
            config.health(),
            swarm,
            network.links,
            network.peers,
            this.incarnation,
            start.problems(),
            network.monitor,
            delivery.labels,
            start.protocols(),
            (now, node) ->
                coordination.topology.participation(now).stageOf(node) == Profile.Stage.GONE);
    this.introductions =
        new Introductions(
            self,
            config.health().downAfter(),
            network.peers,
            network.monitor,
            network.connector,
            view,
            coordination.topology,
            coordination.comms,
            network.output);
    this.lifecycle =
        new Lifecycle(
            network.peers,
            network.connector,
            view,
            data.overlay,
            coordination.topology,
            coordination.locks,
            coordination.atomics,
            delivery.labels,
            new LastMessages(coordination.comms, delivery.topics),
            new Arrival(
                introductions,
                network.peers,
                network.monitor.members(),
                network.connector,
                data.overlay,
                coordination.topology),
            start.problems(),
            config.topology(),
            start.journal() != null);
    if (delivery.register != null) {
      lifecycle.beforeLeaving(delivery.register::handleLeaving);
    }
    this.storage =
        new JournalStatus(
            data.durability, data.journalWatch, this.incarnation, sessions, start.problems());
  }

  private static List<String> announcedFeatures(CoreConfig config) {
    List<String> all = new ArrayList<>(Feature.wireNames());
    if (config.overlay().durableAcks().isOn()) {
      all.add(Feature.DURABLE_ACKS.wireName());
    }
    if (!config.view().isEnabled()) {
      all.remove(Feature.VIEWS.wireName());
    }
    if (RightsAccess.of(config.rights()).isRestricted(config.node())) {
      all.remove(Feature.OVERLAY.wireName());
      all.add(Feature.RESTRICTED.wireName());
    }
    return all;
  }
}

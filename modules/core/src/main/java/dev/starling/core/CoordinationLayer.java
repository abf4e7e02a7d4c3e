package dev.starling.core;

import dev.starling.core.api.Right;
import dev.starling.core.api.Role;
import dev.starling.core.atomic.AtomicManager;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.comms.Monitoring;
import dev.starling.core.leaf.Rosters;
import dev.starling.core.lock.LockManager;
import dev.starling.core.message.Lane;
import dev.starling.core.message.Vote;
import dev.starling.core.overlay.Durability;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.core.topology.Contacts;
import dev.starling.core.topology.TopologyManager;
import dev.starling.crdt.VersionVector;

/**
 * The third step of a node's assembly: routes to other nodes, the election, and the locks that rest
 * on it.
 */
final class CoordinationLayer {
  final CommsManager comms;
  final TopologyManager topology;
  final Rosters rosters;
  final LockManager locks;
  final AtomicManager atomics;
  private Vote vote;
  private final NetworkLayer network;
  private final DataLayer data;
  private final LaterProtocols later;

  CoordinationLayer(CoreStart start, NetworkLayer network, DataLayer data, LaterProtocols later) {
    this.vote = start.kept().vote();
    this.network = network;
    this.data = data;
    this.later = later;
    CoreConfig config = start.config();
    String self = config.node();
    boolean startsEmpty = data.overlay.staged().vector().equals(VersionVector.EMPTY);
    this.comms =
        new CommsManager(
            self,
            start.incarnation(),
            config.comms(),
            network.links,
            network.peers,
            network.monitor.members(),
            Monitoring.of(network.monitor, network.connector),
            start.problems(),
            network.output);
    this.topology =
        new TopologyManager(
            self,
            start.incarnation(),
            config.rights().allows(self, Right.LEAD)
                ? config.topology()
                : config.topology().withRole(Role.OBSERVER),
            config.health(),
            network.monitor.members(),
            network.peers,
            network.punctuality,
            new Contacts(
                network.discovery,
                startsEmpty,
                () -> network.connector.isContacting() || network.peers.isAnyoneJoining(),
                () -> network.connector.isBeingAdmitted(startsEmpty),
                network.connector::isAnyoneSilent,
                later::isViewIncomplete,
                network.connector::refusals,
                network.connector::listed),
            new TopologyManager.Disk(
                start.kept().vote(),
                this::store,
                start.journal() != null,
                later::isDiskRefusing,
                data.journalWatch),
            later::lockKeeper,
            start.random(),
            network.output);
    topology.restore(config.swarm(), start.kept().resumable());
    if (data.durability.confirmsOnlyStored()) {
      data.overlay
          .copies()
          .confirmOnlyTo(
              topology.precedeConfirmations(node -> network.links.isWriting(node, Lane.VOTES)));
    }
    comms.preferRelays(later::isRelay);
    comms.keepBehind(data.overlay.copies()::sendAhead);
    comms.waitForAbsent(config.comms().waitForAbsent(), this::isKnown);
    this.rosters =
        new Rosters(
            self,
            network.peers,
            network.peers.leaves(),
            network.monitor,
            network.connector,
            comms,
            start.problems(),
            network.output);
    comms.whenOutdated(later::raiseIncarnation);
    this.locks =
        new LockManager(
            self,
            start.kept().locks(),
            data.durability,
            topology::mandate,
            data.overlay.copies(),
            later::lacksData,
            network.peers,
            network.punctuality,
            new LockManager.Connections(
                this::connectToCommander,
                later::connect,
                node -> network.links.isWriting(node, Lane.MEMBERS)),
            start.problems(),
            start.random()::nextLong,
            network.output);
    this.atomics =
        new AtomicManager(
            self,
            start.incarnation(),
            topology::mandate,
            locks::quorum,
            new AtomicManager.Locks(
                locks::floor,
                locks::isPassingCommand,
                locks::knowsLeases,
                locks::lasts,
                locks::leftMillis),
            data.overlay,
            network.peers,
            config.health().forgetAfter(),
            start.problems(),
            network.output);
    locks.follow(atomics::leasedWrites);
    locks.watch(data.overlay.stamped().ownedEntries()::handleLockChanged);
  }

  /** Returns the last vote that was given to the journal. */
  Vote vote() {
    return vote;
  }

  private void connectToCommander(Now now, String node) {
    later.connect(now, node);
    if (!network.peers.isConnected(node) && !later.usesPartialView()) {
      // A lease store can name a commander that discovery has not reported yet.
      network.connector.handleReachable(now, node);
    }
  }

  /**
   * A program may send at once after the start, before discovery has named the configured nodes.
   */
  private boolean isKnown(String node) {
    return network.connector.isCandidate(node)
        || network.connector.hasAddresses()
        || network.peers.isLeaf(node)
        || network.discovery.isSearching()
        || data.overlay.latestIncarnation(node).isPresent();
  }

  /**
   * Stores a vote. It is sent only after that, so no candidate counts on a vote that could be lost.
   */
  private void store(Now now, Vote next) {
    vote = next;
    data.durability.store(
        now,
        new StateJournal.Voted(next),
        new Durability.Callback() {
          @Override
          public void stored(Now then) {
            topology.handleVoteStored(then, next);
          }

          @Override
          public void refused(Now then, String why) {
            topology.handleVoteNotStored(then, next);
          }
        });
  }
}
